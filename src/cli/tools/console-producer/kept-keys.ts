/** Finds the deleted keys that keep a value, or may, and words the warning about them. */
import { exactText, plural } from '../../../base/format.ts'
import { KeyIndex } from '../../../base/key-index.ts'
import {
  describeFailure,
  describeMiss,
  ifCompacted,
  KeyLookup,
  type KeyValues,
  namePartitions,
} from '../../../operations/messages/tombstone.ts'
import { ignoreKafkaError } from '../../../protocol/errors.ts'
import { suggest } from '../../run/invocation.ts'
import type { Job } from './open.ts'
import { lookedUpKeysMax } from './tombstone-keys.ts'
import type { KeyWrites, SkippedKeys, TombstoneRouter } from './tombstone-router.ts'

interface KeptKey extends KeyValues {
  readonly key: Buffer
  /** Its last record. */
  readonly tombstone: KeyWrites
}

type Warning = [problem: string, ...advice: string[]]

export interface Verdict {
  readonly warning: Warning | null
  /** Whether a deleted key is known to keep a value in a compacted topic. */
  readonly hasMissed: boolean
  /**
   * Whether a tombstone without a key schema may have deleted nothing: its key had no value, or
   * wasn't looked up because the topic has one partition.
   */
  readonly mayKeyBeAbsent: boolean
}

const shownKeyLengthMax = 40
/** A longer key gets no command. */
const suggestedKeyBytesMax = 1024

/** Null if there is nothing to look up. The write must have read the topic's metadata. */
export async function lookUpKeys(
  { wait: { cluster, topic } }: Job,
  index: KeyIndex,
): Promise<KeyLookup | null> {
  const known = cluster.cache.topics.get(topic)
  if (known === undefined || index.keys.length === 0) return null
  const { topicId, partitions } = known
  return KeyLookup.start(cluster, { topic, topicId, partitionCount: partitions.length }, index)
}

/** Waits for the rest of the lookups. */
export async function judgeDeletions(
  job: Job,
  { index, checkedKeyCount, lookup, writes, skipped }: TombstoneRouter,
  looksUpLateKeys: boolean,
): Promise<Verdict> {
  await lookup?.ended
  const deleted = [...writes].filter(([, { hasValueIn, partition }]) => !hasValueIn.get(partition))
  const lateKeys = new KeyIndex()
  for (const [number, { isLate }] of deleted)
    if (isLate && looksUpLateKeys) lateKeys.add(index.keys[number]!)
  const lateLookup = await lookUpKeys(job, lateKeys)
  await lateLookup?.ended
  const rules = await job.readRules().catch(ignoreKafkaError)
  const isCompacted = rules?.isCompacted || lookup?.isCompacted || lateLookup?.isCompacted === true
  const isLookedUp = (lookup ?? lateLookup) !== null
  const partitionCount = job.wait.cluster.cache.topics.get(job.plan.topic)?.partitions.length
  const hasOnePartition = rules?.exists === true && partitionCount === 1

  const kept: KeptKey[] = []
  let mayKeyBeAbsent = false
  for (const [number, tombstone] of isCompacted || isLookedUp ? deleted : []) {
    const key = index.keys[number]!
    const before = number < checkedKeyCount ? lookup?.findValues(number) : undefined
    const after = tombstone.isLate
      ? lateLookup?.findValues(lateKeys.find(key, 0, key.length))
      : null
    const isAbsent = before?.partitions.length === 0 && before.failure === null
    // A key with a schema begins with a zero byte.
    mayKeyBeAbsent ||= (isAbsent || hasOnePartition) && key[0] !== 0
    const { hasValueIn } = tombstone
    const failure = (after ?? before)?.failure ?? null
    // Only a complete lookup replaces what the first one has found.
    const found = [after, after?.failure === null ? null : before].flatMap(
      (values) => values?.partitions ?? [],
    )
    const partitions = [...new Set([...found, ...hasValueIn.keys()])]
      .filter((partition) => hasValueIn.get(partition) ?? true)
      .sort((a, b) => a - b)
    if (partitions.length > 0 || failure !== null)
      kept.push({ key, tombstone, partitions, failure })
  }
  const unknown = isLookedUp ? skipped : null
  const warning = kept.length > 0 || unknown !== null ? describeKeptKeys(job, kept, unknown) : null
  if (warning !== null && !isCompacted) warning[0] = ifCompacted(warning[0])
  const hasMissed = isCompacted && kept.some(({ partitions }) => partitions.length > 0)
  return { warning, hasMissed, mayKeyBeAbsent }
}

