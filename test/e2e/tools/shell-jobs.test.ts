/** The commands as jobs of a shell: under nohup, beside its descriptors, and without an output. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { freePorts } from '../../support/ports.ts'
import { projectRoot } from '../../support/project.ts'
import { atTerminal, hasTerminals } from '../../support/terminal.ts'
import { newSession, type Session } from '../session.ts'

function runBash(session: Session, script: string) {
  writeFileSync(join(session.folder, 'script'), script)
  return session.sh('bash script')
}

describe('on SIGHUP', () => {
  let session: Session
  beforeAll(async () => {
    session = newSession()
    await session.sh('echo first | jackdaw produce t; mkfifo out')
  })
  afterAll(() => session.end())

  const consumer = 'console-consumer --topic t --partition 0 --offset earliest'
  const hangUp = 'exec 6<out; read -r line <&6; kill -HUP $!'
  const untilDelivered = "while grep -qE '^ShdPnd:.*[1-9]' /proc/$!/status; do sleep 0.05; done"
  const printCode = 'wait $!; echo "code $?"'

  async function runUnderNohup(command: string, then = ':') {
    // GNU's nohup makes this redirection itself, but other versions don't.
    const script = `nohup ${command} 0>/dev/null >out & ${hangUp}; ${then}; ${printCode}`
    writeFileSync(join(session.folder, 'script'), script)
    return (await atTerminal(session, 'bash script')).text
  }

  test
    .skipIf(!hasTerminals)
    .each([
      consumer,
      'jackdaw consume t --from-beginning',
      'jackdaw logs -f',
      'jackdaw ui --no-open --port 0',
    ])('"nohup %s" goes on until SIGTERM', async (command) => {
    expect(await runUnderNohup(command, `${untilDelivered}; kill $!`)).toContain('code 143')
  })

  // A shell that is hung up signals the job's whole process group.
  test.skipIf(!hasTerminals).each([
    { group: 'finishes', next: 'touch finishes', code: 0, unread: '' },
    { group: 'terminated', next: 'kill $!', code: 143, unread: 'first\n' },
  ])('a load under nohup outlasts it, and $group', async ({ group, next, code, unread }) => {
    const program = `console.log("ready"); setInterval(() => fs.existsSync("${group}") && process.exit(), 20)`
    const read = `jackdaw consume t -g ${group} -q --output plain`
    const load = `nohup ${read} --exec sh -c 'node -e "$0"; exit' '${program}' 0>/dev/null >out &`
    const script = `set -m; ${load} ${hangUp.replace('$!', '-- -$!')}; ${untilDelivered}; ${next}; ${printCode}; cat <&6`
    writeFileSync(join(session.folder, 'script'), script)
    expect((await atTerminal(session, 'bash script')).text).toContain(`code ${code}`)
    expect((await session.sh(`${read} --to end`)).stdout).toBe(unread)
  })

  test.skipIf(!hasTerminals)('"nohup jackdaw run" passes it on', async () => {
    const command = "jackdaw run -- sh -c 'echo ready; exec sleep 600'"
    expect(await runUnderNohup(command)).toContain('code 129')
  })

  test.skipIf(!hasTerminals)("the manual's disowned job outlives its terminal", async () => {
    const page = readFileSync(join(projectRoot, 'docs/guides/troubleshooting.md'), 'utf8')
    const command = /^jackdaw consume orders .* & disown$/m.exec(page)![0]
    const isRead = (word: string) => (log: string) => log.includes(word)
    const produceAndRead = (word: string) => `jackdaw produce orders ${word}; cat orders.log`
    await session.sh('jackdaw topics create orders')
    const shell = session.start("HISTFILE=history exec script -qc 'bash --norc -i' /dev/null", {
      keepStdinOpen: true,
    })
    onTestFinished(async () => void (await session.sh('kill $(cat job)')))
    shell.child.stdin!.write(`${command}; echo $! >job\n`)
    await session.until(produceAndRead('before'), isRead('before'))
    shell.child.stdin!.write('kill -HUP $$\n')
    await shell.finished
    await session.until(produceAndRead('after'), isRead('after'))
    expect(await session.sh('kill -0 $(cat job)')).toMatchObject({ code: 0 })
  })

  test.each(['</dev/null', '<>/dev/null', '<&-', '', '0>file'])(
    'a tool with the input "%s" ends',
    async (input) => {
      const { stdout } = await runBash(
        session,
        `${consumer} ${input} >out & ${hangUp}; ${printCode}`,
      )
      expect(stdout).toBe('code 129\n')
    },
  )
})

describe.skipIf(!existsSync('/proc/self/fdinfo'))('a background process', () => {
  function open() {
    const session = newSession()
    onTestFinished(() => session.end())
    return session
  }

  test.each(['jackdaw start', 'jackdaw start --restart', 'jackdaw topics create t'])(
    'of "%s" holds neither a lock nor a pipe of its caller',
    async (command) => {
      const script = `( flock 200; ${command} && jackdaw schemas list ) 17> >(cat) 200>lock | cat
        flock -n lock echo free`
      expect((await runBash(open(), script)).stdout).toMatch(/^free$/m)
    },
  )

  test('starts if its caller has the last descriptor that the limit allows', async () => {
    const script = '(ulimit -n 1024; jackdaw start) 1023>lock'
    expect(await runBash(open(), script)).toMatchObject({ code: 0 })
  })

  test('keeps a descriptor that an override names', async () => {
    const { stdout } = await runBash(
      open(),
      `echo num.partitions=7 > values
      ( flock 200; jackdaw start --override config.providers=file \\
        --override config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider \\
        --override 'num.partitions=\${file:/dev/fd/20:num.partitions}' ) 20<values 200>lock
      flock -n lock echo free; jackdaw topics create t; topics --describe --topic t`,
    )
    expect(stdout).toMatch(/^free$.*PartitionCount: 7/ms)
  })

  test.each([
    { config: '<(cat server.properties)', source: 'a process substitution' },
    { config: '/dev/fd/7 7<server.properties', source: 'a low descriptor' },
  ])('of kafka-server-start.sh reads its config from $source', async ({ config }) => {
    const session = open()
    const [port, controllerPort] = await freePorts(2)
    const properties = [
      'node.id=1',
      'process.roles=broker,controller',
      `listeners=PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
      'controller.listener.names=CONTROLLER',
      `controller.quorum.voters=1@127.0.0.1:${controllerPort}`,
      `log.dirs=${session.folder}/data`,
    ]
    writeFileSync(join(session.folder, 'server.properties'), properties.join('\n'))
    const findServer = `grep -c 'Kafka Server started' kafka/logs/kafkaServer.out`
    onTestFinished(async () => {
      await session.until('kafka/bin/kafka-server-stop.sh', (said) => said.includes('No kafka'))
    })
    const { stdout } = await runBash(
      session,
      `jackdaw shims --kafka-home kafka >&2
      kafka/bin/kafka-storage.sh format -t MkU3OEVBNTcwNTJENDM2Qg -c server.properties >&2
      ( flock 200; kafka/bin/kafka-server-start.sh -daemon ${config} ) 200>lock
      flock -n lock echo free`,
    )
    expect(stdout).toBe('free\n')
    await session.until(findServer, (count) => count === '1\n')
  })
})

describe("help that can't be written", () => {
  const commands = [
    'topics -h',
    'topics --help',
    'console-consumer -h',
    'console-consumer --help',
    'jackdaw topics --help',
    'jackdaw topics create -h',
    'jackdaw consume -h',
    'jackdaw logs --help',
  ]
  const session = newSession()
  afterAll(() => session.end())

  test.each(commands)('"%s" is quiet if its reader has gone', async (command) => {
    const script = `rm -f out; mkfifo out; exec 5<>out 6>out 5<&-; ${command} >&6`
    expect((await runBash(session, script)).stderr).not.toMatch(/EPIPE|^\s+at /m)
  })

  test.skipIf(!hasTerminals).each(['topics --help', 'console-consumer --help'])(
    '"%s" tells a terminal that the disk is full',
    async (command) => {
      const { text, code } = await atTerminal(session, `${command} >/dev/full`)
      expect({ text, code }).toEqual({
        text: expect.stringMatching(/^jackdaw .*space.*\n$/),
        code: 1,
      })
    },
  )

  test.skipIf(!existsSync('/dev/full')).each(commands)(
    '"%s" has no stack trace if the disk is full',
    async (command) => {
      expect((await session.sh(`${command} >/dev/full`)).stderr).not.toMatch(/^\s+at /m)
    },
  )
})
