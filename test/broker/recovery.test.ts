/** Damage that no checksum reveals, and what a broker makes of it at startup. */
import { expect, test } from 'vitest'
import { IncidentLog } from '../../src/broker/recovery/incident-log.ts'
import { inspectReplica, mergeMissing } from '../../src/broker/recovery/inspect-replica.ts'
import { MetadataRecovery } from '../../src/broker/recovery/metadata-recovery.ts'
import { formatChecked } from '../../src/log/directories/checked-json.ts'
import { readMetaProperties } from '../../src/log/directories/directory-files.ts'
import { DamagedMetadata } from '../../src/log/segments/damage.ts'
import type { PartitionImage } from '../../src/metadata/image.ts'
import { append, defaults, listeningLogger, topicId, world } from '../log/support.ts'

test.each(['delete', 'compact'] as const)(
  'a replica with a flipped offset misses records from there to an unknown end (%s)',
  async (policy) => {
    const config = { ...defaults, cleanupPolicies: [policy] }
    const options = { config: () => config }
    const before = await world(undefined, options)
    const log = before.logs.create('t', 0, topicId, config)
    for (const text of ['a=1', 'b=2', 'c=3']) append(log, text)
    const disk = before.disk.afterKill()
    const path = '/data/t-0/00000000000000000000.log'
    const bytes = Buffer.from(disk.readFile(path))
    bytes.writeBigInt64BE(1n + (1n << 20n), bytes.length / 3)
    disk.writeFile(path, bytes)
    const { logs } = await world(disk, options)
    const assignment = { replicas: [1, 2, 3], leaderEpoch: 0 } as unknown as PartitionImage
    const { missing } = inspectReplica(logs, {
      topic: 't',
      partition: 0,
      topicId,
      brokerId: 1,
      assignment,
      config,
    })
    expect(mergeMissing(missing)).toMatchObject({ from: 1n, to: null })
  },
)

test('a directory keeps its ID if a bit flips that the UUID does not use', async () => {
  const { disk } = await world()
  const path = '/data/meta.properties'
  const text = Buffer.from(disk.readFile(path)).toString()
  disk.writeFile(path, Buffer.from(text.replace(/(?<=directory\.id=).*/, 'bZ0lkNDmTUaVFr7hEmE1Ho')))
  expect(readMetaProperties(disk, '/data')!.directoryId).toBe('bZ0lkNDmTUaVFr7hEmE1Hg')
})

test('a metadata log that was cut may only restart at a snapshot that has all it had flushed', async () => {
  const { disk, clock, logs } = await world()
  const log = logs.metadataLog()
  const incidents = new IncidentLog({ disk, clock, logger: listeningLogger(), path: '/incidents' })
  const witness = {
    flushedTo: '10',
    lastEpoch: 1,
    epoch: 1,
    leaderId: 2,
    otherVoters: 2,
    isRejoining: false,
  }
  disk.writeFile('/data/.jackdaw_quorum', formatChecked(witness))
  const watched = new MetadataRecovery({ disk, logs, incidents }).watch(log)
  expect(() => watched.restartAt(9n)).toThrow(DamagedMetadata)
  watched.restartAt(10n)
  expect(log.logEndOffset).toBe(10n)
})
