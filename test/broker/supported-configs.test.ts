/** The broker obeys each of Kafka's configurations, refuses it, or logs a warning. */
import { describe, expect, test } from 'vitest'
import { authorizerSettings } from '../../src/broker/configs/authorizer-configs.ts'
import { checkProperties } from '../../src/broker/configs/check-properties.ts'
import { ConfigWarnings } from '../../src/broker/configs/config-warnings.ts'
import { supportOf } from '../../src/broker/configs/supported-configs.ts'
import { emptyDelta, touchConfig } from '../../src/metadata/delta.ts'
import { emptyImage, type MetadataImage } from '../../src/metadata/image.ts'
import { brokerConfigs, throttleConfigs } from '../../src/protocol/configs/broker.ts'
import { groupConfigs } from '../../src/protocol/configs/group.ts'
import { resourceTypes } from '../../src/protocol/configs/resource-types.ts'
import { topicConfigs } from '../../src/protocol/configs/topic.ts'
import { formatConfig } from '../../src/protocol/configs.ts'

const tables = {
  broker: { ...brokerConfigs, ...throttleConfigs },
  topic: topicConfigs,
  group: groupConfigs,
} as const

test.each(['broker', 'topic', 'group'] as const)(
  'the tables have every %s configuration',
  (kind) => {
    const without = Object.keys(tables[kind]).filter((name) => supportOf(kind, name) === null)
    expect(without).toEqual([])
  },
)

const checked = (given: Record<string, string>) =>
  checkProperties(new Map(Object.entries({ 'node.id': '1', ...given })))

describe('a broker does not start with', () => {
  test.each([
    ['listener.name.plaintext.authorizer.class.name', 'a.B', 'it has one value for all listeners'],
    ['listener.name.plaintext.super.users', 'User:a', 'it has one value for all listeners'],
    ['listener.name.a.delegation.token.secret.key', 'x', 'it has one value for all listeners'],
    ['create.topic.policy.class.name', 'org.example.Policy', 'topic and config policy classes'],
    ['alter.config.policy.class.name', 'org.example.Policy', 'topic and config policy classes'],
    ['client.quota.callback.class', 'org.example.Quotas', 'client quota callback classes'],
    ['principal.builder.class', 'org.example.Builder', 'Java classes cannot be loaded'],
    ['listener.name.x.ssl.engine.factory.class', 'org.example.Tls', 'Java classes cannot'],
    ['sasl.kerberos.service.name', 'kafka', 'Kerberos is not supported'],
    ['sasl.server.callback.handler.class', 'org.example.Logins', 'a broker only reads listener.n'],
    ['sasl.oauthbearer.assertion.file', '/a', 'the broker only obtains its own tokens from a file'],
    ['remote.log.storage.system.enable', 'true', 'tiered storage is not supported'],
  ])('%s=%s', (name, value, why) => {
    expect(() => checked({ [name]: value })).toThrow(`unsupported config ${name}: ${why}`)
  })

  test('several such configurations, and names them without their values', () => {
    const secrets = {
      'sasl.oauthbearer.assertion.private.key.file': 'geheim',
      'sasl.oauthbearer.assertion.private.key.passphrase': 'geheim',
    }
    const expected =
      'unsupported config sasl.oauthbearer.assertion.private.key.file, sasl.oauthbearer.assertion.private.key.passphrase: '
    expect(() => checked(secrets)).toThrow(expected)
    expect(() => checked(secrets)).not.toThrow('geheim')
  })
})

const authorizer = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
}

test.each([
  [{ 'authorizer.class.name': 'org.example.Authorizer' }, 'org.example.Authorizer is unknown'],
  [{ ...authorizer, 'super.users': 'User:a;b' }, 'principalType:principalName but got b'],
])('a broker does not start with the authorizer of %j', (given, message) => {
  expect(() => checked(given)).toThrow(message)
})

test('as in Kafka, super users without an authorizer restrict nobody: a broker warns', () => {
  const given = { 'super.users': 'User:admin', 'allow.everyone.if.no.acl.found': 'false' }
  expect(checked(given)).toEqual([
    'ignored configs: super.users, allow.everyone.if.no.acl.found (every client has full access; see authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer)',
  ])
})

test('a broker has the settings of the StandardAuthorizer', () => {
  const given = { ...authorizer, 'super.users': 'User:CN=a,O=b ; User:c;' }
  expect(checked(given)).toEqual([])
  const settings = (more: object) =>
    authorizerSettings(new Map(Object.entries({ ...given, ...more })))
  expect(settings({})).toEqual({
    superUsers: new Set(['User:CN=a,O=b', 'User:c']),
    allowsWithoutAcl: false,
  })
  const name = 'allow.everyone.if.no.acl.found'
  expect(settings({ [name]: 'TRUE' })?.allowsWithoutAcl).toBe(true)
  expect(settings({ [name]: 'yes' })?.allowsWithoutAcl).toBe(false)
})

