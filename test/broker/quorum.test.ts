import { afterEach, expect, test } from 'vitest'
import { uuidFrom } from '../../src/base/uuid.ts'
import { staticVoters } from '../../src/broker/quorum/bootstrap-quorum.ts'
import { metadataBatch, readBatches } from '../../src/broker/quorum/metadata-batches.ts'
import { MetadataQuorum } from '../../src/broker/quorum/metadata-quorum.ts'
import { RaftWriter } from '../../src/broker/quorum/raft-writer.ts'
import { recover } from '../../src/broker/quorum/recovery.ts'
import { snapshotBytes, snapshotName, snapshotsIn } from '../../src/broker/quorum/snapshots.ts'
import { producerIdBlock } from '../../src/broker/transactions/producer-ids.ts'
import { systemRandom } from '../../src/host/random.ts'
import { configsOf } from '../../src/metadata/image.ts'
import { record } from '../../src/metadata/records.ts'
import { createTopics } from '../../src/protocol/apis/create-topics.ts'
import { deleteTopics } from '../../src/protocol/apis/delete-topics.ts'
import { BrokerConfigs } from '../../src/protocol/configs/effective.ts'
import type { RaftNode } from '../../src/raft/node.ts'
import { MemoryFiles, MemoryLog } from '../support/memory-quorum.ts'
import { frozenClock } from '../support/pauses.ts'
import { silentLogger } from '../support/silent-logger.ts'

const clusterId = 'q1Sh-9_ISia_zwGINzRvyQ'
const open: MetadataQuorum[] = []

afterEach(() => {
  for (const each of open.splice(0)) each.stop()
})

class Node {
  readonly log = new MemoryLog()
  readonly files = new MemoryFiles()
  readonly rootFiles = new MemoryFiles()
  readonly directoryId = uuidFrom(systemRandom)
  fixed = new Map<string, string>()

  async start(): Promise<MetadataQuorum> {
    const quorum = await MetadataQuorum.open({
      clock: frozenClock,
      random: systemRandom,
      logger: silentLogger,
      log: this.log,
      files: this.files,
      rootFiles: this.rootFiles,
      nodeId: 1,
      clusterId,
      settings: () => new BrokerConfigs({ fixed: this.fixed }),
      voterIds: [],
      registration: {
        endpoints: [{ name: 'PLAINTEXT', host: '127.0.0.1', port: 9092, securityProtocol: 0 }],
        rack: null,
        incarnationId: uuidFrom(systemRandom),
        controllerEndpoints: [],
        logDirs: [this.directoryId],
        offlineLogDirs: () => [],
      },
      onFailure: (cause) => {
        throw cause
      },
    })
    open.push(quorum)
    await quorum.join()
    return quorum
  }
}

function topic(name: string, numPartitions = 1, configs: { name: string; value: string }[] = []) {
  return { name, numPartitions, replicationFactor: 1, assignments: [], configs }
}

const create = (quorum: MetadataQuorum, ...topics: ReturnType<typeof topic>[]) =>
  quorum.forward(createTopics, { topics, timeoutMs: 1000, validateOnly: false })

test('a new quorum of one node writes the same records as Kafka 4.3', async () => {
  const node = new Node()
  const quorum = await node.start()
  await create(quorum, topic('orders', 2, [{ name: 'retention.ms', value: '1000' }]))
  const written = [...readBatches(node.log.bytes())].map(
    ({ baseOffset, epoch, control, records }) => [
      Number(baseOffset),
      epoch,
      ...control.map(({ schema }) => schema.name),
      ...records.map(({ kind, version }) => `${kind} ${version}`),
    ],
  )
  expect(written).toEqual([
    [0, 1, 'LeaderChangeMessage'],
    [
      1,
      1,
      'beginTransaction 0',
      ...Array(6).fill('featureLevel 0'),
      'config 0',
      'endTransaction 0',
    ],
    [10, 1, 'registerController 0'],
    [11, 1, 'registerBroker 4'],
    [12, 1, 'brokerRegistrationChange 0'],
    [13, 1, 'topic 0', 'config 0', 'partition 2', 'partition 2'],
  ])
  expect(Buffer.from(node.files.read('quorum-state')!).toString()).toBe(
    '{"clusterId":"","leaderId":1,"leaderEpoch":1,"votedId":-1,"appliedOffset":0,"currentVoters":[{"voterId":1}],"data_version":0}',
  )
  expect(configsOf(quorum.image, 'broker', '').get('min.insync.replicas')).toBe('1')
})

test('a request is answered when its records are flushed and in the image', async () => {
  const node = new Node()
  const quorum = await node.start()
  const deltas: string[][] = []
  quorum.onCommitted((delta) => deltas.push([...delta.topicsCreated]))
  const response = await create(quorum, topic('orders', 3))
  expect(node.log.flushedOffset).toBe(node.log.logEndOffset)
  expect(deltas).toEqual([['orders']])
  const known = quorum.image.topicsByName.get('orders')!
  expect(response.topics[0]).toMatchObject({ errorCode: 0, topicId: known.id, numPartitions: 3 })
  expect(known.partitions.map(({ leader, isr }) => [leader, isr])).toEqual(Array(3).fill([1, [1]]))
})

