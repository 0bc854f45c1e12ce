/** What `jackdaw topics` does beyond Kafka's tool. Each test has its own cluster. */
import { readdirSync } from 'node:fs'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { atTerminal, hasTerminals } from '../../support/terminal.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
beforeEach(async () => {
  session = newSession()
  const authorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'
  await succeed(`jackdaw start --brokers 2 --override authorizer.class.name=${authorizer} \\
      --override allow.everyone.if.no.acl.found=true --override broker.session.timeout.ms=120000 &&
    jackdaw topics create orders --replica-assignment 1,2 &&
    jackdaw topics create users --replica-assignment 1 -c cleanup.policy=compact &&
    jackdaw topics create __own --replica-assignment 1 &&
    seq 1200 | jackdaw produce orders -p 0 && jackdaw produce orders -p 1 x &&
    jackdaw produce users -k a b`)
})
afterEach(() => session.end())

async function succeed(line: string): Promise<string> {
  const { code, stdout, stderr } = await session.sh(line)
  expect(code, `${line}\n${stderr}`).toBe(0)
  return stdout
}

/** A busy machine may miss the one second, so this looks until the screen matches. */
async function expectScreen(line: string, pattern: RegExp): Promise<void> {
  const look = async () => {
    const { text, code } = await atTerminal(session, line)
    expect(code).toBe(0)
    return text.replace(/ +/g, ' ')
  }
  await expect.poll(look, { timeout: 60_000 }).toMatch(pattern)
}

test.skipIf(!hasTerminals)(
  'a terminal gets records and sizes, with internal topics last',
  async () => {
    await expectScreen(
      'jackdaw topics list',
      /\norders 2 1 1,201 [\d.]+ KiB\nusers 1 1 ≤1 \d+ B\n__own 1 1 0 0 B\n≤ counts offsets/,
    )
    await expectScreen(
      'jackdaw topics describe orders',
      / 1,201 records, [^$]*\n 0 1 1 1,200 [\d.]+ KiB\n 1 2 2 1 \d+ B\nEvery partition has a leader/,
    )
    expect(await succeed('jackdaw topics list --output table')).toBe('__own\norders\nusers\n')
  },
)

test('a pattern that a command looks up is no finding for why', { tags: 'slow' }, async () => {
  await succeed("jackdaw topics create test-1 && jackdaw topics delete 'test-.*' --yes")
  await session.sh("jackdaw lag 'a*'; jackdaw why 'a*'")
  expect(await succeed('jackdaw why')).not.toMatch(/rejecting|__transaction_state/)
})

test.skipIf(!hasTerminals)(
  'the figures of a broker that hangs are question marks',
  { tags: 'slow' },
  async () => {
    await succeed('jackdaw pause 2')
    const { brokers } = await session.status()
    try {
      await expectScreen(
        `jackdaw topics list -b ${brokers[0]!.address}`,
        /\norders 2 1 \? [\d.]+ KiB\+ 1 (unconfirmed|without a leader)\n/,
      )
    } finally {
      await succeed('jackdaw resume 2')
    }
  },
)

test('alter changes the replication factor, and keeps the records', { tags: 'slow' }, async () => {
  const listReplicas = async () =>
    JSON.parse(await succeed('jackdaw topics describe orders --json'))[0].partitions.map(
      ({ isr }: { isr: number[] }) => isr.length,
    )
  const tooMany = await session.sh('jackdaw topics alter orders -r 3 -p 9')
  expect([tooMany.code, tooMany.stderr]).toEqual([1, expect.stringContaining('needs 3 brokers')])
  expect(await listReplicas()).toEqual([1, 1])
  await succeed('jackdaw topics alter orders --replication-factor 2 -p 3')
  expect(await listReplicas()).toEqual([2, 2, 2])
  await succeed('jackdaw topics alter orders -r 1')
  expect(await listReplicas()).toEqual([1, 1, 1])
  expect((await succeed('jackdaw consume orders --to end | wc -l')).trim()).toBe('1201')

  const kafkas = await session.sh('jackdaw topics --alter --topic orders --replication-factor 2')
  expect([kafkas.code, kafkas.stderr]).toEqual([
    1,
    expect.stringMatching(/^Missing required argument "\[partitions\]"/),
  ])
})

