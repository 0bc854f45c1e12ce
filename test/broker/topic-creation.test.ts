import { expect, test } from 'vitest'
import { Settings } from '../../src/broker/configs/settings.ts'
import { TopicCreation } from '../../src/broker/metadata/topic-creation.ts'
import type { MetadataQuorum } from '../../src/broker/quorum/metadata-quorum.ts'
import { systemClock } from '../../src/host/clock.ts'
import { emptyImage } from '../../src/metadata/image.ts'
import type { Requester } from '../../src/protocol/principal.ts'

test.each([
  [{}, { numPartitions: -1, replicationFactor: -1 }],
  [{ 'num.partitions': '1' }, { numPartitions: 1, replicationFactor: -1 }],
  [{ 'default.replication.factor': '2' }, { numPartitions: -1, replicationFactor: 2 }],
])('a broker with %j leaves the other counts to the controller', async (file, counts) => {
  const requests: unknown[] = []
  const quorum = {
    async forwardFrom(_client: unknown, _api: unknown, request: unknown) {
      requests.push(request)
      return { topics: [] }
    },
    async until() {},
  } as unknown as MetadataQuorum
  const image = emptyImage
  const settings = new Settings({ brokerId: 1, fixed: new Map(Object.entries(file)), image })
  const creation = new TopicCreation({ clock: systemClock, settings, image, quorum: () => quorum })
  await creation.autoCreate(['orders'], {} as Requester)
  expect(requests).toMatchObject([{ topics: [{ name: 'orders', ...counts }] }])
})
