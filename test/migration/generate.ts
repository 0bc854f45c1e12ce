/**
 * Generates two clusters and a history of one topic. The expected result follows by construction.
 */
import type { Rule } from '../../src/inspect/access/rules.ts'
import { SeededRandom } from '../sim/random.ts'

export const topic = 'orders'
export const users = ['ann', 'bob', 'eve']

export type GeneratedRecord = {
  /** Unique, and ascending in each partition. The record carries it in a header. */
  serial: number
  partition: number
  ageMs: number
  key: Buffer | null
  value: Buffer | null
}

export type Write = {
  /** How the transaction ends, or `none` for records outside of one. */
  outcome: 'none' | 'committed' | 'aborted' | 'open'
  compression: 'none' | 'gzip' | 'zstd'
  records: GeneratedRecord[]
}

/** The command gets the signal as it sends its nth request of an API. */
export type Interruption = { signal: 'SIGKILL' | 'SIGINT'; apiKey: number; nth: number }

export type Round = { writes: Write[]; interruption: Interruption | null }

export type Side = { config: Record<string, string>; hasAuthorizer: boolean; acls: Rule[] }

export type Scenario = {
  source: Side
  target: Side
  partitions: number
  topicConfigs: Record<string, string>
  isCompacted: boolean
  /** The topic exists in the target, empty and with the target's defaults. */
  isPrecreated: boolean
  /** Both registries have a schema with ID 1, and not the same one. The topic has no subject. */
  hasSchemas: boolean
  /** Bytes per second for every producer of the target. */
  quota: number | null
  /** The share of the first round's records in partition 0 that a group has consumed. */
  consumed: number
  args: string[]
  /** Each one writes to the source, and then copies. The last one isn't interrupted. */
  rounds: Round[]
}

const day = 86_400_000
/** Fetch, Produce, CreateTopics, CreateAcls, InitProducerId, EndTxn and OffsetCommit, by count. */
const interruptionPoints = [
  [1, 4],
  [0, 4],
  [0, 4],
  [19, 3],
  [30, 1],
  [22, 2],
  [26, 1],
  [26, 1],
  [8, 1],
] as const

export function generateScenario(seed: number): Scenario {
  const random = new SeededRandom(seed)
  const isCompacted = random.chance(0.3)
  const source = generateSide(random, 0.6, { 'log.retention.ms': '-1' })
  const target = generateSide(random, source.hasAuthorizer ? 0.85 : 0.3, {
    ...(random.chance(0.5) && { 'log.retention.ms': String(day) }),
    ...(random.chance(0.3) && { 'log.retention.bytes': '2000', 'log.roll.ms': '1' }),
    ...(random.chance(0.3) && { 'log.cleanup.policy': 'compact', 'log.roll.ms': '1' }),
    ...(random.chance(0.2) && { 'log.message.timestamp.type': 'LogAppendTime' }),
    ...(random.chance(0.2) && { 'message.max.bytes': '5000' }),
  })
  if (random.chance(0.7)) target.acls = []
  const partitions = 1 + random.below(3)
  const hasSchemas = random.chance(0.3)
  const ageMs = random.pick([0, 30 * day])
  let serial = 0
  const generateRecord = (): GeneratedRecord => {
    const number = random.below(40)
    // A number whose first five bytes are those of schema ID 1.
    const key = hasSchemas ? Buffer.of(0, 0, 0, 0, 1, 0, 0, number) : Buffer.from(`key-${number}`)
    const size = random.chance(0.01) ? 20_000 : random.below(200)
    return {
      ...{ serial: serial++, partition: number % partitions, ageMs },
      key: isCompacted || random.chance(0.9) ? key : null,
      value: random.chance(0.05)
        ? null
        : Buffer.from(random.bytes(size)).fill(1, 0, Math.min(size, 1)),
    }
  }
  const generateWrite = (outcome: Write['outcome']): Write => ({
    outcome,
    compression: random.pick(['none', 'gzip', 'zstd']),
    records: Array.from({ length: 1 + random.below(150) }, generateRecord),
  })
  const rounds = Array.from({ length: 2 + random.below(2) }, (_, index): Round => {
    const outcomes = Array.from({ length: 1 + random.below(3) }, () =>
      random.pick(['none', 'committed', 'aborted'] as const),
    )
    const writes = [
      ...outcomes,
      ...(random.chance(0.25) ? (['open'] as const) : []),
      'none' as const,
    ]
    const [apiKey, count] = random.pick(interruptionPoints)
    const signal = random.pick(['SIGKILL', 'SIGKILL', 'SIGINT'] as const)
    const interruption = { signal, apiKey, nth: 1 + random.below(count) }
    return {
      writes: writes.map(generateWrite),
      interruption: index === 0 || random.chance(0.6) ? interruption : null,
    }
  })
  rounds.at(-1)!.interruption = null
  const compaction = {
    'cleanup.policy': 'compact',
    'segment.ms': '1',
    'min.cleanable.dirty.ratio': '0.01',
    'delete.retention.ms': String(1000 * day),
  }
  return {
    ...{ source, target, partitions, isCompacted, hasSchemas, rounds },
    topicConfigs: isCompacted ? compaction : random.pick([{}, { 'cleanup.policy': 'delete' }]),
    isPrecreated: random.chance(0.3),
    quota: random.chance(0.25) ? 20_000 + random.below(100_000) : null,
    consumed: random.number(),
    args: [random.pick(['--all', topic]), ...(random.chance(0.15) ? ['--no-acls'] : [])],
  }
}

function generateSide(
  random: SeededRandom,
  authorizerChance: number,
  config: Record<string, string>,
): Side {
  if (!random.chance(authorizerChance)) return { config, hasAuthorizer: false, acls: [] }
  const acls = Array.from({ length: random.below(4) }, (): Rule => {
    const isPrefix = random.chance(0.3)
    return {
      principal: `User:${random.pick([...users, '*'])}`,
      ...{ host: '*', isAllowed: random.chance(0.7), operation: random.pick(['READ', 'ALL']) },
      ...{ type: 'TOPIC', name: isPrefix ? 'ord' : topic, isPrefix },
    }
  })
  const authorizer = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:admin',
    'allow.everyone.if.no.acl.found': String(random.chance(0.6)),
  }
  return { config: { ...config, ...authorizer }, hasAuthorizer: true, acls }
}
