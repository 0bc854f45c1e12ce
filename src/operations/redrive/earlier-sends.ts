/**
 * Finds records that a redrive has written to a target, but that the journal doesn't list. That
 * happens if the journal was deleted, truncated or not written, and after the topics were copied.
 */

import { createHash } from 'node:crypto'
import { larger } from '../../base/bigint.ts'
import type { Cluster } from '../../client/cluster.ts'
import { readOffsets, readRange } from '../../client/read-committed.ts'
import type { PartitionRange } from '../../client/read-range.ts'
import type { Positions } from '../../inspect/messages/types.ts'
import { recordHeaders, recordKey, recordValue } from '../../protocol/batch/reader.ts'
import type { RedriveJournal } from './journal.ts'
import {
  type Content,
  findRanges,
  formatPlace,
  measureContent,
  parseSource,
  readLetters,
  restoreRecord,
  sourceHeader,
} from './letters.ts'
import { attachOriginals } from './originals.ts'
import { isDenied } from './permission.ts'
import type { Shipment } from './router.ts'
import type { Target } from './targets.ts'

/** This much of a target's end is searched. If it has such a record, so is the rest. */
const tailRecordsMax = 100_000
const tailBytesMax = 64 * 1024 * 1024
/** The size of a partition's last records decides how many fit into its share of the bytes. */
const sampleRecords = 64n

/** When each record was sent, by its digest. */
type Sends = Map<string, number[]>
type Send = { readonly name: string; readonly sentAt: number; readonly source: Positions[number] }
/** `listed` has those whose source is in the journal, by that source. */
type Findings = { readonly sends: Sends; readonly listed: Map<string, Send[]> }

export class EarlierSends {
  readonly #cluster: Cluster
  readonly #topic: string
  readonly #topicHeader: string | undefined
  readonly #journal: RedriveJournal
  readonly #byTarget = new Map<Target, Sends>()

  /** `topic` is the dead-letter topic. */
  constructor(
    cluster: Cluster,
    { topic, topicHeader }: { topic: string; topicHeader?: string | undefined },
    journal: RedriveJournal,
  ) {
    this.#cluster = cluster
    this.#topic = topic
    this.#topicHeader = topicHeader
    this.#journal = journal
  }

  /** The shipments that their targets have already. Each record there stands for one of them. */
  async claim(shipments: readonly Shipment[]): Promise<Set<Shipment>> {
    const found = new Set<Shipment>()
    for (const shipment of shipments) {
      const { target, record, letter } = shipment
      const sends = this.#byTarget.get(target) ?? (await this.#search(target))
      const times = (sends.size > 0 && sends.get(digest(record))) || []
      // A recreated dead-letter topic may have an equal letter, which is then newer than the send.
      const index = times.findIndex((sentAt) => sentAt >= letter.timestamp)
      if (index < 0) continue
      times.splice(index, 1)
      found.add(shipment)
    }
    return found
  }

  async #search(target: Target): Promise<Sends> {
    const sends: Sends = new Map()
    this.#byTarget.set(target, sends)
    // READ on a target is optional.
    await this.#readTarget(target, sends).catch((error) => {
      if (!isDenied(error)) throw error
    })
    return sends
  }

  async #readTarget({ topic, topicId, partitionCount }: Target, sends: Sends): Promise<void> {
    const findings: Findings = { sends, listed: new Map() }
    const all = { topic, partitions: Array.from({ length: partitionCount }, (_, index) => index) }
    const starts = await readOffsets(this.#cluster, all, 'earliest')
    const ends = await readOffsets(this.#cluster, all, 'latest', 'read_committed')
    /** Reads so many more offsets, going backwards. Returns their bytes. */
    const readBack = (partition: number, count: bigint) => {
      const end = ends.get(partition)!
      const start = larger(starts.get(partition)!, end - count)
      ends.set(partition, start)
      return start < end ? this.#read({ topic, topicId, partition, start, end }, findings) : 0
    }
    for (const partition of all.partitions) {
      const recordBytes = (await readBack(partition, sampleRecords)) / Number(sampleRecords)
      const count = Math.min(tailRecordsMax, tailBytesMax / recordBytes) / partitionCount
      await readBack(partition, BigInt(Math.ceil(count)))
    }
    const isSourceReused = [...findings.listed.values()].some(({ length }) => length > 1)
    if (sends.size === 0 && !isSourceReused) return
    for (const [partition, end] of ends) await readBack(partition, end)
    await this.#addMisplaced(findings)
  }

  /** After a copy has moved the offsets, a source's journal entry may mean another letter. */
  async #addMisplaced({ sends, listed }: Findings): Promise<void> {
    if (listed.size === 0) return
    const sources = [...listed.values()].map((same) => same[0]!.source)
    const ranges = await findRanges(this.#cluster, this.#topic, sources)
    await readLetters(this.#cluster, ranges, async (chunk) => {
      const letters = chunk.filter((letter) => listed.has(formatPlace(letter)))
      for (const letter of await attachOriginals(this.#cluster, letters)) {
        const name = digest(restoreRecord(letter, this.#topicHeader))
        for (const send of listed.get(formatPlace(letter))!) {
          if (send.name !== name) append(sends, send.name, send.sentAt)
        }
      }
      return true
    })
  }

  async #read(range: PartitionRange, { sends, listed }: Findings): Promise<number> {
    let bytes = 0
    await readRange(this.#cluster, range, ({ cursor }) => {
      const headers = recordHeaders(cursor)
      const record = { key: recordKey(cursor), value: recordValue(cursor), headers }
      bytes += measureContent(record)
      const source = parseSource(headers.findLast(({ key }) => key === sourceHeader))
      if (source?.topic !== this.#topic || this.#journal.hadBeforeRecreation(source)) return true
      const [name, sentAt] = [digest(record), Number(cursor.timestamp())]
      if (this.#journal.has(source)) append(listed, formatPlace(source), { name, sentAt, source })
      else append(sends, name, sentAt)
      return true
    })
    return bytes
  }
}

function append<T>(lists: Map<string, T[]>, key: string, item: T): void {
  if (!lists.has(key)) lists.set(key, [])
  lists.get(key)!.push(item)
}

/** It leaves out the source, because a copy may give the dead letter another offset. */
function digest({ key, value, headers }: Content): string {
  const hash = createHash('sha256')
  const own = headers.filter((header) => header.key !== sourceHeader)
  for (const part of [key, value, ...own.flatMap((header) => [header.key, header.value])]) {
    hash.update(`${part?.length}:`).update(part ?? '')
  }
  return hash.digest('base64')
}
