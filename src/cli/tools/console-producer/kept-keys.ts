/** Finds the deleted keys that keep a value, or may, and words the warning about them. */
import { durationText } from '../../../base/duration.ts'
import { exactText, plural } from '../../../base/format.ts'
import { KeyIndex } from '../../../base/key-index.ts'
import {
  describeFailure,
  describeMiss,
  hasOnlyEncodedKeys,
  ifCompacted,
  KeyLookup,
  type KeyValues,
  lookupMsMax,
  namePartitions,
  type ReadOn,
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
  /** Whether its values may have been written after its tombstone. */
  readonly mayBeNewer: boolean
}

type Warning = [problem: string, ...advice: string[]]

export interface Verdict {
  readonly warning: Warning | null
  /** A line of JSON for each remaining value, with the tombstone that deletes it. */
  readonly repairs: string
  /** Whether a key keeps a value in a compacted topic, or a failed lookup leaves that in doubt. */
  readonly hasMissed: boolean
  /**
   * Whether a tombstone without a key schema may have deleted nothing: its key had no value, or
   * wasn't looked up because the topic has one partition.
   */
  readonly mayKeyBeAbsent: boolean
}

const shownKeyLengthMax = 40

/** Null if the write hasn't read the topic's metadata. */
function findTopic({ wait: { cluster, topic } }: Job) {
  const known = cluster.cache.topics.get(topic)
  return known ? { topic, topicId: known.topicId, partitionCount: known.partitions.length } : null
}

/** Null if there is nothing to look up. */
export async function lookUpKeys(
  job: Job,
  index: KeyIndex,
  readOn?: ReadOn,
): Promise<KeyLookup | null> {
  const topic = index.keys.length > 0 ? findTopic(job) : null
  return topic && KeyLookup.start(job.wait.cluster, topic, index, readOn)
}

export const describeSlowLookup = ({ plan }: Job): Warning => [
  `looking up the deleted keys in ${plan.topic} has taken ${durationText(lookupMsMax)}, and goes on until it's complete`,
  "--partition -1 skips the lookup, and leaves every record to the partitioner, which may miss a key's value.",
]

/** For tombstones without the topic's key schema. Null if they may have had a value to delete. */
export async function describePlainKeys(job: Job, readOn: ReadOn): Promise<string | null> {
  const topic = findTopic(job)
  const result = topic && (await hasOnlyEncodedKeys(job.wait.cluster, topic, readOn))
  if (!result) return null
  return result === true
    ? `a plain key's tombstone deletes nothing, because every value in ${topic.topic} has an encoded key`
    : `the encoded keys may keep their values, because ${describeFailure(result)}`
}

/**
 * Waits for the rest of the lookups. With `atEnd`, it also looks up the late tombstones, and the
 * keys that were left in doubt while the input was unfinished.
 */
export async function judgeDeletions(
  job: Job,
  { index, checkedKeyCount, lookup, writes, skipped }: TombstoneRouter,
  atEnd: { readonly isWhole: boolean; readonly readOn: ReadOn | undefined } | null,
): Promise<Verdict> {
  await lookup?.ended
  const deleted = [...writes].filter(([, { hasValueIn, partition }]) => !hasValueIn.get(partition))
  const lateKeys = new KeyIndex()
  const findBefore = (key: number) => (key < checkedKeyCount ? lookup?.findValues(key) : undefined)
  for (const [number, { isLate }] of atEnd ? deleted : [])
    if (isLate || (!atEnd!.isWhole && findBefore(number)?.failure))
      lateKeys.add(index.keys[number]!)
  const lateLookup = await lookUpKeys(job, lateKeys, atEnd?.readOn)
  await lateLookup?.ended
  const rules = await job.readRules().catch(ignoreKafkaError)
  const isCompacted = rules?.isCompacted || lookup?.isCompacted || lateLookup?.isCompacted === true
  const isLookedUp = (lookup ?? lateLookup) !== null
  const hasOnePartition = rules?.exists === true && findTopic(job)?.partitionCount === 1

  const kept: KeptKey[] = []
  let mayKeyBeAbsent = false
  for (const [number, tombstone] of isCompacted || isLookedUp ? deleted : []) {
    const key = index.keys[number]!
    const before = findBefore(number)
    const lateNumber = lateKeys.find(key, 0, key.length)
    const after = lateNumber < 0 ? undefined : lateLookup?.findValues(lateNumber)
    const known = before?.failure === null ? before : after
    const isAbsent = known?.partitions.length === 0 && known.failure === null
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
    const mayBeNewer = tombstone.isLate || after !== undefined
    if (partitions.length > 0 || failure !== null)
      kept.push({ key, tombstone, partitions, failure, mayBeNewer })
  }
  const unknown = isLookedUp ? skipped : null
  const warning = kept.length > 0 || unknown !== null ? describeKeptKeys(job, kept, unknown) : null
  if (warning !== null && !isCompacted) warning[0] = ifCompacted(warning[0])
  const repairs = job.plan.input.origin === 'argument' ? '' : kept.map(formatRepairs).join('')
  return { warning, repairs, hasMissed: isCompacted && kept.length > 0, mayKeyBeAbsent }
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
  const remaining = kept.filter((other) => other.partitions.length > 0)
  return [
    clauses.join('; '),
    ...(remaining.some(({ mayBeNewer }) => mayBeNewer)
      ? [`${count > 1 ? 'Such a' : 'That'} value may be newer than the tombstone.`]
      : []),
    // Repeating the whole input with `--partition` would move its other records too.
    ...(remaining.length > 0
      ? [
          'To delete the remaining values, pipe the lines of JSON above into:',
          `  ${suggestFor(job, 'produce', ['--input', 'jsonl'])}`,
        ]
      : []),
    ...(skipped ? [`Split the input into parts of at most ${limit} deleted keys.`] : []),
    ...(failure || skipped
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

function formatRepairs({ key: bytes, partitions }: KeptKey): string {
  const key = isText(bytes) ? bytes.toString() : { base64: bytes.toString('base64') }
  return partitions
    .map((partition) => `${JSON.stringify({ key, value: null, partition })}\n`)
    .join('')
}

const suggestFor = ({ plan: { topic }, invocation }: Job, command: string, words: string[]) =>
  suggest([command, topic.startsWith('-') ? `--topic=${topic}` : topic, ...words], invocation)

const isText = (key: Buffer): boolean => !/[\p{C}\p{Zl}\p{Zp}\ufffd]/u.test(key.toString())

function nameKey(key: Buffer): string {
  const text = isText(key) ? key.toString() : key.toString('hex')
  const shown = text.length > shownKeyLengthMax ? `${text.slice(0, shownKeyLengthMax)}…` : text
  return isText(key) ? `the key ${JSON.stringify(shown)}` : `the key ${shown} (hex)`
}
