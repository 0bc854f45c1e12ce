/** The verbs of `jackdaw` that manage the local cluster. */
import { existsSync, mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { toolNames } from '../../../src/cli/tools.ts'
import { gone } from '../../support/jackdaw-cluster.ts'
import { freePorts } from '../../support/ports.ts'
import { end } from '../../support/processes.ts'
import { which } from '../../support/project.ts'
import { newSession, type Session } from '../session.ts'

let session: Session

describe('in a home of its own', () => {
  beforeEach(() => {
    session = newSession()
  })
  afterEach(() => session.end())

  test('start, restart and stop keep all data, and status prints text or JSON', async () => {
    const { sh, home } = session
    expect(await sh('jackdaw status')).toMatchObject({
      code: 1,
      stdout: `no cluster in ${home}; run "jackdaw start" to create one\n`,
    })
    expect((await sh('jackdaw start')).stdout).toMatch(
      /^broker 1 runs on 127\.0\.0\.1:\d+ and \S+\/1\.sock \(process \d+\); schemas on http:\S+\n$/,
    )
    const [first] = (await session.status()).brokers
    expect(first).toEqual({
      id: 1,
      pid: expect.any(Number),
      state: 'running',
      roles: ['broker', 'controller'],
      socket: expect.stringMatching(/1\.sock$/),
      address: expect.stringMatching(/^127\.0\.0\.1:\d+$/),
      dataDirectory: join(home, 'data', '1'),
      sizeBytes: expect.any(Number),
      properties: expect.stringContaining(home),
    })
    expect(statSync(join(first!.socket, '..')).mode & 0o777).toBe(0o700)

    await sh('topics --create --topic kept')
    expect((await sh('jackdaw restart')).code).toBe(0)
    await gone(first!.pid!)
    const [second] = (await session.status()).brokers
    expect(second).toMatchObject({ state: 'running', dataDirectory: first!.dataDirectory })
    expect(second!.pid).not.toBe(first!.pid)
    expect((await sh('topics --list')).stdout).toBe('kept\n')

    expect((await sh('jackdaw stop')).code).toBe(0)
    expect(existsSync(first!.socket)).toBe(false)
    expect(await sh('jackdaw stop')).toMatchObject({
      code: 0,
      stdout: `no broker is running in ${home}\n`,
    })
    expect((await sh('jackdaw status')).code).toBe(1)
  })

  test('reset asks for confirmation, and requires --yes without a terminal', async () => {
    const { sh, home } = session
    await sh('topics --create --topic t')
    writeFileSync(join(home, 'mine.txt'), 'mine\n')
    expect(await sh('jackdaw reset < /dev/null')).toEqual({
      code: 1,
      stdout: '',
      stderr:
        'jackdaw reset: removing all topics and groups requires confirmation\nAdd --yes to run without a terminal.\n',
    })
    expect((await sh('topics --list')).stdout).toBe('t\n')

    const { pid } = (await session.status()).brokers[0]!
    expect(await sh('jackdaw reset --yes')).toMatchObject({
      code: 0,
      stdout: `removed the cluster in ${home}\n`,
    })
    await gone(pid!)
    expect(existsSync(join(home, 'data'))).toBe(false)
    expect(existsSync(join(home, 'mine.txt'))).toBe(true)
    expect((await sh('topics --list')).stdout).toBe('\n')
  })

  test('--no-start and JACKDAW_NO_START keep the tools from starting the cluster', async () => {
    const { sh, home } = session
    for (const line of ['topics --list --no-start', 'JACKDAW_NO_START=1 topics --list']) {
      const { code, stdout, stderr } = await sh(line)
      expect({ code, stdout }, line).toEqual({ code: 1, stdout: '' })
      expect(stderr, line).toContain('--bootstrap-server must be specified')
      expect(stderr, line).not.toMatch(/^ +at /m)
    }
    for (const line of ['cluster cluster-id', 'lag', 'produce t a']) {
      const { code, stderr } = await sh(`jackdaw ${line} --no-start`)
      expect([code, stderr], line).toEqual([1, expect.stringContaining('no broker is running in')])
    }
    expect(existsSync(join(home, 'data'))).toBe(false)
  })

  test('doctor reports a missing cluster, and doctor, why and status a wrong advertised address', async () => {
    const { sh } = session
    expect((await sh('jackdaw doctor')).code).toBe(1)
    const [own, free] = await freePorts(2)
    await sh(
      `jackdaw start --override listeners=PLAINTEXT://127.0.0.1:${own} --override advertised.listeners=PLAINTEXT://127.0.0.1:${free}`,
    )
    const { code, stdout } = await sh(`jackdaw doctor 127.0.0.1:${own}`)
    expect(code).toBe(1)
    expect(stdout).toMatch(
      new RegExp(
        `^NO broker 1 advertises 127\\.0\\.0\\.1:${free}, where no client can reach it$`,
        'm',
      ),
    )
    const address = `advertises 127.0.0.1:${free}, where clients on this machine can't reach it`
    const stating = { stdout: expect.stringContaining(address) }
    expect(await sh('jackdaw why')).toMatchObject({ code: 1, ...stating })
    expect(await sh('jackdaw status')).toMatchObject({ code: 0, ...stating })
  })

  test('start warns that super.users has no effect without an authorizer', {
    tags: 'slow',
  }, async () => {
    const { code, stderr } = await session.sh('jackdaw start --override super.users=User:admin')
    expect(code).toBe(0)
    expect(stderr).toContain(
      'jackdaw: broker 1: ignored configs: super.users (every client has full access; see ',
    )
  })

  test('an unknown verb or option gives one line and exit code 1', async () => {
    const { sh } = session
    for (const line of [
      'jackdaw nonsense',
      'jackdaw start --nonsense',
      'jackdaw start --brokers x',
    ]) {
      const { code, stdout, stderr } = await sh(line)
      expect({ code, stdout }, line).toEqual({ code: 1, stdout: '' })
      expect(stderr, line).toMatch(/nonsense|x/)
      expect(stderr, line).not.toMatch(/^ +at /m)
    }
  })
})

describe('with one cluster for all tests', () => {
  beforeAll(async () => {
    session = newSession()
    await session.sh('topics --create --topic orders; topics --create --topic orders.dead')
  })
  afterAll(() => session.end())

  test('doctor reports a healthy cluster', async () => {
    const { sh } = session
    const { address } = (await session.status()).brokers[0]!
    expect(await sh(`jackdaw doctor ${address}`)).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(
        /^ok \S+ accepts connections\nok \S+ speaks Kafka's protocol\nok cluster \S{22}: 1 broker, controller 1\n$/,
      ),
    })
    expect((await sh('jackdaw doctor')).code).toBe(0)
  })

  test('two homes are two independent clusters', { tags: 'slow' }, async () => {
    const { sh, folder } = session
    const other = join(folder, 'other')
    const topics = (await sh('topics --list')).stdout
    expect(topics).toContain('orders\n')
    try {
      expect((await sh(`topics --create --topic there --home ${other}`)).code).toBe(0)
      expect((await sh('topics --list')).stdout).toBe(topics)
      expect((await sh(`topics --list --home ${other}`)).stdout).toBe('there\n')
      const there = JSON.parse((await sh(`jackdaw status --json --home ${other}`)).stdout)
      const here = await session.status()
      expect(there.brokers[0].address).not.toBe(here.brokers[0]!.address)
      expect(there.clusterId).not.toBe(here.clusterId)
    } finally {
      await sh(`jackdaw stop --home ${other}`)
    }
  })

  test('a home works even if its path is too long for a Unix socket', async () => {
    const { sh, folder } = session
    const deep = join(folder, 'deep'.repeat(20), 'er'.repeat(40))
    mkdirSync(deep, { recursive: true })
    try {
      expect((await sh(`topics --create --topic t --home ${deep}`)).code).toBe(0)
      expect((await sh(`topics --list --home ${deep}`)).stdout).toBe('t\n')
      const { brokers } = JSON.parse((await sh(`jackdaw status --json --home ${deep}`)).stdout)
      expect(Buffer.byteLength(brokers[0].socket)).toBeLessThan(104)
    } finally {
      // This also removes the folder of the sockets, which lies outside of the home.
      await sh(`jackdaw reset --yes --home ${deep}`)
    }
  })

  test("shims give the tools Apache's names", async () => {
    const { sh, folder } = session
    expect((await sh('jackdaw shims old')).code).toBe(0)
    const names = readdirSync(join(folder, 'old'))
    for (const tool of toolNames) {
      expect(names).toContain(`kafka-${tool}`)
      expect(names).toContain(`kafka-${tool}.sh`)
    }
    expect(await sh('old/kafka-topics.sh --create --topic old')).toMatchObject({ code: 0 })
    expect((await sh('old/kafka-topics --list --topic old')).stdout).toBe('old\n')
  })

  test('shims --short gives the tools short names, but hides no command of the system', async () => {
    const { sh, folder } = session
    expect((await sh('jackdaw shims --short short')).code).toBe(0)
    const names = readdirSync(join(folder, 'short'))
    expect(names).toEqual(expect.arrayContaining(['jackdaw', 'topics', 'consumer-groups']))
    expect(names).not.toContain('groups')
    expect(
      await sh('PATH="$PWD/short:/usr/bin:/bin"; topics --create --topic short'),
    ).toMatchObject({
      code: 0,
    })
    expect((await sh('short/jackdaw topics --list --topic short')).stdout).toBe('short\n')
  })

  test('bash completes verbs, options, topics and groups', { tags: 'slow' }, async () => {
    const { sh } = session
    await sh(
      'consumer-groups --reset-offsets --group billing --topic orders --to-earliest --execute',
    )
    const completed = async (line: string, tail = line.split(' ').at(-1)) => {
      writeFileSync(
        join(session.folder, 'complete.sh'),
        `eval "$(jackdaw completion bash)"
compopt() { :; }
COMP_LINE='${line}' COMP_POINT=${line.length} COMP_WORDS=('${tail}') COMP_CWORD=0
_jackdaw
echo "\${COMPREPLY[*]}"
`,
      )
      return (await sh('bash complete.sh')).stdout.trim()
    }
    expect(await completed('jackdaw sto')).toBe('stop')
    expect(await completed('jackdaw topics --part')).toBe(
      '--partition-size-limit-per-response --partitions',
    )
    expect(await completed('topics --describe --topic or')).toBe('orders orders.dead')
    // Bash splits the word at the equals sign.
    expect(await completed('topics --topic=or', 'or')).toBe('orders orders.dead')
    expect(await completed('jackdaw-consumer-groups --describe --group ')).toBe('billing')
    expect(await completed('topics --bootstrap-server 127.0.0.1:1 --topic ')).toBe('')
    // Arguments of Jackdaw's own verbs.
    expect(await completed('jackdaw completion ')).toBe('bash fish powershell zsh')
    expect(await completed('jackdaw stop ')).toBe('--debug --home 1')
    expect(await completed('jackdaw consume or')).toBe('orders orders.dead')
    expect(await completed('jackdaw consume orders --tai')).toBe('--tail')
    expect(await completed('jackdaw produce --compression-codec zs')).toBe('zstd')
  })

  shellTest('zsh')('zsh completes the same', async () => {
    const { sh, folder } = session
    // Replaces zsh's completion functions, so that the script prints what they would get.
    const script = `compdef() { : }
_describe() { print -l -- "\${(@P)2}" }
_files() { print FILES }
eval "$(jackdaw completion zsh)"
words=("$@") CURRENT=$#
_jackdaw
`
    writeFileSync(join(folder, 'complete.zsh'), script)
    const completed = async (words: string) => (await sh(`zsh -f complete.zsh ${words}`)).stdout
    expect(await completed('jackdaw sto')).toMatch(/^stop:Stop the local cluster.+\n$/)
    expect(await completed('topics --partitio')).toMatch(
      /^--partition-size-.+:.+\n--partitions:.+\n$/,
    )
    expect(await completed('topics --describe --topic or')).toBe('orders\norders.dead\n')
    expect(await completed('topics --topic=or')).toBe('--topic=orders\n--topic=orders.dead\n')
    expect(await completed('topics --command-config x')).toBe('FILES\n')
  })

  shellTest('fish')('fish completes the same', async () => {
    const { sh, folder } = session
    writeFileSync(join(folder, 'client.properties'), '')
    const completed = async (line: string) =>
      (await sh(`fish --no-config -c 'jackdaw completion fish | source; complete -C "${line}"'`))
        .stdout
    expect(await completed('jackdaw sto')).toMatch(/^stop\tStop the local cluster.+\n$/)
    expect(await completed('topics --describe --topic or')).toBe('orders\norders.dead\n')
    expect(await completed('topics --topic=or')).toBe('--topic=orders\n--topic=orders.dead\n')
    expect(await completed('topics --command-config cli')).toBe('client.properties\n')
  })

  test('logs shows the broker’s log, and with -f continues until Ctrl-C', async () => {
    const { sh } = session
    await sh('jackdaw start')
    const lines = (await sh('jackdaw logs')).stdout.trim().split('\n')
    expect(lines.map((line) => JSON.parse(line).msg)).toContain('ready')
    const following = session.start('exec jackdaw logs -f')
    await following.outputs((output) => output.includes('"ready"'), 30_000)
    await sh('jackdaw stop')
    await following.outputs((output) => output.includes('"stopping"'), 30_000)
    expect(await end(following, 'SIGINT')).toMatchObject({ code: 130 })
  })
})

/** A test for machines with this shell. On others, its title says why it is skipped. */
function shellTest(shell: string) {
  const isThere = which(shell) !== null
  return (name: string, check: () => Promise<void>) =>
    test.skipIf(!isThere)(isThere ? name : `${name} (there is no ${shell} here)`, check)
}
