/** Kafka 4.4 formats a directory with the cluster's first records in the snapshot at offset 0. */
import { expect, test } from 'vitest'
import { staticVoters } from '../../src/broker/quorum/bootstrap-quorum.ts'
import { metadataBatch } from '../../src/broker/quorum/metadata-batches.ts'
import type { MetadataLog } from '../../src/broker/quorum/metadata-log.ts'
import type { QuorumFiles } from '../../src/broker/quorum/quorum-files.ts'
import { recover } from '../../src/broker/quorum/recovery.ts'
import { snapshotBytes, snapshotName } from '../../src/broker/quorum/snapshots.ts'
import { type MetadataRecord, record } from '../../src/metadata/records.ts'

const level = record('featureLevel', 0, { name: 'metadata.version', featureLevel: 30 })

test.each<[string, MetadataRecord[], boolean]>([
  ['is empty, so the controller has yet to write them', [], false],
  ['starts with them', [level], false],
  ['starts with a transaction that has them', [record('beginTransaction', 0, { name: '' })], false],
  ['continues from them, as an earlier Jackdaw wrote it', [record('noOp', 0, {})], true],
])('the first records are loaded only if the log lacks them: it %s', (_, records, areLoaded) => {
  const snapshot = snapshotBytes([level], { lastContained: 0n, now: 0, epoch: 0 })
  const files = { list: () => [snapshotName({ endOffset: 0n, epoch: 0 })], read: () => snapshot }
  const read = () => ({
    bytes: metadataBatch(records, 0, { baseOffset: 0n, partitionLeaderEpoch: 1 }),
  })
  const log = { logStartOffset: 0n, logEndOffset: BigInt(records.length), read }
  const { loader } = recover(
    log as unknown as MetadataLog,
    files as unknown as QuorumFiles,
    staticVoters([1]),
  )
  expect(loader.image.features.has('metadata.version')).toBe(areLoaded)
})
