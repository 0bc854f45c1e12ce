import { expect, test } from 'vitest'
import { applyRecord } from '../../src/metadata/apply.ts'
import { features as ours } from '../../src/metadata/features.ts'
import { findQuotas } from '../../src/metadata/find-quotas.ts'
import { emptyImage } from '../../src/metadata/image.ts'
import { allocateProducerIds } from '../../src/protocol/apis/allocate-producer-ids.ts'
import { alterClientQuotas } from '../../src/protocol/apis/alter-client-quotas.ts'
import { updateFeatures } from '../../src/protocol/apis/update-features.ts'
import { code, errorName, KafkaError } from '../../src/protocol/errors.ts'
import { referenceJson } from '../support/vectors.ts'
import { Cluster } from './cluster.ts'

interface Facts {
  features: {
    feature: string
    minimum: number
    latestProduction: number
    defaultAtLatestProduction: number
  }[]
}

test('the features and their levels are those of Kafka 4.4', () => {
  const facts = referenceJson<Facts>('protocol/features.json').features
  const levels = facts.map(({ feature, minimum, latestProduction }) => [
    feature,
    minimum,
    latestProduction,
  ])
  const known = ours.filter(({ name }) => name !== 'metadata.version')
  expect(known.map(({ name, lowest, highest }) => [name, lowest, highest]).sort()).toEqual(
    levels.sort(),
  )
})

function update(cluster: Cluster, feature: string, level: number, upgradeType = 1) {
  const { errorCode, errorMessage } = cluster.ask(updateFeatures, {
    timeoutMs: 0,
    featureUpdates: [{ feature, maxVersionLevel: level, allowDowngrade: false, upgradeType }],
    validateOnly: false,
  })
  return [errorName(errorCode), errorMessage]
}

const prefix = 'The update failed for all features since the following feature had an error: '

test.each([
  {
    feature: 'metadata.version',
    level: 999,
    message:
      'Invalid update version 999 for feature metadata.version. Local controller 1 only supports versions 7-33',
  },
  {
    feature: 'nonsense',
    level: 1,
    message:
      'Invalid update version 1 for feature nonsense. Local controller 1 does not support this feature.',
  },
  {
    feature: 'nonsense',
    level: 0,
    type: 2,
    message: 'Invalid update version 0 for feature nonsense. Feature nonsense not found.',
  },
  {
    feature: 'transaction.version',
    level: 1,
    message:
      "Invalid update version 1 for feature transaction.version. Can't downgrade the version of this feature without setting the upgrade type to either safe or unsafe downgrade.",
  },
  {
    feature: 'metadata.version',
    level: 29,
    type: 2,
    message:
      'Unsupported metadata.version downgrade from 30 to 29. Refusing to perform the requested downgrade because it might delete metadata information.',
  },
])('the controller refuses a level: $message', ({ feature, level, type, message }) => {
  const cluster = new Cluster().brokers(1)
  expect(update(cluster, feature, level, type)).toEqual([
    'INVALID_UPDATE_VERSION',
    prefix + message,
  ])
})

test('a feature can be disabled and enabled again', () => {
  const cluster = new Cluster().brokers(1)
  expect(update(cluster, 'transaction.version', 0, 2)).toEqual(['NONE', null])
  expect(cluster.image.features.has('transaction.version')).toBe(false)
  expect(update(cluster, 'transaction.version', 2)).toEqual(['NONE', null])
  expect(cluster.image.features.get('transaction.version')).toBe(2)
})

function quota(cluster: Cluster, entity: object[], key: string, value: number, remove = false) {
  const entries = [{ entity: entity as never, ops: [{ key, value, remove }] }]
  const { entries: answers } = cluster.ask(alterClientQuotas, { entries, validateOnly: false })
  return [errorName(answers[0]!.errorCode), answers[0]!.errorMessage]
}

const alice = { entityType: 'user', entityName: 'alice' }
const app = { entityType: 'client-id', entityName: 'app' }
const anyUser = { entityType: 'user', entityName: null }

test('quotas can be set, found by filters, and deleted', () => {
  const cluster = new Cluster()
  expect(quota(cluster, [alice], 'producer_byte_rate', 1024)).toEqual(['NONE', null])
  expect(quota(cluster, [app, alice], 'producer_byte_rate', 10)).toEqual(['NONE', null])
  expect(quota(cluster, [anyUser], 'consumer_byte_rate', 5)).toEqual(['NONE', null])
  const exact = { entityType: 'user', matchType: 0, match: 'alice' }
  expect(findQuotas(cluster.image, [exact], true)).toEqual([
    { entity: [alice], values: [{ key: 'producer_byte_rate', value: 1024 }] },
  ])
  expect(findQuotas(cluster.image, [exact], false)).toHaveLength(2)
  const byDefault = { entityType: 'user', matchType: 1, match: null }
  expect(findQuotas(cluster.image, [byDefault], true)).toHaveLength(1)
  expect(findQuotas(cluster.image, [{ ...byDefault, matchType: 2 }], true)).toHaveLength(2)
  expect(quota(cluster, [alice], 'producer_byte_rate', 0, true)).toEqual(['NONE', null])
  expect(findQuotas(cluster.image, [exact], true)).toEqual([])
})

