import { expect, test } from 'vitest'
import { parseProperties } from '../../src/base/properties.ts'
import { checkProperties } from '../../src/broker/configs/check-properties.ts'
import { completedProperties, type HomeFacts, planNodes } from '../../src/cluster/node-files.ts'

/** Without `brokers`, the home has one broker with these listeners and configs. */
type Home = Omit<HomeFacts, 'brokers'> & Partial<HomeFacts>

const withBrokers = (home: Home): HomeFacts => ({
  brokers: [{ name: 'broker 1', listeners: home.listeners, configs: home.configs }],
  ...home,
})

const plain = { name: 'PLAINTEXT', host: '127.0.0.1', port: 9092 }

const usual: Home = {
  ...{ clusterId: 'id', ids: [1], listeners: [plain], controllers: [], ports: [9092] },
  configs: parseProperties('num.partitions=4\nlog.dirs=/home\nbroker.session.timeout.ms=3000'),
}

const secured: Home = {
  ...usual,
  listeners: [plain, { name: 'SECURE', host: 'localhost', port: 9192 }],
  configs: parseProperties('listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SECURE:SASL_SSL'),
}

const authorizing: Home = {
  ...usual,
  configs: parseProperties('authorizer.class.name=Any\nsuper.users=User:alice'),
}

const fileOf = (text: string, id = 2) => ({
  name: `node${id}`,
  properties: parseProperties(
    `node.id=${id}\nlog.dirs=/data\nlisteners=PLAINTEXT://kafka${id}:9092,CONTROLLER://kafka${id}:9093\n${text}`,
  ),
})

const planOf = (home: Home, ...texts: string[]) =>
  planNodes(
    withBrokers(home),
    texts.map((text, index) => fileOf(text, index + 2)),
    { wantsTls: false },
  )

function completed(home: Home, ...texts: string[]) {
  const plan = planOf(home, ...texts)
  expect(plan.faults).toEqual([])
  const certificate = plan.hasTls ? { certificate: 'c', key: 'k', authority: 'a' } : null
  const homeControllers = [{ name: 'CONTROLLER', host: 'laptop', port: 9292 }]
  return completedProperties(withBrokers(home), plan, plan.nodes[0]!, {
    homeControllers,
    certificate,
  })
}

const onlySecure = 'listeners=SECURE://kafka2:9094,CONTROLLER://kafka2:9093'

test.each<[Home, string, string]>([
  [usual, 'node.id=', 'node.id must be a unique number'],
  [usual, 'node.id=1', 'node.id 1 is already used by the local cluster'],
  [usual, 'log.dirs=', 'log.dirs must specify a data directory'],
  [usual, 'listeners=kafka2:9092', 'is not NAME://host:port'],
  [usual, 'listeners=PLAINTEXT://kafka2:9092', 'listeners must include CONTROLLER://'],
  [
    usual,
    'listeners=PLAINTEXT://:9092,CONTROLLER://kafka2:9093',
    'advertised.listeners must include PLAINTEXT',
  ],
  [
    usual,
    'listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093',
    'port 9092 is already used',
  ],
  [
    usual,
    'listeners=PLAINTEXT://kafka2:9092,CONTROLLER://localhost:9093',
    'cannot reach CONTROLLER',
  ],
  [
    usual,
    'listeners=OUTSIDE://kafka2:9092,CONTROLLER://kafka2:9093',
    'clients on port 9092 will lose the cluster',
  ],
  [usual, 'listener.security.protocol.map=PLAINTEXT:SSL', 'PLAINTEXT must be PLAINTEXT'],
  [usual, 'listener.security.protocol.map=CONTROLLER:SSL', '--secure configures TLS'],
  [usual, 'controller.listener.names=QUORUM', 'must be CONTROLLER'],
  [
    usual,
    'process.roles=broker\nlisteners=PLAINTEXT://kafka2:9092',
    'none of the new nodes is a controller',
  ],
  [secured, '', 'listeners must include SECURE://'],
  [
    secured,
    `${onlySecure},PLAINTEXT://kafka2:9092`,
    'would expose a secured cluster to other machines',
  ],
  [
    secured,
    `${onlySecure},OTHER://kafka2:9092`,
    'would expose a secured cluster to other machines',
  ],
  [
    secured,
    `${onlySecure},PLAINTEXT://:9\nadvertised.listeners=PLAINTEXT://localhost:9`,
    'would expose a secured cluster',
  ],
  [
    secured,
    `${onlySecure}\nlistener.security.protocol.map=SECURE:PLAINTEXT`,
    'SECURE must be SASL_SSL',
  ],
  [authorizing, '', 'would expose a secured cluster to other machines'],
])('a fault of a file is named (case %#)', (home, text, fault) => {
  expect(planOf(home, text).faults.join('\n')).toContain(fault)
})

test('two new nodes need different ids', () => {
  expect(planOf(usual, '', 'node.id=2').faults).toEqual([
    'node3: node.id 2 is already used by node2; choose another one',
  ])
})