test.each([
  { overrides: '127.0.0.1', wrong: '127.0.0.1' },
  { overrides: 'localhost:5, ::1:x', wrong: '::1:x' },
])('a broker does not start with max.connections.per.ip.overrides=$overrides', (row) => {
  const given = { 'max.connections.per.ip.overrides': row.overrides }
  const message = `max.connections.per.ip.overrides: ${row.wrong} is not ADDRESS:COUNT`
  expect(() => checked(given)).toThrow(message)
})

test('a broker accepts a file with all defaults without a warning', () => {
  const defaults = Object.values(brokerConfigs).flatMap((config) => {
    const text = config.default === undefined ? null : formatConfig(config, config.default)
    return text === null || text === '[hidden]' ? [] : [[config.name, text] as const]
  })
  expect(defaults.length).toBeGreaterThan(250)
  expect(checked(Object.fromEntries(defaults))).toEqual([])
})

test('a broker accepts empty values and defaults of refused configurations', () => {
  const given = {
    'authorizer.class.name': '',
    'ssl.endpoint.identification.algorithm': '',
    'allow.everyone.if.no.acl.found': 'true',
    'listener.name.internal.ssl.client.auth': 'none',
  }
  expect(checked(given)).toEqual([])
})

describe('settings of TLS or SASL', () => {
  const keyStore = { 'listener.name.secure.ssl.keystore.location': '/k' }

  test('stop the start if their listener has no security protocol', () => {
    expect(() => checked({ ...keyStore, listeners: 'SECURE://:9094' })).toThrow(
      'listener.security.protocol.map: there is no entry for the listener SECURE',
    )
  })

  test('are reported if every listener is PLAINTEXT', () => {
    expect(checked({ ...keyStore, 'ssl.client.auth': 'required' })).toEqual([
      'ignored configs: listener.name.secure.ssl.keystore.location, ssl.client.auth (every listener is PLAINTEXT; see listener.security.protocol.map)',
    ])
  })

  const listeners = { listeners: 'PLAINTEXT://:9092,SSL://:9094' }

  test('are fine for a listener with TLS', () => {
    expect(checked({ ...listeners, 'ssl.client.auth': 'required' })).toEqual([])
    expect(checked({ ...listeners, 'listener.name.ssl.ssl.client.auth': 'required' })).toEqual([])
  })

  test.each([
    ['ssl.client.auht', 'unknown configuration: ssl.client.auht; did you mean ssl.client.auth?'],
    [
      'listener.name.ssl.ssl.client.auht',
      'listener.name.ssl.ssl.client.auht; did you mean listener.name.ssl.ssl.client.auth?',
    ],
    [
      'listener.name.ssl.plain.sasl.jass.config',
      'did you mean listener.name.ssl.plain.sasl.jaas.config?',
    ],
    [
      'listener.name.SSL.ssl.client.auth',
      'listener.name.SSL.ssl.client.auth matches no listener; it must start with listener.name.plaintext. or listener.name.ssl.',
    ],
    ['listener.name.tls.ssl.client.auth', 'matches no listener'],
  ])('stop the start if they are misspelt as %s', (name, says) => {
    expect(() => checked({ ...listeners, [name]: 'required' })).toThrow(says)
    expect(() => checked({ ...listeners, [name]: 'required' })).not.toThrow('required')
  })

  test.each([
    ['authorizer.class', ''],
    ['authoriser.class.name', 'authorizer.class.name'],
    ['super.user', 'super.users'],
    ['allow.everyone.if.no.acls.found', 'allow.everyone.if.no.acl.found'],
    ['delegation.token.master.key', 'delegation.token.secret.key'],
    ['connection.max.reauth.ms', 'connections.max.reauth.ms'],
    ['listener.security.protocol.maps', 'listener.security.protocol.map'],
    ['listener.name.ssl.SSL.client.auth', 'listener.name.ssl.ssl.client.auth'],
    ['listener.name.ssl.authorizer.clas.name', 'authorizer.class.name'],
    ['AUTHORIZER_CLASS_NAME', 'authorizer.class.name'],
    ['client.auth', 'ssl.client.auth'],
    ['listeners.name.ssl.ssl.client.auth', 'listener.name.LISTENER.ssl.client.auth'],
    ['listener.ssl.authorizer.class.name', 'authorizer.class.name'],
  ])('stop the start as %s, which would leave the broker open', (name, meant) => {
    const hint = meant === '' ? '' : `; did you mean ${meant}?`
    expect(() => checked({ ...listeners, [name]: 'x' })).toThrow(
      `unknown configuration: ${name}${hint}`,
    )
  })

  test('may be those of a client', () => {
    expect(checked({ 'sasl.mechanism': 'PLAIN' })).toEqual([
      'unknown configuration: sasl.mechanism',
    ])
  })
})

