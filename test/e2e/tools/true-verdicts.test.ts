/**
 * While requests are delayed, denied and dropped at random, a verdict is vague or true. While a
 * random majority is lost, every verdict says so.
 */
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { changeFaults, type FaultOptions, faultOf } from '../../../src/client/admin/faults.ts'
import { SeededRandom } from '../../sim/random.ts'
import { runsAll } from '../../support/level.ts'
import { atTerminal, hasTerminals } from '../../support/terminal.ts'
import { newSession } from '../session.ts'

const seeds = Array.from({ length: runsAll ? 25 : 3 }, (_, index) => index + 1)

/** The cluster stays healthy, and these are its lags. Each topic has 30 records. */
const lags = { 'done-1': 0, 'done-2': 0, 'late-1': 21, 'late-2': 21, 'late-3': 21 }
const [behindCount, caughtUpCount] = [3, 2]

const groupDenial = 'GROUP_AUTHORIZATION_FAILED'
const topicDenial = 'TOPIC_AUTHORIZATION_FAILED'
const clusterDenial = 'CLUSTER_AUTHORIZATION_FAILED'

/** The requests of each command, with the error that denies each. */
const ofGroups = {
  OffsetFetch: groupDenial,
  DescribeGroups: groupDenial,
  ListOffsets: topicDenial,
  DescribeConfigs: topicDenial,
  ListGroups: undefined,
}
const requests: Record<string, Record<string, string | undefined>> = {
  topics: { ListOffsets: topicDenial, DescribeLogDirs: undefined, DescribeConfigs: topicDenial },
  groups: ofGroups,
  lag: { ...ofGroups, Fetch: topicDenial },
  status: {
    DescribeQuorum: clusterDenial,
    DescribeTopicPartitions: undefined,
    ListOffsets: undefined,
  },
  doctor: { DescribeQuorum: clusterDenial },
  why: { DescribeQuorum: clusterDenial, DescribeLogDirs: undefined, DescribeConfigs: topicDenial },
  top: { DescribeQuorum: clusterDenial, DescribeLogDirs: undefined },
}

function drawFaults(command: string, random: SeededRandom): FaultOptions[] {
  const all = Object.entries(requests[command]!)
  const certain = random.pick(all)
  return all
    .filter((request) => request === certain || random.chance(0.3))
    .map(([api, error]) => {
      const effect = random.pick([
        { delayMs: 1100 + random.below(900) },
        { dropResponse: true },
        error === undefined ? { dropResponse: true } : { error },
      ])
      const times = command === 'status' ? 6 : 1 + random.below(3)
      return { api, times, ...effect }
    })
}

const sumCounts = (text: string, predicate: string): number =>
  [...text.matchAll(new RegExp(`(\\d+)(?: of \\d+ groups)? (?:${predicate})`, 'g'))].reduce(
    (sum, [, count]) => sum + Number(count),
    0,
  )

function listFalseAboutGroups(screen: string, prose: string): (string | false)[] {
  const rows = Object.entries(lags).map(([group, lag]) => {
    const row = new RegExp(`^${group} +(?:[A-Z]\\w+ +\\S+ +)?(\\S+)`, 'm').exec(screen)
    const [, bound, digits, plus] = /^(≤?)(\d+)(\+?)$/.exec(row?.[1] ?? '') ?? []
    const figure = Number(digits)
    const isTrue = plus ? figure <= lag : bound ? figure >= lag : figure === lag
    return row !== null && row[1] !== '?' && !isTrue && `${group} has a lag of ${lag}`
  })
  const behind = sumCounts(prose, '(?:is|are) behind')
  const open = sumCounts(prose, "may be|ha(?:s|ve) (?:an unknown|no offsets, or)|w(?:as|ere)n't")
  const isPartial = !/^GROUP/m.test(screen) || /couldn't be listed/.test(prose)
  return [
    ...rows,
    /(None|No group) is behind|No group has committed|no groups/.test(prose) && 'some are behind',
    /[1-9]\d* of \d+ groups ha(s|ve) members/.test(prose) && 'no group has members',
    behind > behindCount && 'fewer are behind',
    sumCounts(prose, '(?:is|are) caught up') > caughtUpCount && 'fewer are caught up',
    !isPartial && behind + open < behindCount && 'the verdict leaves out groups that are behind',
  ]
}

function listFalseClaims(command: string, screen: string): string[] {
  // The legend lists what a mark can mean, and claims none of it.
  const prose = screen.replace(/^[?+≤] .*$/gm, '').replace(/\s+/g, ' ')
  const [, topics, records] = /(\d+) topics?, (\d+) records/.exec(prose) ?? []
  const claims = [
    /unreachable|no broker is reachable|majority|quorum doesn't|checks? failed|no leader|under-replicated|offline|out of sync|refuses?|down|degraded/.test(
      prose,
    ) && 'the cluster is healthy',
    records !== undefined && Number(records) !== 30 * Number(topics) && 'a topic has 30 records',
    ...(command === 'groups' || command === 'lag' ? listFalseAboutGroups(screen, prose) : []),
  ]
  return claims.filter((claim) => claim !== false)
}

/** In a pipe, `top` prints its model once. */
const toOneScreen = (line: string): string =>
  line.startsWith('jackdaw top ') ? `${line} | cat` : line