test('a node on another machine gets a listener for brokers, and the settings of the home', () => {
  const properties = completed(
    usual,
    'controller.quorum.voters=2@kafka2:9093\noffsets.topic.replication.factor=3',
  )
  expect(Object.fromEntries(properties)).toMatchObject({
    listeners: 'PLAINTEXT://kafka2:9092,CONTROLLER://kafka2:9093,REPLICATION://kafka2:9094',
    'inter.broker.listener.name': 'REPLICATION',
    'controller.quorum.bootstrap.servers': 'kafka2:9093,laptop:9292',
    'num.partitions': '4',
    'log.dirs': '/data',
    'offsets.topic.replication.factor': '1',
  })
  expect(properties.has('controller.quorum.voters')).toBe(false)
  expect(properties.has('broker.session.timeout.ms')).toBe(false)
  expect(checkProperties(properties)).toEqual([])
})

test.each<[string, Home, string, string]>([
  [
    'the same machine',
    usual,
    'listeners=PLAINTEXT://localhost:1,CONTROLLER://localhost:2',
    'PLAINTEXT',
  ],
  [
    'a home that others reach',
    { ...usual, listeners: [{ ...plain, host: 'laptop' }] },
    '',
    'PLAINTEXT',
  ],
  [
    'a listener of the user',
    usual,
    'listeners=PLAINTEXT://a:1,CONTROLLER://a:2,IN://a:3\ninter.broker.listener.name=in',
    'IN',
  ],
  ['a secured home', secured, `${onlySecure}\ninter.broker.listener.name=SECURE`, 'REPLICATION'],
])('the listener between brokers with %s', (_, home, text, name) => {
  expect(planOf(home, text)).toMatchObject({ interBrokerListener: name, faults: [] })
})

test('the nodes of a secured cluster need certificates, and are super users', () => {
  const home = { ...secured, configs: new Map([...secured.configs, ...authorizing.configs]) }
  expect(Object.fromEntries(completed(home, `${onlySecure}\nsuper.users=`))).toMatchObject({
    'listener.security.protocol.map': 'CONTROLLER:SSL,REPLICATION:SSL,SECURE:SASL_SSL',
    'listener.name.controller.ssl.client.auth': 'required',
    'listener.name.replication.ssl.client.auth': 'required',
    'listener.name.controller.ssl.principal.mapping.rules': 'DEFAULT',
    'listener.name.replication.ssl.principal.mapping.rules': 'DEFAULT',
    'authorizer.class.name': 'Any',
    'super.users': 'User:alice;User:CN=jackdaw-node;Owner:ANONYMOUS',
  })
  expect(planOf(home, onlySecure).notes).toEqual([
    'clients on port 9092 cannot switch to node 2, which has no PLAINTEXT',
  ])
})

test('the file of a secured cluster cannot turn off the authorizer or the check of certificates', () => {
  const home = { ...secured, configs: new Map([...secured.configs, ...authorizing.configs]) }
  const text = `${onlySecure}\nauthorizer.class.name=\nlistener.name.controller.ssl.client.auth=none`
  expect(Object.fromEntries(completed(home, text))).toMatchObject({
    'authorizer.class.name': 'Any',
    'listener.name.controller.ssl.client.auth': 'required',
  })
})

const [general, own] = ['ssl.client.auth', 'listener.name.secure.ssl.client.auth']

test.each<[string, string, string, boolean]>([
  ['SSL', `${general}=required`, '', true],
  ['SSL', `${own}=required`, '', true],
  ['SSL', `${own}=required`, `${general}=requested`, true],
  ['SSL', `${general}=required`, `${general}=required\n${own}=none`, true],
  ['SSL', `${own}=required`, `${general}=required`, false],
  ['SSL', `${general}=required`, `${own}=required`, false],
  ['SSL', `${general}=required\n${own}=none`, '', false],
  ['SASL_SSL', `${general}=required`, '', false],
  ['SASL_SSL', `${own}=required`, `${general}=required`, true],
  ['SASL_PLAINTEXT', `${own}=required`, '', false],
])(
  'a node must demand certificates if the home does (case %#)',
  (protocol, atHome, text, fails) => {
    const configs = parseProperties(`listener.security.protocol.map=SECURE:${protocol}\n${atHome}`)
    const fault = `node2: SECURE would accept clients without a certificate; add ${own}=required and a truststore`
    const { faults } = planOf({ ...secured, configs }, `${onlySecure}\n${text}`)
    expect(faults).toEqual(fails ? [fault] : [])
  },
)

const secure = 'listener.name.secure.'
const rules = 'ssl.principal.mapping.rules=RULE:^CN=(.*)$/$1/'
const acls = 'authorizer.class.name=Any'
const mutual = 'ssl.client.auth=required'

const homeWith = (protocol: string, ...lines: string[]): Home => ({
  ...secured,
  configs: parseProperties(
    [`listener.security.protocol.map=SECURE:${protocol}`, ...lines].join('\n'),
  ),
})

