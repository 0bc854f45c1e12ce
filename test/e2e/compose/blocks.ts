/** Settings in the shapes that public Compose files have. `{n}` is the number of a node. */

export type Image = 'apache' | 'confluent' | 'bitnami'

export interface Node {
  /** `NAME=VALUE`, separated by white space. `\s` is a space, and `unset` removes a variable. */
  readonly environment: string
  readonly service?: string
  /** By default it differs from the service's name, as a container's ID does. */
  readonly hostname?: string
  readonly ports?: readonly string[]
}

export interface Client {
  readonly on: 'host' | 'container'
  readonly bootstrap: string
  /** What the brokers advertise, in the order of their IDs. By default the bootstrap address. */
  readonly sees?: readonly string[]
  /** Without `advertised.listeners`, Kafka advertises the host name instead of `localhost`. */
  readonly seesOnKafka?: readonly string[]
}

export interface Block {
  readonly name: string
  readonly image: Image
  readonly nodes: readonly Node[]
  readonly clients: readonly Client[]
}

const numbered = (text: string, n: number) => text.replaceAll('{n}', String(n))
const each = (text: string) => [1, 2, 3].map((n) => numbered(text, n))

/** Three nodes with the same settings. `first` adds to those of the first. */
export const three = (node: Node, first = ''): Node[] =>
  [1, 2, 3].map((n) => ({
    service: numbered(node.service ?? 'kafka-{n}', n),
    ...(node.hostname && { hostname: numbered(node.hostname, n) }),
    ports: (node.ports ?? []).map((port) => numbered(port, n)),
    environment: numbered(`${node.environment} ${n === 1 ? first : ''}`, n),
  }))

const clusterId = 'CLUSTER_ID=4L6g3nShT-eMCtK--X86sw'
export const combined = `
  KAFKA_PROCESS_ROLES=broker,controller
  KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER`
const single = `${combined} KAFKA_NODE_ID=1`
export const replicated = 'KAFKA_NUM_PARTITIONS=3 KAFKA_DEFAULT_REPLICATION_FACTOR=3'
export const noHosts = 'KAFKA_LISTENERS=PLAINTEXT://:9092,CONTROLLER://:9093'
const twoNetworks = `
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT
  KAFKA_INTER_BROKER_LISTENER_NAME=PLAINTEXT`
const voters = `KAFKA_CONTROLLER_QUORUM_VOTERS=${each('{n}@kafka-{n}:9093')}`
export const servers = `KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=${each('kafka-{n}:9093')}`
const initialControllers = each('{n}@kafka-{n}:9093:JEXY6aqzQY-32P5TStza{n}g')
export const standalone = 'STORAGE_FORMAT_ARGS=--standalone'
const forBitnami = (text: string) => text.replace(/\bKAFKA_(?!KRAFT|INITIAL)/g, 'KAFKA_CFG_')

const fromHost: Client = { on: 'host', bootstrap: 'localhost:9092' }
const fromContainer: Client = { on: 'container', bootstrap: 'kafka:9092' }
const toThree: Client = { on: 'container', bootstrap: 'kafka-2:9092', sees: each('kafka-{n}:9092') }
const toThreeIds: Client = { ...toThree, sees: each('c0ffee{n}:9092') }
const published = ['9092:9092']

