import { expect, test } from 'vitest'
import { variableConfigs } from '../../src/cluster/kafka-variables.ts'

const read = (path: string) => `of ${path}\n`

test.each([
  {
    what: 'dots, underscores and dashes in a name',
    env: { KAFKA_NUM_PARTITIONS: '3', KAFKA_A__B_C___D: 'x' },
    configs: ['num.partitions=3', 'a_b.c-d=x'],
  },
  {
    what: 'variables for Java, tools or clients are ignored',
    env: {
      KAFKA_HEAP_OPTS: '-Xmx1G',
      KAFKA_OPTS: '-Dx=y',
      KAFKA_LOG4J_ROOT_LOGLEVEL: 'INFO',
      KAFKA_TOOLS_LOG4J_LOGLEVEL: 'INFO',
      KAFKA_JMX_HOSTNAME: 'localhost',
      KAFKA_BOOTSTRAP_SERVERS: 'localhost:9092',
      KAFKA_BROKERS: 'localhost:9092',
      KAFKA_SECURITY_PROTOCOL: 'SASL_SSL',
      KAFKA_SSL_CA_LOCATION: '/authority.pem',
      KAFKA_SASL_MECHANISM: 'SCRAM-SHA-512',
      KAFKA_SASL_USERNAME: 'alice',
      KAFKA_SASL_PASSWORD: 'secret',
      KAFKA_HOME: '/opt/kafka',
      CLUSTER_ID: 'of something else',
    },
    configs: [],
  },
  {
    what: 'with only an advertised address, the broker listens on all interfaces',
    env: {
      KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka:29092,HOST://[::1]:9092',
      CLUSTER_ID: 'c',
    },
    configs: [
      'advertised.listeners=PLAINTEXT://kafka:29092,HOST://[::1]:9092',
      'listeners=PLAINTEXT://0.0.0.0:29092,HOST://0.0.0.0:9092',
      'jackdaw.cluster.id=c',
    ],
  },
  {
    what: 'variables of Bitnami’s image, unless the shorter name is set, too',
    env: {
      KAFKA_LOG_DIRS: '/a',
      KAFKA_CFG_LOG_DIRS: '/b',
      KAFKA_CFG_LISTENERS: 'PLAINTEXT://:9092',
      KAFKA_CFG_LISTENER_NAME_SASL_SSL_SSL_CLIENT_AUTH: 'none',
      KAFKA_KRAFT_CLUSTER_ID: 'c',
      KAFKA_CLIENT_USERS: 'of no listener',
    },
    configs: [
      'log.dirs=/a',
      'listeners=PLAINTEXT://:9092',
      'listener.name.sasl_ssl.ssl.client.auth=none',
      'jackdaw.cluster.id=c',
    ],
  },
  {
    what: 'key stores and files with their passwords',
    env: {
      KAFKA_SSL_KEYSTORE_FILENAME: 'broker.jks',
      KAFKA_SSL_KEYSTORE_CREDENTIALS: 'store-password',
      KAFKA_SSL_KEY_CREDENTIALS: 'key-password',
    },
    configs: [
      'ssl.keystore.location=/etc/kafka/secrets/broker.jks',
      'ssl.keystore.password=of /etc/kafka/secrets/store-password',
      'ssl.key.password=of /etc/kafka/secrets/key-password',
    ],
  },
  {
    what: 'the first controllers of a quorum',
    env: {
      KAFKA_NODE_ID: '1',
      STORAGE_FORMAT_ARGS:
        '--initial-controllers 1@a:9093:1kAEUiavFNA51a9ULJXkYg,2@[::1]:9094:PXG-w',
    },
    configs: ['node.id=1', 'controller.quorum.voters=1@a:9093,2@[::1]:9094'],
  },
])('variables of container images: $what', ({ env, configs }) => {
  expect(variableConfigs(env, read)).toEqual(configs)
})

test.each([
  ['SASL_PLAINTEXT://:9092', 'KAFKA_CLIENT_PASSWORDS', 'KAFKA_LISTENER_NAME_<LISTENER>_PLAIN_SASL'],
  ['SSL://:9092', 'KAFKA_TLS_TYPE', 'KAFKA_SSL_KEYSTORE_LOCATION'],
])(
  'with the listener %s, the error for %s names the right variable',
  (listeners, variable, instead) => {
    expect(() =>
      variableConfigs({ KAFKA_CFG_LISTENERS: listeners, [variable]: 'x' }, read),
    ).toThrow(`${variable} is specific to the Bitnami image; set ${instead}`)
  },
)

test('a variable with four underscores in a row is refused', () => {
  expect(() => variableConfigs({ KAFKA_A____B: 'x' }, read)).toThrow(
    'KAFKA_A____B: no config name contains ____',
  )
})

test.each([
  ['a continued line is joined', 'M required \\\n  user_a="b";\n', 'M required user_a="b";\n'],
  ['so is one that ends with CRLF', 'a,\\\r\nb', 'a,b'],
  ['PEM gets its line breaks', '-----BEGIN X-----\\nAA\\r\\nBB', '-----BEGIN X-----\nAA\nBB'],
  ['PEM may have both', '-----BEGIN X-----\\n\\\n AA', '-----BEGIN X-----\nAA'],
  ['a password keeps its backslashes', 'a\\nb\\\\c\\', null],
  ['so does a path at the end of a YAML block', 'C:\\new\\\n', null],
  ['an escaped backslash continues no line', 'a\\\\\nb', null],
])("in a variable's value, %s", (_, value, wanted) => {
  expect(variableConfigs({ KAFKA_A_B: value }, read)).toEqual([`a.b=${wanted ?? value}`])
})