test.each<[string, Home, string, string]>([
  [
    'adds a super user',
    homeWith('SASL_SSL', acls),
    'super.users=User:bob',
    'User:bob would become a super user',
  ],
  [
    'opens resources without ACLs',
    homeWith('SASL_SSL', acls),
    'allow.everyone.if.no.acl.found=TRUE',
    'resources without ACLs would be open',
  ],
  [
    'replaces the authorizer',
    homeWith('SASL_SSL', acls),
    'authorizer.class.name=Other',
    'set authorizer.class.name=Any',
  ],
  [
    'maps certificates differently',
    homeWith('SSL', mutual, rules),
    `${mutual}\nssl.principal.mapping.rules=DEFAULT`,
    `other principals; set ${secure}${rules}`,
  ],
  [
    'has its own principal builder',
    homeWith('SASL_SSL'),
    'principal.builder.class=Mine',
    'other principals',
  ],
  [
    'adds a listener on which a denied user has another name',
    homeWith('SSL', acls, mutual, secure + rules),
    `${onlySecure},SSL://kafka2:1\n${mutual}`,
    `clients of SSL would get other principals`,
  ],
  [
    'adds a SASL mechanism',
    homeWith('SASL_SSL', 'sasl.enabled.mechanisms=SCRAM-SHA-512'),
    'sasl.enabled.mechanisms=SCRAM-SHA-512,OAUTHBEARER',
    'SECURE would offer other SASL mechanisms',
  ],
  [
    'exposes TLS without client certificates',
    homeWith('SSL', acls, 'super.users=User:ANONYMOUS'),
    '',
    'SECURE://kafka2:9094 would expose a secured cluster to other machines without authentication',
  ],
  [
    'only requests client certificates',
    homeWith('SASL_SSL'),
    `${onlySecure},SSL://kafka2:1\nssl.client.auth=requested`,
    'SSL://kafka2:1 would expose',
  ],
  [
    'exposes unsigned tokens',
    homeWith('SASL_SSL', acls, 'sasl.enabled.mechanisms=OAUTHBEARER'),
    '',
    'without authentication',
  ],
])('a node file is refused if it %s', (_, home, text, fault) => {
  expect(planOf(home, `${onlySecure}\n${text}`).faults).toEqual([expect.stringContaining(fault)])
})

test.each<[string, Home, string, Record<string, string>]>([
  [
    "a listener's mapping rules",
    homeWith('SSL', mutual, secure + rules),
    mutual,
    { [`${secure}ssl.principal.mapping.rules`]: 'RULE:^CN=(.*)$/$1/' },
  ],
  [
    'the general mapping rules',
    homeWith('SSL', mutual, rules),
    mutual,
    { [`${secure}ssl.principal.mapping.rules`]: 'RULE:^CN=(.*)$/$1/' },
  ],
  [
    'the SASL mechanisms, with the login module that Apache Kafka requires',
    homeWith('SASL_PLAINTEXT', 'sasl.enabled.mechanisms=SCRAM-SHA-512'),
    '',
    {
      [`${secure}sasl.enabled.mechanisms`]: 'SCRAM-SHA-512',
      [`${secure}scram-sha-512.sasl.jaas.config`]: expect.stringContaining('ScramLoginModule'),
    },
  ],
  [
    'the users of PLAIN',
    homeWith('SASL_SSL', 'sasl.enabled.mechanisms=PLAIN', `${secure}plain.sasl.jaas.config=users`),
    '',
    { [`${secure}plain.sasl.jaas.config`]: 'users' },
  ],
])('a node inherits %s', (_, home, text, expected) => {
  expect(Object.fromEntries(completed(home, `${onlySecure}\n${text}`))).toMatchObject(expected)
})

test("a node's retention in hours overrides the inherited one in milliseconds", () => {
  const home = { ...usual, configs: parseProperties('log.retention.ms=5') }
  expect(completed(home, 'log.retention.hours=9').has('log.retention.ms')).toBe(false)
})

test('the listeners and the authorizer of every broker count', () => {
  const extra = { name: 'EXTRA', host: '127.0.0.1', port: 9099 }
  const second = { name: 'broker 2', listeners: [plain, extra], configs: parseProperties(acls) }
  const home = { ...usual, brokers: [...withBrokers(usual).brokers, second] }
  const local = 'listeners=PLAINTEXT://localhost:1,CONTROLLER://localhost:2'
  expect(planOf(home, local)).toMatchObject({
    faults: ["node2: the cluster's ACLs would not be enforced; set authorizer.class.name=Any"],
    notes: ['clients on port 9099 cannot switch to node 2, which has no EXTRA'],
  })
  second.configs = new Map()
  expect(planOf(home, local).faults).toEqual([
    'node2: listeners must include EXTRA://HOST:PORT, or clients on port 9099 will lose the cluster',
  ])
})
