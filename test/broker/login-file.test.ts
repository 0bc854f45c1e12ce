/** Passwords of a broker in Java's login configuration file. */
import { expect, test } from 'vitest'
import { ListenerConfigs } from '../../src/broker/security/listener-configs.ts'
import { withLoginFile } from '../../src/broker/security/login-file.ts'
import { loginOf } from '../../src/broker/security/mechanisms.ts'
import { BrokerConfigs } from '../../src/protocol/configs/effective.ts'
import { loginFileIn } from '../../src/security/jaas.ts'

test.each([
  ['-Djava.security.auth.login.config=/etc/kafka/jaas.conf', '/etc/kafka/jaas.conf'],
  ['-Xmx1g -Djava.security.auth.login.config=a.conf -Dx=y', 'a.conf'],
  ['-Djava.security.auth.login.config="/with blank/a.conf" -Dx=y', '/with blank/a.conf'],
  ['-Djava.security.auth.login.config==file:/etc/jaas.conf', '/etc/jaas.conf'],
  ['-Djava.security.auth.login.config=a -Djava.security.auth.login.config=b', 'b'],
  ['-Djava.security.krb5.conf=/etc/krb5.conf', null],
  ['', null],
])('KAFKA_OPTS=%s names the file %s', (options, path) => {
  expect(loginFileIn(options)).toBe(path)
})

const packageName = 'org.apache.kafka.common.security'
const text = `// for all listeners
KafkaServer {
  ${packageName}.plain.PlainLoginModule required debug=true
    username="admin" password="a\\"\\\\b"
    user_alice="secret";
  ${packageName}.scram.ScramLoginModule required username="admin" password="other";
};
inside.KafkaServer {
  ${packageName}.plain.PlainLoginModule required username="node" password="n0de";
};
KafkaClient { ${packageName}.plain.PlainLoginModule required username="client" password="c"; };
`
const listeners = {
  listeners: 'OPEN://:9092,OUTSIDE://:9093,INSIDE://:9094',
  'listener.security.protocol.map': 'OPEN:PLAINTEXT,OUTSIDE:SASL_SSL, INSIDE : SASL_PLAINTEXT',
}

function loginsWith(properties: Record<string, string>, file = text) {
  const given = new Map(Object.entries(properties))
  const read = withLoginFile(given, { path: 'jaas.conf', read: () => file })
  const configsOf = (listener: string, mechanism?: string) =>
    new ListenerConfigs(new BrokerConfigs({ fixed: read }), listener, mechanism)
  return {
    of: (listener: string, mechanism: string) =>
      Object.fromEntries(loginOf(mechanism, configsOf(listener, mechanism)).options),
    offered: (listener: string) => configsOf(listener).get('sasl.enabled.mechanisms'),
  }
}

test('a listener without sasl.jaas.config takes its own section of the file, or else KafkaServer', () => {
  const logins = loginsWith(listeners)
  expect(logins.of('OUTSIDE', 'PLAIN')).toEqual({
    ...{ debug: 'true', username: 'admin', password: 'a"\\b', user_alice: 'secret' },
  })
  expect(logins.of('OUTSIDE', 'SCRAM-SHA-512')).toEqual({ username: 'admin', password: 'other' })
  expect(logins.of('INSIDE', 'PLAIN')).toEqual({ username: 'node', password: 'n0de' })
})

test.each([
  'listener.name.outside.plain.sasl.jaas.config',
  'listener.name.outside.sasl.jaas.config',
])('%s counts before the file', (name) => {
  const value = `${packageName}.plain.PlainLoginModule required user_bob="b";`
  const logins = loginsWith({ ...listeners, [name]: value })
  expect(logins.of('OUTSIDE', 'PLAIN')).toEqual({ user_bob: 'b' })
})

test('a listener offers PLAIN and OAUTHBEARER only with their login modules', () => {
  const logins = loginsWith({
    ...listeners,
    'sasl.enabled.mechanisms': 'OAUTHBEARER,PLAIN,SCRAM-SHA-256',
    'listener.name.outside.oauthbearer.sasl.jaas.config': `${packageName}.oauthbearer.OAuthBearerLoginModule required;`,
  })
  expect(logins.offered('OUTSIDE')).toEqual(['OAUTHBEARER', 'PLAIN', 'SCRAM-SHA-256'])
  expect(logins.offered('INSIDE')).toEqual(['PLAIN', 'SCRAM-SHA-256'])
})

test('a broker takes the login for the listener of the controllers, which are other nodes', () => {
  const logins = loginsWith({
    listeners: 'OPEN://:9092',
    'controller.listener.names': 'INSIDE',
    'listener.security.protocol.map': 'OPEN:PLAINTEXT,INSIDE:SASL_SSL',
  })
  expect(logins.of('INSIDE', 'PLAIN')).toEqual({ username: 'node', password: 'n0de' })
})

test.each([
  ['the usual map, which has protocols that no listener uses', {}],
  ['a map without logins', { 'listener.security.protocol.map': 'OPEN:PLAINTEXT,SAFE:SSL' }],
])('a broker whose listeners have no logins does not read the file, with %s', (_, given) => {
  const properties = new Map(Object.entries(given))
  const read = () => {
    throw new Error('read')
  }
  expect(withLoginFile(properties, { path: 'jaas.conf', read })).toBe(properties)
})

test.each([
  ['KafkaServer {', 'line 1: the section is missing its closing };'],
  [
    'KafkaServer {\n a required\n  password=secret',
    'line 3: there is no semicolon after the options',
  ],
  [
    'KafkaServer {\n a password="secret"; };',
    'line 2: the login module is not followed by "required"',
  ],
  ['KafkaServer {\n a required password=1; };', 'line 2: options must have the form NAME="VALUE"'],
  ['KafkaServer { a required; }\nsecret { };', 'line 2: there is no semicolon after the section'],
  ['\n\na required x="secret";', 'line 3: a section must begin with NAME {'],
])('the file %j is refused with the reason and without a word of it: %s', (file, reason) => {
  const refused = () => loginsWith(listeners, file)
  expect(refused).toThrow(/^jaas\.conf must have the form KafkaServer \{/)
  expect(refused).toThrow(`(${reason})`)
  expect(refused).not.toThrow('secret')
})