test.skipIf(!hasTerminals)(
  'after a transaction, one line says that counts may include markers',
  { tags: 'slow' },
  async () => {
    await succeed(
      'producer-perf-test --topic orders --num-records 1 --record-size 1 --throughput -1 --transactional-id t',
    )
    await expectScreen(
      'jackdaw topics list',
      /\norders 2 1 1,203 [^$]*\nCounts may include transaction markers\.\n/,
    )
  },
)

test.skipIf(!hasTerminals)(
  'sizes that are denied are question marks',
  { tags: 'slow' },
  async () => {
    await succeed(`acls --add --allow-principal 'User:*' --operation ClusterAction --cluster`)
    // The local socket is exempt from ACLs.
    const { brokers } = await session.status()
    await expectScreen(
      `jackdaw topics describe users -b ${brokers[0]!.address}`,
      /\n 0 1 1 ≤1 \?\n/,
    )
  },
)

test("--help reaches a pipe, but the separate binary keeps Kafka's stream and exit code", async () => {
  expect(await succeed('jackdaw topics --help > help.txt && grep -- --config help.txt')).toContain(
    '-c',
  )
  expect(await session.sh('topics --help')).toMatchObject({ code: 1, stdout: '' })
})

test('groups list --state filters, and consume names the formatter of an internal topic', async () => {
  await succeed(
    'jackdaw topics create read && jackdaw groups reset idle --topic read --to-latest -y',
  )
  expect(await succeed('jackdaw groups list --state empty')).toMatch(/STATE\s[\s\S]*idle .* Empty/)
  expect(await succeed('jackdaw groups list --state stable')).not.toContain('idle')
  const { stderr } = await session.sh('jackdaw consume __consumer_offsets --to end')
  const [formatter] = /--formatter \S+/.exec(stderr)!
  expect(await succeed(`jackdaw consume __consumer_offsets --to end ${formatter}`)).toContain(
    '"group":"idle"',
  )
})

test('delete-records says how to empty a compacted topic', { tags: 'slow' }, async () => {
  await succeed(
    'jackdaw topics create kept -c cleanup.policy=compact && jackdaw produce kept -k a b',
  )
  const purge = 'jackdaw delete-records --topic kept --yes --output table'
  const { code, stdout } = await session.sh(purge)
  expect([code, stdout]).toEqual([1, expect.stringContaining('the topic is compacted')])
  const [allow, restore] = stdout.match(/(?<=")jackdaw topics alter [^"]*/g)!
  await succeed(allow!)
  await session.until(purge, (text) => !text.includes('failed'))
  await succeed(restore!)
  expect(await succeed('jackdaw topics --describe --topic kept')).toMatch(/policy=compact(?!,d)/)
})

test("reset removes its cluster's files from the state directory, and no others", {
  tags: 'slow',
}, async () => {
  const listFiles = () =>
    readdirSync(session.env.XDG_STATE_HOME!, { recursive: true, withFileTypes: true }).filter(
      (entry) => entry.isFile(),
    )
  const own = listFiles().length
  await succeed('jackdaw start --home other && jackdaw stop --home other')
  const others = listFiles().length - own
  await succeed('jackdaw reset --yes')
  expect([own > 0, listFiles().length]).toEqual([true, others])
  await succeed('jackdaw reset --yes --home other')
  expect(listFiles()).toEqual([])
})

test('partitions with different numbers of replicas are shown as a range', {
  tags: 'slow',
}, async () => {
  const plan = '{"version":1,"partitions":[{"topic":"orders","partition":0,"replicas":[1,2]}]}'
  await succeed(`echo '${plan}' > plan.json &&
    jackdaw reassign-partitions --execute --reassignment-json-file plan.json`)
  await session.until('jackdaw topics describe orders --output table', (text) =>
    text.includes('1 to 2 replicas'),
  )
  if (hasTerminals) {
    await expectScreen('jackdaw topics describe orders', /2 partitions, 1 to 2 replicas/)
    await expectScreen('jackdaw topics list', /^orders 2 1 to 2 /m)
  }
  // Kafka's text has the first partition's number.
  expect(await succeed('jackdaw topics --describe --topic orders')).toContain(
    'ReplicationFactor: 2',
  )
})