test('quotas and their entities have the order of Apache Kafka', () => {
  const cluster = new Cluster()
  const keys = ['producer_byte_rate', 'consumer_byte_rate', 'request_percentage']
  const ops = keys.map((key) => ({ key, value: 1, remove: false }))
  const request = { entries: [{ entity: [alice, app], ops }], validateOnly: false }
  expect(cluster.ask(alterClientQuotas, request).entries[0]!.entity).toEqual([app, alice])
  const [found] = findQuotas(cluster.image, [], false)
  expect(found!.entity).toEqual([app, alice])
  expect(found!.values.map(({ key }) => key)).toEqual([
    'consumer_byte_rate',
    'request_percentage',
    'producer_byte_rate',
  ])
})

test.each([
  { entity: [alice], key: 'nonsense', value: 1, message: 'Invalid configuration key nonsense' },
  {
    entity: [alice],
    key: 'producer_byte_rate',
    value: 0,
    message: 'Quota producer_byte_rate must be greater than 0',
  },
  { entity: [], key: 'producer_byte_rate', value: 1, message: 'Invalid empty client quota entity' },
  {
    entity: [{ entityType: 'planet', entityName: 'x' }],
    key: 'producer_byte_rate',
    value: 1,
    message: 'Unhandled client quota entity type: planet',
  },
])('the controller refuses a quota: $message', ({ entity, key, value, message }) => {
  expect(quota(new Cluster(), entity, key, value)).toEqual(['INVALID_REQUEST', message])
})

test.each([
  ['producer_byte_rate', 2 ** 63, 'the largest long as a double'],
  ['producer_byte_rate', 1.0000001, 'it is almost a whole number'],
  ['request_percentage', 1e300, 'a double has no limit'],
])('the controller accepts a quota %s of %d: %s', (key, value) => {
  const cluster = new Cluster()
  expect(quota(cluster, [alice], key, value)).toEqual(['NONE', null])
  expect(findQuotas(cluster.image, [], false)[0]!.values).toEqual([{ key, value }])
})

test.each([
  ['producer_byte_rate', Number.NaN],
  ['producer_byte_rate', Number.POSITIVE_INFINITY],
  ['request_percentage', Number.NaN],
  ['request_percentage', Number.POSITIVE_INFINITY],
])('the controller refuses a quota %s of %d', (key, value) => {
  const refusal = ['INVALID_REQUEST', `Quota ${key} must be a finite number`]
  expect(quota(new Cluster(), [alice], key, value)).toEqual(refusal)
})

test('a request with the same entity twice applies the first change and returns an error for the second', () => {
  const cluster = new Cluster()
  const change = (key: string, value: number) => ({
    entity: [alice, app],
    ops: [{ key, value, remove: false }],
  })
  const entries = [change('producer_byte_rate', 1), change('consumer_byte_rate', 2)]
  const answer = cluster.ask(alterClientQuotas, { entries, validateOnly: false })
  expect(answer.entries).toEqual([
    {
      entity: [app, alice],
      errorCode: code('INVALID_REQUEST'),
      errorMessage:
        'Ignoring duplicate entity ClientQuotaEntity(entries={client-id=app, user=alice})',
    },
  ])
  const [found] = findQuotas(cluster.image, [], false)
  expect(found!.values).toEqual([{ key: 'producer_byte_rate', value: 1 }])
})

test('a quota with an unknown name can be deleted, which changes nothing', () => {
  expect(quota(new Cluster(), [alice], 'nonsense', 0, true)).toEqual(['NONE', null])
})

test('only the registered incarnation of a broker gets blocks of producer ids', () => {
  const cluster = new Cluster().brokers(1)
  const { epoch } = cluster.image.brokers.get(1)!
  const ask = (brokerEpoch: bigint) =>
    cluster.ask(allocateProducerIds, { brokerId: 1, brokerEpoch })
  expect(ask(epoch)).toMatchObject({ errorCode: 0, producerIdStart: 0n, producerIdLen: 1000 })
  expect(ask(epoch)).toMatchObject({ producerIdStart: 1000n })
  expect(errorName(ask(epoch + 1n).errorCode)).toBe('STALE_BROKER_EPOCH')
})

test.each([
  { name: 'metadata.version', featureLevel: 34, knows: 'supports up to 33' },
  { name: 'share.version', featureLevel: 3, knows: 'supports up to 2' },
  { name: 'moon.version', featureLevel: 1, knows: "doesn't support it" },
])('metadata of a newer Kafka is refused: $name $featureLevel', ({ knows, ...value }) => {
  const image = emptyImage()
  const apply = () => applyRecord(image, { kind: 'featureLevel', version: 0, value })
  expect(apply).toThrow(KafkaError)
  expect(apply).toThrow(
    `${value.name} at level ${value.featureLevel}, but Jackdaw ${knows}: upgrade`,
  )
  expect(image.features.size).toBe(0)
})
