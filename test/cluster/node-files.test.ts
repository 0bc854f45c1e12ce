import { expect, test } from 'vitest'
import { parseProperties } from '../../src/base/properties.ts'
import { checkProperties } from '../../src/broker/configs/check-properties.ts'
import { completedProperties, type HomeFacts, planNodes } from '../../src/cluster/node-files.ts'

const plain = { name: 'PLAINTEXT', host: '127.0.0.1', port: 9092 }

const usual: HomeFacts = {
  ...{ clusterId: 'id', ids: [1], listeners: [plain], controllers: [], ports: [9092] },
  configs: parseProperties('num.partitions=4\nlog.dirs=/home\nbroker.session.timeout.ms=3000'),
}

const secured: HomeFacts = {
  ...usual,
  listeners: [plain, { name: 'SECURE', host: 'localhost', port: 9192 }],
  configs: parseProperties('listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SECURE:SASL_SSL'),
}

const authorizing: HomeFacts = {
  ...usual,
  configs: parseProperties('authorizer.class.name=Any\nsuper.users=User:alice'),
}

const fileOf = (text: string, id = 2) => ({
  name: `node${id}`,
  properties: parseProperties(
    `node.id=${id}\nlog.dirs=/data\nlisteners=PLAINTEXT://kafka${id}:9092,CONTROLLER://kafka${id}:9093\n${text}`,
  ),
})

const planOf = (home: HomeFacts, ...texts: string[]) =>
  planNodes(
    home,
    texts.map((text, index) => fileOf(text, index + 2)),
    { wantsTls: false },
  )

function completed(home: HomeFacts, ...texts: string[]) {
  const plan = planOf(home, ...texts)
  expect(plan.faults).toEqual([])
  const certificate = plan.hasTls ? { certificate: 'c', key: 'k', authority: 'a' } : null
  const homeControllers = [{ name: 'CONTROLLER', host: 'laptop', port: 9292 }]
  return completedProperties(home, plan, plan.nodes[0]!, { homeControllers, certificate })
}

const onlySecure = 'listeners=SECURE://kafka2:9094,CONTROLLER://kafka2:9093'

test.each<[HomeFacts, string, string]>([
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

test.each<[string, HomeFacts, string, string]>([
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
  expect(Object.fromEntries(completed(home, `${onlySecure}\nsuper.users=User:bob`))).toMatchObject({
    'listener.security.protocol.map': 'CONTROLLER:SSL,REPLICATION:SSL,SECURE:SASL_SSL',
    'listener.name.controller.ssl.client.auth': 'required',
    'listener.name.replication.ssl.client.auth': 'required',
    'authorizer.class.name': 'Any',
    'super.users': 'User:alice;User:bob;User:CN=jackdaw-node;Owner:ANONYMOUS',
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
