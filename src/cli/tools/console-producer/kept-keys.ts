/** The warning about deleted keys that keep a value, or may. */
import { exactText, plural } from '../../../base/format.ts'
import {
  describeFailure,
  describeMiss,
  type KeyValues,
  namePartitions,
} from '../../../operations/messages/tombstone.ts'
import { suggest } from '../../run/invocation.ts'
import type { Job } from './open.ts'
import { lookedUpKeysMax } from './tombstone-keys.ts'

export interface KeptKey extends KeyValues {
  readonly key: Buffer
  /** Its last record. */
  readonly tombstone: { readonly line: number; readonly partition: number }
}

/** The tombstones whose keys didn't fit into the lookup, and the first of them. */
export interface SkippedKeys {
  count: number
  readonly key: Buffer
  readonly line: number
}

type Warning = [problem: string, ...advice: string[]]

const shownKeyLengthMax = 40
/** A longer key gets no command. */
const suggestedKeyBytesMax = 1024

/** There must be at least one kept or skipped key. */
export function describeKeptKeys(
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