export const blocks: readonly Block[] = [
  {
    name: 'one node for the host',
    image: 'apache',
    nodes: [
      {
        ports: published,
        environment: `${single} ${noHosts}
          KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:9092
          KAFKA_CONTROLLER_QUORUM_VOTERS=1@localhost:9093`,
      },
    ],
    clients: [fromHost],
  },
  {
    name: 'one node that advertises nothing',
    image: 'apache',
    nodes: [
      {
        hostname: 'kafka',
        ports: published,
        environment: `${single} ${noHosts} KAFKA_CONTROLLER_QUORUM_VOTERS=1@localhost:9093`,
      },
    ],
    clients: [{ ...fromHost, seesOnKafka: ['kafka:9092'] }],
  },
  {
    name: 'one node on two networks, with another port on the host',
    image: 'apache',
    nodes: [
      {
        ports: ['29092:19092'],
        environment: `${single} ${twoNetworks} ${clusterId}
          KAFKA_LISTENERS=CONTROLLER://:9093,HOST://:19092,PLAINTEXT://:9092
          KAFKA_ADVERTISED_LISTENERS=HOST://localhost:29092,PLAINTEXT://kafka:9092
          KAFKA_CONTROLLER_QUORUM_VOTERS=1@kafka:9093`,
      },
    ],
    clients: [{ on: 'host', bootstrap: 'localhost:29092' }, fromContainer],
  },
  ...[
    ['localhost', standalone],
    ['127.0.0.1', ''],
    ['kafka', ''],
    ['kafka', standalone],
  ].map(
    ([host, format]): Block => ({
      name: `a dynamic quorum of one at ${host}${format && ', with --standalone'}`,
      image: 'apache',
      nodes: [
        {
          environment: `${single} ${noHosts} ${format}
            KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://kafka:9092
            KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=${host}:9093`,
        },
      ],
      clients: [fromContainer],
    }),
  ),
  {
    name: 'three static voters on two networks',
    image: 'apache',
    nodes: three({
      ports: ['{n}9092:19092'],
      environment: `${combined} ${twoNetworks} ${voters} ${replicated} ${clusterId} KAFKA_NODE_ID={n}
        KAFKA_LISTENERS=PLAINTEXT://:9092,CONTROLLER://:9093,HOST://:19092
        KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://kafka-{n}:9092,HOST://localhost:{n}9092`,
    }),
    clients: [
      toThree,
      { on: 'host', bootstrap: 'localhost:19092', sees: each('localhost:{n}9092') },
    ],
  },
  {
    name: 'a controller and two brokers, without a cluster ID',
    image: 'apache',
    nodes: three({
      environment: `KAFKA_NODE_ID={n} KAFKA_PROCESS_ROLES=broker
        KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER KAFKA_CONTROLLER_QUORUM_VOTERS=1@kafka-1:9093
        KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT
        KAFKA_NUM_PARTITIONS=2 KAFKA_DEFAULT_REPLICATION_FACTOR=2`,
    }).map((node, index) => ({
      ...node,
      environment: `${node.environment} ${
        index === 0
          ? 'KAFKA_PROCESS_ROLES=controller KAFKA_LISTENERS=CONTROLLER://:9093'
          : `KAFKA_LISTENERS=PLAINTEXT://:9092 KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://${node.service}:9092`
      }`,
    })),
    clients: [{ ...toThree, sees: ['kafka-2:9092', 'kafka-3:9092'] }],
  },
  {
    name: 'one voter that is a broker too, and two more brokers',
    image: 'apache',
    nodes: three(
      {
        environment: `KAFKA_NODE_ID={n} KAFKA_PROCESS_ROLES=broker ${replicated} ${clusterId}
          KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER KAFKA_CONTROLLER_QUORUM_VOTERS=1@kafka-1:9093
          KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT
          KAFKA_LISTENERS=PLAINTEXT://:9092 KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://kafka-{n}:9092`,
      },
      `${combined} ${noHosts}`,
    ),
    clients: [toThree],
  },
  {
    name: 'three initial controllers',
    image: 'apache',
    nodes: three({
      environment: `${combined} ${noHosts} ${servers} ${replicated} ${clusterId} KAFKA_NODE_ID={n}
        KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://kafka-{n}:9092
        STORAGE_FORMAT_ARGS=--initial-controllers=${initialControllers}`,
    }),
    clients: [toThree],
  },
  {
    name: 'a dynamic quorum of three, whose first node has --standalone',
    image: 'apache',
    nodes: three(
      {
        environment: `${combined} ${noHosts} ${servers} ${replicated} ${clusterId} KAFKA_NODE_ID={n}
          KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://kafka-{n}:9092
          KAFKA_CONTROLLER_QUORUM_AUTO_JOIN_ENABLE=true`,
      },
      standalone,
    ),
    clients: [toThree],
  },
  {
    name: 'one node that listens on its name, and on all interfaces for the host',
    image: 'confluent',
    nodes: [
      {
        hostname: 'kafka',
        ports: published,
        environment: `${single} ${twoNetworks} ${clusterId}
          KAFKA_LISTENERS=PLAINTEXT://kafka:29092,CONTROLLER://kafka:29093,HOST://0.0.0.0:9092
          KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://kafka:29092,HOST://localhost:9092
          KAFKA_CONTROLLER_QUORUM_VOTERS=1@kafka:29093`,
      },
    ],
    clients: [fromHost, { on: 'container', bootstrap: 'kafka:29092' }],
  },
  {
    name: 'one node that advertises 127.0.0.1',
    image: 'confluent',
    nodes: [
      {
        ports: published,
        environment: `${single} ${clusterId}
          KAFKA_LISTENERS=PLAINTEXT://0.0.0.0:9092,CONTROLLER://0.0.0.0:9093
          KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://127.0.0.1:9092
          KAFKA_CONTROLLER_QUORUM_VOTERS=1@127.0.0.1:9093`,
      },
    ],
    clients: [{ ...fromHost, sees: ['127.0.0.1:9092'] }],
  },
  {
    name: 'three static voters that listen on their names',
    image: 'confluent',
    nodes: three({
      hostname: 'kafka-{n}',
      environment: `${combined} ${voters} ${replicated} ${clusterId} KAFKA_NODE_ID={n}
        KAFKA_LISTENERS=CONTROLLER://kafka-{n}:9093,PLAINTEXT://kafka-{n}:9092
        KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://kafka-{n}:9092`,
    }),
    clients: [toThree],
  },
  {
    name: 'a dynamic quorum of three that only names its first node',
    image: 'confluent',
    nodes: three({
      environment: `${combined} ${noHosts} ${replicated} ${clusterId} KAFKA_NODE_ID={n}
        KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://kafka-{n}:9092
        KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=kafka-1:9093`,
    }),
    clients: [toThree],
  },
  {
    name: 'one node that advertises no host',
    image: 'bitnami',
    nodes: [
      {
        environment: forBitnami(`${combined} ${noHosts} KAFKA_NODE_ID=0
          KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://:9092 KAFKA_CONTROLLER_QUORUM_VOTERS=0@kafka:9093`),
      },
    ],
    clients: [{ ...fromContainer, sees: ['c0ffee1:9092'] }],
  },
  {
    name: 'one node with a host name, no advertised host and an external listener',
    image: 'bitnami',
    nodes: [
      {
        hostname: 'broker',
        ports: ['9094:9094'],
        environment: forBitnami(`${combined} ${twoNetworks} KAFKA_NODE_ID=0
          KAFKA_LISTENERS=PLAINTEXT://:9092,CONTROLLER://:9093,HOST://:9094
          KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://:9092,HOST://localhost:9094
          KAFKA_CONTROLLER_QUORUM_VOTERS=0@kafka:9093`),
      },
    ],
    clients: [
      { ...fromContainer, sees: ['broker:9092'] },
      { on: 'host', bootstrap: 'localhost:9094' },
    ],
  },
  {
    name: 'three static voters that advertise no host',
    image: 'bitnami',
    nodes: three({
      environment: forBitnami(`${combined} ${noHosts} ${voters} ${replicated} KAFKA_NODE_ID={n}
        KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://:9092 KAFKA_KRAFT_CLUSTER_ID=abcdefghijklmnopqrstuv`),
    }),
    clients: [toThreeIds],
  },
  {
    name: 'three static voters whose external listener comes first',
    image: 'bitnami',
    nodes: three({
      ports: ['{n}9094:9094'],
      environment: forBitnami(`${combined} ${voters} ${replicated} KAFKA_NODE_ID={n}
        KAFKA_LISTENERS=EXTERNAL://:9094,PLAINTEXT://:9092,CONTROLLER://:9093
        KAFKA_ADVERTISED_LISTENERS=EXTERNAL://localhost:{n}9094,PLAINTEXT://kafka-{n}:9092
        KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:PLAINTEXT,EXTERNAL:PLAINTEXT,PLAINTEXT:PLAINTEXT
        KAFKA_KRAFT_CLUSTER_ID=abcdefghijklmnopqrstuv`),
    }),
    clients: [
      toThree,
      { on: 'host', bootstrap: 'localhost:29094', sees: each('localhost:{n}9094') },
    ],
  },
  {
    name: 'three initial controllers that advertise no host',
    image: 'bitnami',
    nodes: three({
      environment: forBitnami(`${combined} ${noHosts} ${servers} ${replicated} KAFKA_NODE_ID={n}
        KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://:9092 KAFKA_KRAFT_CLUSTER_ID=abcdefghijklmnopqrstuv
        KAFKA_INITIAL_CONTROLLERS=${initialControllers}`),
    }),
    clients: [toThreeIds],
  },
]
