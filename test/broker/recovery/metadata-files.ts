/** A controller's files, which a test writes, damages and opens as a starting node does. */

import { controlBatch } from '../../../src/broker/quorum/metadata-batches.ts'
import { snapshotBytes, snapshotName } from '../../../src/broker/quorum/snapshots.ts'
import { voterSetRecords } from '../../../src/broker/quorum/voter-records.ts'
import { IncidentLog } from '../../../src/broker/recovery/incident-log.ts'
import {
  MetadataRecovery,
  type OtherNodes,
} from '../../../src/broker/recovery/metadata-recovery.ts'
import {
  type QuorumOrder,
  readOrder,
  writeOrder,
} from '../../../src/broker/recovery/quorum-order.ts'
import { formatWitness, readWitness, type Witness } from '../../../src/broker/recovery/witness.ts'
import { witnessFile } from '../../../src/log/directories/names.ts'
import type { PartitionLog } from '../../../src/log/partition-log.ts'
import { append, listeningLogger, topicId, world } from '../../log/support.ts'
import { voters as threeVoters } from '../../raft/nodes.ts'
import type { SimDisk } from '../../sim/disk.ts'

export type Damage = (disk: SimDisk) => void
export const folder = '/data/__cluster_metadata-0'
export const voters = threeVoters.map((voter) => ({ ...voter, directoryId: topicId }))
const voterSet = { offset: 0n, kraftVersion: 1, voters }
export const witness: Witness = {
  flushedTo: '6',
  lastEpoch: 5,
  epoch: 5,
  leaderId: 2,
  otherVoters: 2,
  isRejoining: false,
}

/** The first batch has the voters, at offsets 0 and 1. Then each offset is a batch. */
export function fillLog(log: PartitionLog): void {
  const now = 1_800_000_000_000
  const options = { leaderEpoch: 3, origin: 'raft', now } as const
  log.appendAsLeader(controlBatch(voterSetRecords(voterSet), now), options)
  for (const [index, leaderEpoch] of [3, 3, 5, 5].entries()) {
    if (index % 2 === 0) log.roll()
    append(log, `k=${index}`, { leaderEpoch })
  }
}

/** A flushed log with the offsets 0 to 5 in segments of two. Epoch 5 follows 3 at offset 4. */
export async function createFiles(
  fields: Partial<Witness> | null = {},
  ...damages: Damage[]
): Promise<SimDisk> {
  const { disk, logs } = await world()
  fillLog(logs.metadataLog())
  await logs.metadataLog().flush()
  const copy = disk.afterKill()
  if (fields !== null)
    copy.writeFile(`/data/${witnessFile}`, formatWitness({ ...witness, ...fields }))
  for (const damage of damages) damage(copy)
  return copy
}

const findSegment = (offset: number) =>
  `${folder}/${String(offset - (offset % 2)).padStart(20, '0')}.log`

/** `edit` gets the segment and the position of the batch. The offset is 2 or more. */
const editBatch =
  (offset: number, edit: (bytes: Buffer, at: number) => Buffer | number): Damage =>
  (disk) => {
    const bytes = Buffer.from(disk.readFile(findSegment(offset)))
    const result = edit(bytes, ((offset % 2) * bytes.length) / 2)
    disk.writeFile(findSegment(offset), typeof result === 'number' ? bytes : result)
  }

export const corrupt = (offset: number) =>
  editBatch(offset, (bytes, at) => bytes.writeUInt8(255, at + 30))
export const tear = (offset: number) => editBatch(offset, (bytes, at) => bytes.subarray(0, at + 20))
export const setLength = (offset: number, length: number) =>
  editBatch(offset, (bytes, at) => bytes.writeInt32BE(length, at + 8))
export const cutAt = (offset: number) => editBatch(offset, (bytes, at) => bytes.subarray(0, at))
export const setEpoch = (offset: number, epoch: number) =>
  editBatch(offset, (bytes, at) => bytes.writeInt32BE(epoch, at + 12))
export const removeSegment =
  (offset: number): Damage =>
  (disk) =>
    disk.remove(findSegment(offset))
export const removeLog: Damage = (disk) => disk.removeTree(folder)

export const addSnapshot =
  (endOffset: bigint, epoch: number, bytesMax = Infinity): Damage =>
  (disk) => {
    const bytes = snapshotBytes([], { lastContained: 0n, now: 0, epoch, voterSet })
    disk.writeFile(`${folder}/${snapshotName({ endOffset, epoch })}`, bytes.subarray(0, bytesMax))
  }

export const addOrder =
  (order: QuorumOrder): Damage =>
  (disk) =>
    writeOrder(disk, '/order', order)

/** By default, the node has two others outside a local cluster, and they have a leader. */
export async function startNode(disk: SimDisk, others: Partial<OtherNodes> | null = {}) {
  const { clock, logs } = await world(disk)
  const incidents = new IncidentLog({ disk, clock, logger: listeningLogger(), path: '/incidents' })
  const usual = { count: 2, isLocal: false, awaitLeader: async () => true }
  const recovery = new MetadataRecovery({
    disk,
    logs,
    incidents,
    orderPath: '/order',
    others: others === null ? undefined : { ...usual, ...others },
  })
  return {
    disk,
    clock,
    logs,
    recovery,
    open: () => recovery.withLog((log) => log),
    listIncidents: () => incidents.all().map(({ kind, text }) => `${kind}: ${text}`),
    listStrays: () => disk.names('/data').filter((name) => name.endsWith('-stray')),
    readWitness: () => readWitness(disk, '/data'),
    readOrder: () => readOrder(disk, '/order'),
  }
}