test('a broker warns about configurations without effect, with the reason', () => {
  const given = {
    'num.io.threads': '16',
    'num.network.threads': '6',
    'log.preallocate': 'true',
    'listener.name.internal.fetch.max.bytes': '5000',
    'sasl.jaas.config': 'a b;',
    'no.such.config': '1',
    'num.partitions': '3',
  }
  expect(checked(given)).toEqual([
    'unknown configuration: no.such.config',
    'ignored configs: num.io.threads, num.network.threads (the broker has no thread pools)',
    'ignored configs: log.preallocate (files are not preallocated)',
    'ignored configs: listener.name.internal.fetch.max.bytes (it has one value for all listeners)',
    'ignored configs: sasl.jaas.config (a broker only reads listener.name.LISTENER.MECHANISM.sasl.jaas.config)',
  ])
})

test.each([
  [{ 'log.roll.ms': '0' }, 'log.roll.ms must be greater than or equal to 1'],
  [{ 'log.retention.ms': '0' }, 'log.retention.ms must be unlimited (-1) or, greater than or'],
  [{ 'broker.id': '2' }, 'You must set `node.id` to the same value as `broker.id`.'],
  [{ 'group.coordinator.rebalance.protocols': 'consumer' }, "Disabling the 'classic' protocol"],
  [{ 'replica.lag.time.max.ms': '400' }, 'replica.fetch.wait.max.ms should always be less than'],
  [
    { 'group.consumer.session.timeout.ms': '1000' },
    'group.consumer.session.timeout.ms must be greater than or equal to group.consumer.min.session.timeout.ms',
  ],
])('a broker warns about contradicting values %j with Kafka’s message', (given, expected) => {
  const [warning] = checked(given)
  expect(warning).toContain(`Apache Kafka would not start with this: ${expected}`)
})

describe('a running broker', () => {
  function broker(brokerId: number) {
    const lines: string[] = []
    const say = (_: object, message: string) => void lines.push(message)
    const logger = { debug: say, info: say, warn: say, error: say }
    const warnings = new ConfigWarnings({ logger, brokerId })
    const image = emptyImage()
    const set = (kind: keyof typeof resourceTypes, name: string, given: Record<string, string>) => {
      put(image, kind, name, given)
      const delta = emptyDelta()
      touchConfig(delta, resourceTypes[kind], name)
      warnings.check(image, delta)
      return lines.splice(0)
    }
    return { warnings, image, lines, set }
  }
  function put(
    { configs }: MetadataImage,
    kind: keyof typeof resourceTypes,
    name: string,
    given: Record<string, string>,
  ) {
    const type = resourceTypes[kind]
    if (!configs.has(type)) configs.set(type, new Map())
    configs.get(type)!.set(name, new Map(Object.entries(given)))
  }

  test.each([
    ['topic', 'orders', { preallocate: 'true' }, 'preallocate (files are not preallocated)'],
    ['broker', '', { 'num.io.threads': '9' }, 'num.io.threads (the broker has no thread pools)'],
    [
      'broker',
      '1',
      { 'listener.name.a.fetch.max.bytes': '5' },
      'it has one value for all listeners',
    ],
    ['clientMetrics', 'm', { metrics: 'x' }, 'clients are not asked for metrics'],
  ] as const)('warns about %s %s with %j', (kind, name, given, expected) => {
    const { set } = broker(1)
    const lines = set(kind, name, given)
    expect(lines).toEqual([expect.stringContaining(expected)])
    expect(lines[0]).toContain(name === '' ? 'broker default' : name)
  })

  test('does not warn about other brokers, obeyed configurations and defaults', () => {
    const { set } = broker(1)
    expect(set('broker', '2', { 'num.io.threads': '9' })).toEqual([])
    expect(set('topic', 'orders', { 'retention.ms': '9' })).toEqual([])
    expect(set('topic', 'orders', { preallocate: 'false' })).toEqual([])
  })

  test('warns once, and again when the configuration is set again', () => {
    const { set } = broker(1)
    expect(set('topic', 'orders', { preallocate: 'true' })).toHaveLength(1)
    expect(set('topic', 'orders', { preallocate: 'true', 'flush.ms': '5' })).toEqual([])
    expect(set('topic', 'orders', {})).toEqual([])
    expect(set('topic', 'orders', { preallocate: 'true' })).toHaveLength(1)
  })
})