test('after a crash a node has all acknowledged changes and leads in a new epoch', async () => {
  const node = new Node()
  const first = await node.start()
  await create(first, topic('orders', 2))
  first.stop()
  node.log.crash()
  const second = await node.start()
  expect(second.leaderEpoch).toBe(2)
  const { partitions } = second.image.topicsByName.get('orders')!
  // The broker may have lost records. As in Kafka, it is elected uncleanly, because there is no
  // other.
  expect(partitions[0]).toMatchObject({ leader: 1, isr: [1], leaderRecoveryState: 1 })
  await create(second, topic('more'))
  expect([...second.image.topicsByName.keys()]).toEqual(['orders', 'more'])
})

test('a node deletes the log before a snapshot, and restarts from the snapshot', async () => {
  const node = new Node()
  node.fixed.set('metadata.log.max.record.bytes.between.snapshots', '3000')
  const first = await node.start()
  for (let i = 0; i < 60; i++) await create(first, topic(`t${i}`))
  await first.forward(deleteTopics, {
    topics: [{ name: 't7', topicId: 'AAAAAAAAAAAAAAAAAAAAAA' }],
    topicNames: [],
    timeoutMs: 1000,
  })
  const names = [...first.image.topicsByName.keys()]
  await first.close()
  expect(snapshotsIn(node.files)).toHaveLength(2)
  expect(node.log.logStartOffset).toBe(snapshotsIn(node.files)[0]!.endOffset)
  const second = await node.start()
  expect([...second.image.topicsByName.keys()].sort()).toEqual(names.sort())
  expect(second.image.features.get('metadata.version')).toBe(30)
})

test('a node with a damaged snapshot uses the previous one and the log after it', async () => {
  const node = new Node()
  node.fixed.set('metadata.log.max.record.bytes.between.snapshots', '3000')
  const first = await node.start()
  for (let i = 10; i < 70; i++) await create(first, topic(`topic-${i}`))
  const names = [...first.image.topicsByName.keys()]
  await first.close()
  damageTopic(node.files.read(snapshotName(snapshotsIn(node.files).at(-1)!))!)
  const second = await node.start()
  expect([...second.image.topicsByName.keys()].sort()).toEqual(names.sort())
})

/** Changes a letter in a topic's name. */
function damageTopic(snapshot: Uint8Array): void {
  const at = Buffer.from(snapshot).indexOf('topic-')
  expect(at).toBeGreaterThan(0)
  snapshot.set([0x78], at)
}

const kept = { endOffset: 5n, epoch: 3 }
const leaders = () =>
  snapshotBytes([record('topic', 0, { name: 'topic-1', topicId: uuidFrom(systemRandom) })], {
    lastContained: 0n,
    now: 0,
    epoch: kept.epoch,
  })
const longLog = () => {
  const log = new MemoryLog()
  const noOps = Array.from({ length: 10 }, () => record('noOp', 0, {}))
  log.appendAsLeader(metadataBatch(noOps, 0), { leaderEpoch: 1 })
  return log
}

test('a node that crashed while a snapshot replaced its log drops the log at the start', () => {
  const log = longLog()
  const files = new MemoryFiles()
  files.replace(snapshotName(kept), leaders())
  const { view } = recover(log, files, staticVoters([1, 2, 3]))
  expect(view).toEqual({ startOffset: 5n, endOffset: 5n, epochs: [], snapshot: kept })
  expect(log.logEndOffset).toBe(5n)
})

test('a node keeps its log when the snapshot from the leader is damaged', () => {
  const log = longLog()
  const files = new MemoryFiles()
  const bytes = leaders()
  damageTopic(bytes)
  files.replace(`${snapshotName(kept)}.part`, bytes)
  const never = () => expect.unreachable()
  const node = {} as RaftNode
  const writer = new RaftWriter({
    node,
    log,
    files,
    clock: frozenClock,
    flush: never,
    onSnapshot: never,
  })
  const install = { kind: 'install-snapshot', snapshotId: kept } as const
  expect(() => writer.write(install, never)).toThrow('is corrupt')
  expect(log.logEndOffset).toBe(10n)
  expect(snapshotsIn(files)).toEqual([])
})

test('no producer id is allocated twice, even after a restart', async () => {
  const node = new Node()
  const first = await node.start()
  expect(await producerIdBlock(first, 1)).toEqual({ start: 0n, size: 1000 })
  expect(await producerIdBlock(first, 1)).toEqual({ start: 1000n, size: 1000 })
  first.stop()
  const second = await node.start()
  expect(await producerIdBlock(second, 1)).toEqual({ start: 2000n, size: 1000 })
})
