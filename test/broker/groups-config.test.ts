/** How the group coordinator reads the broker's settings. */
import { expect, test } from 'vitest'
import { checkProperties } from '../../src/broker/configs/check-properties.ts'
import { withDefaults } from '../../src/broker/configs/jackdaw-configs.ts'
import { Settings } from '../../src/broker/configs/settings.ts'
import { coordinatorConfig } from '../../src/broker/groups/config.ts'
import { shareGroupConfig } from '../../src/broker/groups/share-config.ts'
import { emptyImage } from '../../src/metadata/image.ts'
import { resourceTypes } from '../../src/protocol/configs/resource-types.ts'

const uniform = 'org.apache.kafka.coordinator.group.assignor.UniformAssignor'
const propertiesOf = (assignors: string) =>
  withDefaults(new Map([['group.consumer.assignors', assignors]]))

test('a broker accepts assignors by name and by class', () => {
  const fixed = propertiesOf(`range,${uniform}`)
  expect(checkProperties(fixed)).toEqual([])
  const settings = new Settings({ brokerId: 1, fixed, image: emptyImage })
  expect(coordinatorConfig(settings).groupConsumerAssignors).toEqual(['range', 'uniform'])
})

test('a broker does not start with an unknown assignor', () => {
  expect(() => checkProperties(propertiesOf('com.example.Own,uniform'))).toThrow(
    'group.consumer.assignors: there is no com.example.Own here, only uniform and range',
  )
})

test('a share group has its configurations, cut to the limits of the broker', () => {
  const image = emptyImage()
  const own = {
    'share.session.timeout.ms': '50000',
    'share.delivery.count.limit': '20',
    'share.isolation.level': 'read_committed',
  }
  image.configs.set(resourceTypes.group, new Map([['g', new Map(Object.entries(own))]]))
  const settings = new Settings({ brokerId: 1, fixed: withDefaults(new Map()), image: () => image })
  expect(shareGroupConfig(settings, 'g')).toEqual({
    sessionTimeoutMs: 50_000,
    heartbeatIntervalMs: 5000,
    assignmentIntervalMs: 1000,
    recordLockDurationMs: 30_000,
    deliveryCountLimit: 10,
    partitionMaxRecordLocks: 2000,
    autoOffsetReset: 'latest',
    deadLetterTopic: '',
    isReadCommitted: true,
    mayRenewLocks: true,
  })
  expect(shareGroupConfig(settings, 'other')).toMatchObject({ sessionTimeoutMs: 45_000 })
})