describe.skipIf(!hasTerminals)('a verdict (needs `script` of util-linux)', () => {
  const session = newSession()
  let sockets: string[]
  let address: string
  const run = async (line: string) => {
    const { code, stderr } = await session.sh(line)
    expect(code, stderr).toBe(0)
  }
  beforeAll(async () => {
    await run(`jackdaw start --brokers 3 --no-registry --override allow.everyone.if.no.acl.found=true \\
        --override authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer &&
      jackdaw topics create orders payments -p 3 -r 3 &&
      for p in 0 1 2; do for t in orders payments; do seq 10 | jackdaw produce $t -p $p; done; done &&
      consumer-groups --reset-offsets --group done-1 --group done-2 --topic payments --to-latest --execute &&
      consumer-groups --reset-offsets --group late-1 --group late-2 --group late-3 --topic orders --to-offset 3 --execute`)
    await session.until('jackdaw status', (text) => text.includes('healthy'))
    const { brokers } = await session.status()
    sockets = brokers.map(({ socket }) => socket!)
    address = brokers[0]!.address
  })
  afterAll(() => session.end())

  /** Returns how many of the faults have met a request. A broker forgets those that are used up. */
  async function removeFaults(addedCount: number): Promise<number> {
    let hitCount = 0
    for (const socket of sockets) {
      const faults = await changeFaults(socket, {})
      hitCount += addedCount - [...faults.values()].filter(({ hits }) => hits === 0).length
      await changeFaults(socket, { removed: [...faults.keys()] })
    }
    return hitCount
  }

  test.for(seeds)('is never false with the faults of seed %i', async (seed) => {
    const random = new SeededRandom(seed)
    const reserved = ['--topic orders', '--group late-2', '--topic unused'][seed % 3]
    await run(`acls --add --allow-principal User:other --operation All ${reserved}`)
    const disturbed: string[] = []
    try {
      for (const command of Object.keys(requests)) {
        const faults = drawFaults(command, random)
        const added = faults.map((fault, index) => faultOf(`${seed} ${command} ${index}`, fault))
        for (const socket of sockets) await changeFaults(socket, { added })
        const line = `jackdaw ${command}${command === 'status' ? '' : ` -b ${address}`}`
        const { text } = await atTerminal(session, toOneScreen(line))
        const hitCount = await removeFaults(added.length)
        const story = `${line}, with ${reserved} reserved and ${JSON.stringify(faults)}\n${text}`
        expect.soft(listFalseClaims(command, text), story).toEqual([])
        if (hitCount > 0) disturbed.push(command)
      }
    } finally {
      await run(`acls --remove --force ${reserved}`)
    }
    // A denial can spare a command the request that a fault was waiting for.
    expect(disturbed.length, `the faults only reached ${disturbed}`).toBeGreaterThan(2)
  })
})

const losses = [2, 3, 5].flatMap((size, row) =>
  ['kill --hard', 'pause', 'stop'].map((verb, column) => ({
    size,
    verb,
    seed: 3 * row + column + 1,
  })),
)
type Loss = (typeof losses)[number]

/** Null if it depends on who has led the partitions. */
const exitCodes = {
  status: 1,
  doctor: 1,
  why: 1,
  'topics list': 0,
  'topics describe orders': 0,
  groups: null,
  lag: null,
  top: null,
}

async function judgeLostMajority({ size, verb, seed }: Loss): Promise<void> {
  const random = new SeededRandom(seed)
  const session = newSession()
  onTestFinished(() => session.end())
  // Of two brokers, only the first votes.
  const lost = new Set(size === 2 ? [1] : [])
  while (lost.size < size / 2) lost.add(1 + random.below(size))
  const ids = [...lost].sort()
  const survivor = [1, 2, 3, 4, 5].find((id) => !lost.has(id))!
  const setup =
    await session.sh(`jackdaw start --brokers ${size} --no-registry --override offsets.topic.num.partitions=5 &&
    topics --create --topic orders --replica-assignment ${[survivor, ...ids].join(':')} &&
    jackdaw produce orders first && jackdaw groups reset billing --topic orders --to-earliest --execute`)
  expect(setup.code, setup.stderr).toBe(0)
  const { address } = (await session.status()).brokers[survivor - 1]!
  const remedy = `jackdaw ${verb === 'pause' ? 'resume' : 'start'} ${ids.join(' ')}`
  expect.soft((await session.sh(`jackdaw ${verb} ${ids.join(' ')}`)).stderr).toContain(remedy)
  for (const [command, exitCode] of Object.entries(exitCodes)) {
    const line = `jackdaw ${command} ${command !== 'status' && random.chance(0.3) ? `-b ${address}` : ''}`
    const { text, code } = await atTerminal(session, toOneScreen(line))
    const [prose, story] = [text.replace(/\s+/g, ' '), `${line} after ${verb} ${ids}\n${text}`]
    expect.soft(prose, story).toContain('has lost its majority')
    expect.soft(prose, story).toContain(remedy)
    expect
      .soft(text, story)
      .not.toMatch(/and is in sync|healthy|No problems|Clients can use|^orders .* ok\b/m)
    if (exitCode !== null) expect.soft(code, story).toBe(exitCode)
  }
}

describe.skipIf(!hasTerminals)('a lost majority (needs `script` of util-linux)', () => {
  const title = 'is in every verdict after $verb in a cluster of $size'
  const isQuick = ({ seed }: Loss) => seed === 2 || seed === 4
  test.for(losses.filter(isQuick))(title, judgeLostMajority)
  test.for(losses.filter((loss) => !isQuick(loss)))(title, { tags: 'slow' }, judgeLostMajority)
})
