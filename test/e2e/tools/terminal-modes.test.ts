/** What the commands do to the modes of a terminal that they share with other programs. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { atTerminal, hasTerminals } from '../../support/terminal.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
let scriptCount = 0
beforeAll(async () => {
  session = newSession()
  await session.sh('echo first | jackdaw produce t')
})
afterAll(() => session.end())

/** Runs a script on a new terminal, in a directory with the FIFOs `in` and `out`. */
async function runScript(script: string): Promise<string> {
  const name = `script-${scriptCount++}`
  const setUp = `mkdir ${name}.d; cd ${name}.d; mkfifo in out
    modes() { echo modes: $(stty -a | grep -oE -- '-?\\b(icanon|echo)\\b'); }`
  writeFileSync(join(session.folder, name), `${setUp}\n${script}`)
  return (await atTerminal(session, `bash ${name}`)).text
}

const raw = { stty: 'stty -icanon -echo', modes: 'modes: -icanon -echo' }
const cooked = { stty: 'stty icanon echo', modes: 'modes: icanon echo' }

/** The command has no signal handler, and waits for a file. Opening `in` waits for the command. */
function waitingForFile(command: string, valid: string, invalid: string) {
  const start = `${command} & exec 5>in`
  const feed = (text: string) => `echo '${text}' >&5; exec 5>&-`
  return [
    { ending: 'by itself', start, end: feed(valid), code: 0 },
    { ending: 'with an error', start, end: feed(invalid), code: 1 },
    {
      ending: 'at a closed pipe',
      start: `${command} >out & exec 6<out 5>in 6<&-`,
      end: feed(valid),
      code: 0,
    },
    { ending: 'at SIGINT', start, end: 'kill -INT $!', code: 130 },
    { ending: 'at SIGTERM', start, end: 'kill -TERM $!', code: 143 },
  ].map((row) => ({ ...row, command }))
}

/** The command handles signals, and has printed a line. */
function following(command: string) {
  const start = `${command} >out & exec 6<out; read -r line <&6`
  return [
    { ending: 'at a closed pipe', end: 'exec 6<&-', code: 0 },
    { ending: 'at SIGINT', end: 'kill -INT $!', code: 130 },
    { ending: 'at SIGTERM', end: 'kill -TERM $!', code: 143 },
  ].map((row) => ({ ...row, start, command }))
}

const endings = [
  ...waitingForFile('topics --list --command-config in', 'client.id=a', 'security.protocol=no'),
  ...waitingForFile('jackdaw apply in', 'topics: { t: {} }', 'topics: ['),
  ...following('console-consumer --topic t --partition 0 --offset earliest'),
]
const neighbours = [
  { neighbour: 'a pager restores them meanwhile', before: raw, after: cooked },
  { neighbour: 'a password prompt changes them meanwhile', before: cooked, after: raw },
]