/** There must be at least one kept or skipped key. */
function describeKeptKeys(
  job: Job,
  kept: readonly KeptKey[],
  skipped: SkippedKeys | null,
): Warning {
  const { topic, input } = job.plan
  if (input.origin === 'argument') return describeArgument(topic, kept[0]!)
  const named = kept.find(({ partitions }) => partitions.length > 0) ?? kept[0]
  const { key, line } = named ? { key: named.key, line: named.tombstone.line } : skipped!
  const partitions = named?.partitions ?? []
  const failure = kept.find((other) => other.failure !== null)?.failure
  const count = kept.length + (skipped?.count ?? 0)
  // Several of the skipped tombstones may have the same key.
  const amount = `${skipped === null ? '' : 'up to '}${plural(count, 'key')}`
  const place = partitions.length === 0 ? '' : `, which has one in ${namePartitions(partitions)}`
  const example = `${count > 1 ? 'such as' : 'namely'} ${nameKey(key)} on line ${line}${place}`
  const limit = exactText(lookedUpKeysMax)
  const clauses = [
    `${amount} may keep a value in ${topic}, ${example}`,
    ...(failure ? [describeFailure(failure)] : []),
    ...(skipped ? [`the lookup takes at most ${limit} keys`] : []),
  ]
  return [
    clauses.join('; '),
    ...(named?.tombstone.isLate && partitions.length > 0
      ? ['That value may be newer than the tombstone.']
      : []),
    ...adviseDeletion(job, key, partitions),
    ...(skipped ? [`Split the input into parts of at most ${limit} deleted keys.`] : []),
    ...(count > 1 || partitions.length === 0
      ? [`"${suggestFor(job, 'consume', ['--latest-per-key'])}" shows the values that remain.`]
      : []),
  ]
}

function describeArgument(topic: string, kept: KeptKey): Warning {
  const [first, ...others] = kept.partitions
  const advice =
    first === undefined
      ? 'If you know its partition, repeat the command with --partition.'
      : `To delete it there too, repeat the command with --partition ${first}${others.length > 0 ? ', and for each of the others' : ''}.`
  return [describeMiss(topic, kept.tombstone.partition, kept)!, advice]
}

/** Repeating the whole input with `--partition` would move its other records too. */
function adviseDeletion(job: Job, key: Buffer, [first, ...others]: readonly number[]): string[] {
  if (first === undefined || key.length > suggestedKeyBytesMax) return []
  const isWord = isText(key) && !key.toString().startsWith('-')
  const keyWords = isWord ? [key.toString()] : [key.toString('hex'), '--key-format', 'hex']
  const words = ['--key', ...keyWords, '--no-value', '--partition', `${first}`]
  return [
    `To delete it there too, run this${others.length > 0 ? ' for each of them' : ''}:`,
    `  ${suggestFor(job, 'produce', words)}`,
  ]
}

const suggestFor = ({ plan: { topic }, invocation }: Job, command: string, words: string[]) =>
  suggest([command, topic.startsWith('-') ? `--topic=${topic}` : topic, ...words], invocation)

const isText = (key: Buffer): boolean => !/[\p{C}\p{Zl}\p{Zp}\ufffd]/u.test(key.toString())

function nameKey(key: Buffer): string {
  const text = isText(key) ? key.toString() : key.toString('hex')
  const shown = text.length > shownKeyLengthMax ? `${text.slice(0, shownKeyLengthMax)}…` : text
  return isText(key) ? `the key ${JSON.stringify(shown)}` : `the key ${shown} (hex)`
}
