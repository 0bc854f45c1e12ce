/**
 * Finds records that a redrive has written to a target, but that the journal doesn't list. That
 * happens if the journal was deleted, truncated or not written, and after the topics were copied.
 */

import { createHash } from 'node:crypto'
import { larger } from '../../base/bigint.ts'
import type { Cluster } from '../../client/cluster.ts'
import type { PartitionRange } from '../../client/read-range.ts'
import { recordHeaders, recordKey, recordValue } from '../../protocol/batch/reader.ts'
import { readOffsets } from '../copy/plan.ts'
import { readRange } from '../copy/read-range.ts'
import type { RedriveJournal } from './journal.ts'
import { type Content, measureContent, parseSource, sourceHeader } from './letters.ts'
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

export class EarlierSends {
  readonly #cluster: Cluster
  readonly #topic: string
  readonly #journal: RedriveJournal
  readonly #byTarget = new Map<Target, Sends>()

  /** `topic` is the dead-letter topic. */
  constructor(cluster: Cluster, topic: string, journal: RedriveJournal) {
    this.#cluster = cluster
    this.#topic = topic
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

  async #readTarget({ topic, partitionCount }: Target, sends: Sends): Promise<void> {
    const all = { topic, partitions: Array.from({ length: partitionCount }, (_, index) => index) }
    const starts = await readOffsets(this.#cluster, all, 'earliest')
    const ends = await readOffsets(this.#cluster, all, 'latest', 'read_committed')
    /** Reads so many more offsets, going backwards. Returns their bytes. */
    const readBack = (partition: number, count: bigint) => {
      const end = ends.get(partition)!
      const start = larger(starts.get(partition)!, end - count)
      ends.set(partition, start)
      return start < end ? this.#read({ topic, partition, start, end }, sends) : 0
    }
    for (const partition of all.partitions) {
      const recordBytes = (await readBack(partition, sampleRecords)) / Number(sampleRecords)
      const count = Math.min(tailRecordsMax, tailBytesMax / recordBytes) / partitionCount
      await readBack(partition, BigInt(Math.ceil(count)))
    }
    if (sends.size === 0) return
    for (const [partition, end] of ends) await readBack(partition, end)
  }

  async #read(range: PartitionRange, sends: Sends): Promise<number> {
    let bytes = 0
    await readRange(this.#cluster, range, ({ cursor }) => {
      const headers = recordHeaders(cursor)
      const record = { key: recordKey(cursor), value: recordValue(cursor), headers }
      bytes += measureContent(record)
      const source = parseSource(headers.findLast(({ key }) => key === sourceHeader))
      if (source?.topic !== this.#topic || this.#journal.has(source)) return true
      if (this.#journal.hadBeforeRecreation(source)) return true
      const name = digest(record)
      if (!sends.has(name)) sends.set(name, [])
      sends.get(name)!.push(Number(cursor.timestamp()))
      return true
    })
    return bytes
  }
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
