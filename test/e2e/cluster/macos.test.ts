// @module-tag slow-file
/** The macOS code paths: simulated on Linux, and for real on a Mac. */
import { once } from 'node:events'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import net from 'node:net'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { ordersFile, servicesDirectory } from '../../drill/prepare.ts'
import { canRunAsMacOs, runAsMacOs } from '../../macos/simulation.ts'
import { end } from '../../support/processes.ts'
import { projectRoot, which } from '../../support/project.ts'
import { newSession, type Session } from '../session.ts'

describe.skipIf(!canRunAsMacOs)('on macOS', () => {
  let session: Session
  let sandbox: string
  beforeAll(async () => {
    session = newSession()
    ;({ sandbox } = runAsMacOs(session))
    await session.sh('jackdaw start --no-registry')
  })
  afterAll(() => session.end())

  const findBroker = async () => (await session.status()).brokers[0]!
  const findState = async (prefix: string) =>
    JSON.parse((await session.sh(`${prefix} jackdaw status --json`)).stdout).brokers[0].state

  test('records go through a topic and a group, and a sandboxed tool uses the same broker', async () => {
    const { sh } = session
    const { pid } = await findBroker()
    const { stdout } = await sh(`${sandbox} topics --create --topic orders --partitions 3
      seq 20000 | jackdaw produce orders --compression-codec zstd
      console-consumer --topic orders --group billing --from-beginning --max-messages 20000 | wc -l`)
    expect(stdout).toMatch(/^Created topic orders.\n *20000\n$/)
    expect(await findBroker()).toMatchObject({ pid, state: 'running' })
  })

  test('a consumer exits when its reader does, although no more records arrive', async () => {
    const line =
      'jackdaw produce quiet a; console-consumer --topic quiet --from-beginning | head -n 1'
    expect(await session.sh(line)).toMatchObject({ code: 0, stdout: 'a\n' })
  })

  test('a paused broker is reported with and without ps, and keeps its socket', async () => {
    const { sh, folder } = session
    const { pid, socket } = await findBroker()
    await sh(`${sandbox} jackdaw pause 1`)
    expect([await findState(''), await findState(sandbox)]).toEqual(['paused', 'paused'])
    expect((await sh(`${sandbox} topics --list`)).stderr).toContain('broker 1 is paused')

    // Its backlog is full, so macOS refuses connections as if it were dead.
    const waiting = Array.from({ length: 200 }, () => net.connect(socket))
    await Promise.allSettled(waiting.map((client) => once(client, 'connect')))
    const config = `log.dirs=${folder}/other\njackdaw.socket=${socket}\nlisteners=PLAINTEXT://127.0.0.1:0\n`
    writeFileSync(join(folder, 'other.properties'), config)
    const other = await sh('exec jackdaw broker --config other.properties')
    for (const client of waiting) client.destroy()
    expect(other.stderr).toContain('another process is listening')

    process.kill(pid!, 'SIGCONT')
    await session.until(`${sandbox} jackdaw status --json`, (text) => text.includes('"running"'))
  })

  test('a killed broker counts as stopped before its parent has reaped it', async () => {
    expect((await session.sh(`${sandbox} jackdaw stop`)).stdout).toBe('broker 1 stopped\n')
    const parent = session.start('jackdaw broker & exec sleep 600')
    onTestFinished(async () => void (await end(parent, 'SIGKILL')))
    await session.until('jackdaw status --json', (text) => text.includes('"running"'))
    expect((await session.sh(`${sandbox} jackdaw kill 1 --hard`)).stdout).toBe('broker 1 killed\n')
    expect([await findState(''), await findState(sandbox)]).toEqual(['stopped', 'stopped'])
    const started = await session.sh(`${sandbox} jackdaw start`)
    expect(started.stdout).toContain(`(process ${(await findBroker()).pid})`)
    await session.sh('jackdaw kill 1 --hard')
  })

  test('a program that got the id of a killed broker is never signalled', async () => {
    const { sh, home } = session
    const other = session.start('exec sleep 600')
    onTestFinished(async () => void (await end(other, 'SIGKILL')))
    const { pid } = JSON.parse(readFileSync(join(home, 'run/1.json'), 'utf8'))
    for (const path of [join(home, 'run/1.json'), join(home, 'data/1/.lock')]) {
      const text = readFileSync(path, 'utf8')
      writeFileSync(
        path,
        text.replaceAll(new RegExp(`\\b${pid}(?=[@,"\n])`, 'g'), `${other.child.pid}`),
      )
    }
    expect((await sh(`${sandbox} jackdaw stop`)).stdout).toContain('no broker is running')

    // An earlier release took no lock, so only its abandoned socket could prove its end.
    rmSync(join(home, 'run/1.sock'))
    const lock = join(home, 'data/1/.lock')
    const mark = readFileSync(lock, 'utf8')
    writeFileSync(lock, mark.replace(' (flock)', ''))
    const refused = await sh(`${sandbox} jackdaw stop`)
    writeFileSync(lock, mark)
    expect(refused).toMatchObject({ code: 1, stderr: expect.stringContaining("can't confirm") })
    expect(other.child.signalCode).toBeNull()
  })

  test("a killed broker's lock is free at once, although the host name has changed", async () => {
    // The compiler has to load its Linux binary first.
    const script = `await import('${projectRoot}/scripts/ts.mjs')
      Object.defineProperty(process, 'platform', { value: 'darwin' })
      const { lockDirectory } = await import('${projectRoot}/src/host/directory-lock.ts')
      lockDirectory('home/data/1', { place: 'renamed', patienceMs: Infinity })`
    writeFileSync(join(session.folder, 'lock.mjs'), script)
    const line = `NODE_OPTIONS= exec "${process.execPath}" lock.mjs`
    expect(await session.sh(line)).toMatchObject({ code: 0 })
  })

  test.skipIf(which('python3') === null).for([
    {
      what: 'holds an fcntl lock on .lock, as Apache Kafka does',
      code: "held = open('home/data/1/.lock', 'a'); fcntl.lockf(held, fcntl.LOCK_EX)",
      error: 'data/1 is in use by',
    },
    {
      what: 'listens on its port in a way that the kernel would let it share',
      code: `held = socket.socket(); held.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
held.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEPORT, 1)
held.bind(('127.0.0.1', int(sys.argv[1]))); held.listen()`,
      error: 'is in use by',
    },
  ])("a broker doesn't start while another program $what", async ({ code, error }) => {
    const port = (await findBroker()).address.split(':')[1]
    const script = `import fcntl, socket, sys\n${code}\nprint('held', flush=True); sys.stdin.read()`
    writeFileSync(join(session.folder, 'hold.py'), script)
    const holder = session.start(`exec python3 hold.py ${port}`, { keepStdinOpen: true })
    onTestFinished(async () => void (await end(holder, 'SIGKILL')))
    await holder.outputs((output) => output.includes('held'), 30_000)
    const started = await session.sh(`${sandbox} jackdaw start`)
    expect(started).toMatchObject({ code: 1, stderr: expect.stringContaining(error) })
  })

  test('a broker serves more partitions than it may open files', async () => {
    const { stdout } = await session.sh(`ulimit -n 128; exec jackdaw run -- sh -c '
      topics --create --topic wide --partitions 150 &&
      seq 1500 | sed "s/.*/&:&/" | console-producer --topic wide --property parse.key=true --property key.separator=: &&
      jackdaw consume wide --to end --output plain | wc -l'`)
    expect(stdout).toMatch(/\n *1500\n$/)
  })

  test('in a sandbox, a cluster recovers from a pause, rolls back, and survives a kill', async () => {
    const attached = session.start(
      `${sandbox} exec env -u JACKDAW_HOME jackdaw start --attached --brokers 3 --no-registry`,
      { keepStdinOpen: true },
    )
    const produce = (value: string) => ({ command: 'produce', topic: 't', records: [{ value }] })
    const commands = [
      { command: 'createTopics', topics: { t: { partitions: 3, replicas: 3 } } },
      produce('saved'),
      { command: 'checkpoint' },
      produce('undone'),
      { command: 'pause', brokers: [1] },
      { command: 'recover' },
      { command: 'rollback' },
      { command: 'kill', brokers: [1] },
      produce('later'),
      { command: 'records', topic: 't', count: 2 },
    ]
    onTestFinished(async () => {
      attached.child.stdin!.end()
      await attached.finished
    })
    attached.child.stdin!.write(commands.map((command) => `${JSON.stringify(command)}\n`).join(''))
    const readAnswers = () => attached.stdout().toString().split('\n').slice(1, -1)
    await attached.outputs(() => readAnswers().length === commands.length, 200_000)
    const parsed = readAnswers().map((line) => JSON.parse(line))
    expect(parsed.map(({ done, error }) => done ?? error)).toEqual(commands.map((c) => c.command))
    const values = parsed.at(-1).records.map(({ value }: { value: string }) => value)
    expect(values.sort()).toEqual(['later', 'saved'])
  })

  test('a drill runs', { tags: 'slow' }, async () => {
    const relay = `"${process.execPath}" "${join(servicesDirectory, 'relay.cjs')}" read-only`
    const line = `jackdaw drill --reads "orders=${ordersFile}" --only tombstone -- ${relay}`
    expect((await session.sh(line, 200_000)).stdout).toMatch(/^ok +tombstone$/m)
  })
})