describe.skipIf(!hasTerminals)('at a terminal', () => {
  test.each(endings.flatMap((ending) => neighbours.map((other) => ({ ...ending, ...other }))))(
    '$command ends $ending and leaves the modes alone if $neighbour',
    async ({ start, end, code, before, after }) => {
      const screen = await runScript(
        [before.stty, start, after.stty, end, 'wait $!; echo "code $?"; modes'].join('\n'),
      )
      expect(screen).toContain(`code ${code}\n${after.modes}`)
    },
  )

  const crash = `echo 'process.on("SIGUSR2", () => { throw new Error("planted") })' > crash.cjs`
  test.each([
    { where: 'its terminal', prefix: '', suffix: '' },
    { where: '/dev/tty', prefix: '', suffix: '2>/dev/tty' },
    { where: "a terminal that doesn't control it", prefix: 'setsid', suffix: '' },
  ])('a crash prints its error to $where', async ({ prefix, suffix }) => {
    const screen = await runScript(`${crash}
      NODE_OPTIONS='-r ./crash.cjs' ${prefix} jackdaw consume t --from-beginning >out ${suffix} &
      exec 6<out; read -r line <&6; kill -USR2 $!; wait`)
    expect(screen).toContain('Error: planted')
  })

  test("a command survives a driver that hangs up when the terminal's last descriptor closes", async () => {
    // `expect` does that too, but only if it wins a race.
    const driver = `const fs = require('fs'), { isatty } = require('tty'), { closeSync } = fs
      fs.closeSync = (descriptor) => {
        closeSync(descriptor)
        if (![...Array(256).keys()].some(isatty)) process.kill(process.pid, 'SIGHUP')
      }`
    writeFileSync(join(session.folder, 'driver.cjs'), driver)
    const screen = await runScript(
      'NODE_OPTIONS="-r ../driver.cjs" jackdaw topics list >list 2>&1; echo "code $?"; cat list',
    )
    expect(screen).toContain('code 0\nt\n')
  })

  const untilRaw = 'until stty -a | grep -q -- -icanon; do sleep 0.05; done'
  const snapshot = '"$JACKDAW_HOME"/data/1/__cluster_metadata-0/*0.log'
  test.each(['jackdaw top', `metadata-shell --snapshot ${snapshot}`])(
    '%s restores the modes that it has changed at SIGTERM',
    async (command) => {
      const screen = await runScript(
        `${command} <&0 & ${untilRaw}; kill $!; wait $!; echo "code $?"; modes`,
      )
      expect(screen).toContain(`code 143\n${cooked.modes}`)
    },
  )

  const blocks = `blocks() { ! (( $(awk '/^flags/ { print $2 }' /proc/$$/fdinfo/5) & 04000 )); }`
  const pipeReaders = ['console-producer --topic t', `metadata-shell --snapshot ${snapshot}`]
  test.each(pipeReaders)('%s leaves a piped input blocking at SIGTERM', async (command) => {
    const screen = await runScript(`exec 5<>in; ${blocks}
      ${command} <&5 & while blocks; do sleep 0.05; done
      kill $!; wait $!; echo "code $?"; blocks && echo blocking`)
    expect(screen).toContain('code 143\nblocking')
  })

  test.each(pipeReaders)(
    '%s leaves a piped input blocking if SIGTERM arrives just as it opens the pipe',
    async (command) => {
      const killer = `const net = require('net')
        net.Socket = new Proxy(net.Socket, {
          construct(Socket, options, target) {
            const socket = Reflect.construct(Socket, options, target)
            if (options[0]?.fd === 0) process.kill(process.pid, 'SIGTERM')
            return socket
          },
        })`
      writeFileSync(join(session.folder, 'killer.cjs'), killer)
      const screen = await runScript(`exec 5<>in; ${blocks}
        NODE_OPTIONS='-r ../killer.cjs' ${command} <&5 &
        wait $!; echo "code $?"; blocks && echo blocking`)
      expect(screen).toContain('code 143\nblocking')
    },
  )

  test('metadata-shell ends quietly if its prompt finds the output closed', async () => {
    const screen = await runScript(`cp ${snapshot} .
      metadata-shell --snapshot *0.log <in >out & exec 5>in 6<out
      read -r -d '>' greeting <&6; exec 6<&-; echo >&5; wait $!; echo "code $?"`)
    expect(screen).toContain('code 0')
    expect(screen).not.toContain('EPIPE')
  })

  const gate = "sh -c 'cat in'"
  test.each([
    {
      what: 'restores the modes that its command has left changed',
      script: "jackdaw run -- sh -c 'stty -echo; kill -9 $$'",
      after: cooked,
    },
    {
      what: 'leaves the modes that a pager has restored',
      script: `${raw.stty}; jackdaw run -- ${gate} & exec 5>in; ${cooked.stty}; exec 5>&-; wait`,
      after: cooked,
    },
    {
      what: "in the background leaves a password prompt's modes",
      script: `set -m; jackdaw run -- ${gate} & set +m; exec 5>in; ${raw.stty}; exec 5>&-; wait`,
      after: raw,
    },
  ])('run $what', async ({ script, after }) => {
    expect(await runScript(`${script}; modes`)).toContain(after.modes)
  })
})
