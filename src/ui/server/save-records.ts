/** Writes the records that a page lists as the lines of a file. */
import { OutputBuffer } from '../../base/output-buffer.ts'
import type { Cluster } from '../../client/cluster.ts'
import { AbortedRecords } from '../../inspect/messages/aborted.ts'
import { csvHead, csvRow } from '../../inspect/messages/csv.ts'
import { readRecords } from '../../inspect/messages/records-at.ts'
import { type Match, recordOf } from '../../inspect/messages/scan.ts'
import { toUnsearched, UnsearchedRecords } from '../../inspect/messages/unsearched.ts'
import { RecordJsonWriter } from '../../record-json/record-json-writer.ts'
import { forFilter, type RecordDecoder } from '../../record-json/record-view.ts'
import type { Saved, SaveInput } from '../api.ts'
import type { Reply } from './web-server.ts'

/** The page gets CSV in pieces of about this many characters. */
const pieceLengthMin = 1024 * 1024

type Place = Pick<Match, 'partition' | 'offset' | 'timestamp'>

/** The timestamp tells a listed record from another that has got its offset after a truncation. */
const identify = ({ partition, offset, timestamp }: Place): string =>
  `${partition} ${offset} ${timestamp}`

/** Passes on those of the listed records that still exist, each partition in offset order. */
async function readListed(
  cluster: Cluster,
  { topic, topicId, records }: SaveInput,
  signal: AbortSignal,
  onMatches: (matches: readonly Match[]) => Promise<void>,
): Promise<void> {
  const listed = new Set(records.map(identify))
  const take = async (matches: readonly Match[]) => {
    await onMatches(matches.filter((match) => listed.has(identify(match))))
    return !signal.aborted
  }
  await readRecords(cluster, topic, records, take, topicId)
}

/**
 * As `consume` writes to a pipe, which `produce` reads back to the same bytes. So it has no
 * uncommitted records, which `produce` would write as committed ones.
 */
export async function sendJsonLines(
  cluster: Cluster,
  input: SaveInput,
  { signal, send }: Reply<string>,
): Promise<Saved> {
  const { topic, topicId } = input
  const writer = new RecordJsonWriter()
  const transactions = new AbortedRecords(cluster)
  const counts = { committed: 0, aborted: 0, unknown: 0 }
  await readListed(cluster, input, signal, async (matches) => {
    const lines = new OutputBuffer()
    for (const match of matches) {
      const { partition, offset, isTransactional } = match
      const outcome = isTransactional
        ? await transactions.findOutcome({ topic, topicId, partition }, offset)
        : 'committed'
      counts[outcome]++
      if (outcome === 'committed') writer.write(recordOf(topic, match), lines)
    }
    await send(lines.take().toString())
  })
  return { saved: counts.committed, aborted: counts.aborted, unstable: counts.unknown }
}

/** As the list shows them: decoded, in its order, and with uncommitted records. */
export async function sendCsv(
  cluster: Cluster,
  input: SaveInput,
  { signal, send }: Reply<string>,
  { decoder, steps }: { readonly decoder: RecordDecoder; readonly steps: readonly string[][] },
): Promise<Saved> {
  const rows = new Map<string, string>()
  const asBytes = new UnsearchedRecords()
  decoder.refresh()
  await readListed(cluster, input, signal, async (matches) => {
    for (const match of matches) {
      const decoded = await decoder.decode(recordOf(input.topic, match), forFilter)
      const failure = decoder.findFailure?.(decoded)
      if (failure) asBytes.count(toUnsearched(decoded, failure))
      rows.set(identify(match), csvRow(decoded, steps))
    }
  })
  await send(csvHead(input.fields))
  let text = ''
  for (const place of input.records) {
    text += rows.get(identify(place)) ?? ''
    if (text.length < pieceLengthMin) continue
    await send(text)
    text = ''
  }
  await send(text)
  return { saved: rows.size, aborted: 0, unstable: 0, undecoded: asBytes.counts.undecoded }
}
