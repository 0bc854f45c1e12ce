/** The texts of `jackdaw --help` and `jackdaw --version`. */
import type { Command } from 'commander'
import { jackdawVersion } from '../../base/version.ts'
import { kafkaVersion } from '../options/common.ts'

export const introduction = `A small Kafka for one machine: Apache Kafka's tools, and a broker that they start when they need one.

Begin with:
  jackdaw topics --create --topic orders
  echo hello | jackdaw console-producer --topic orders
  jackdaw console-consumer --topic orders --from-beginning
`
/** What a person sees who types only `jackdaw`. */
export const firstScreen = `A small Kafka for one machine. Its tools start a broker when they need one.

  jackdaw produce orders hello              write a record; the topic is made
  jackdaw consume orders --from-beginning   print its records, and wait for more
  jackdaw find orders hello                 search a topic
  jackdaw topics --create --topic orders    make a topic
  jackdaw lag billing                       how far a group is behind
  jackdaw why orders                        why nothing arrives

  jackdaw start    status    stop           the local cluster
  jackdaw top      ui                       at a glance, here or in the browser
  jackdaw run -- npm test                   a private cluster for your tests

"jackdaw --help" lists all commands; "jackdaw <command> --help" explains one.
`

/** What most people type after a verb. Verbs that need nothing are missing. */
const usualWords: { readonly [verb: string]: string } = {
  start: '--brokers 3',
  run: '-- npm test',
  stop: '2',
  kill: '2 --hard',
  pause: '2',
  resume: '2',
  fail: 'Produce NOT_ENOUGH_REPLICAS --times 3 --topic orders',
  'remove-broker': '3',
  status: '--watch',
  logs: '--follow',
  top: '--cluster staging',
  ui: '--read-only',
  why: 'orders',
  registry: '--cluster staging',
  apply: 'topics.yaml --plan',
  export: '> topics.yaml',
  broker: '--config server.properties',
  user: 'add alice',
  'user add': 'alice',
  'user remove': 'alice',
  'client-config': 'alice --for java > client.properties',
  find: 'orders order-17',
  schemas: 'show orders-value',
  'schemas show': 'orders-value',
  'schemas check': 'order.avsc --subject orders-value',
  'schemas register': 'order.avsc --subject orders-value',
  'schemas compare': 'orders-value 1 2',
  'schemas delete': 'orders-value 2',
  shims: '--short ~/bin',
  doctor: 'localhost:9092',
  copy: 'orders --from-cluster staging --last 10m',
  clusters: 'add staging kafka.staging:9092',
  'clusters add': 'staging kafka.staging:9093 --config staging.properties',
  'clusters remove': 'staging',
  completion: 'bash',
}

/** The help of a verb begins with what it does, and with an example. */
export function helpHead(command: Command): string {
  const text = command.description()
  if (command.parent === null) return text
  const outer = command.parent.parent === null ? '' : `${command.parent.name()} `
  const verb = `${outer}${command.name()}`
  const example = `jackdaw ${verb} ${usualWords[verb] ?? ''}`.trimEnd()
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}.\n\nFor example: ${example}`
}

export const versions = `jackdaw ${jackdawVersion}, with Node ${process.versions.node}; speaks the protocol of Apache Kafka ${kafkaVersion}`

/** A description of each tool, in groups, for `jackdaw --help` and for completion. */
export const toolGroups: { readonly [heading: string]: { readonly [tool: string]: string } } = {
  'Topics and records:': {
    topics: 'create, list, describe, extend and delete topics',
    'console-producer': 'write lines of standard input to a topic',
    'console-consumer': 'print the records of a topic',
    'console-share-consumer': 'print records as one of several workers of a share group',
    'get-offsets': 'print the first or last offsets of partitions',
    'delete-records': 'delete the oldest records of partitions',
    transactions: 'list transactions, and abort one that hangs',
  },
  'Records with a schema:': {
    'avro-console-producer': 'write lines of JSON with an Avro schema',
    'avro-console-consumer': 'print such records as JSON',
    'protobuf-console-producer': 'write lines of JSON with a Protobuf schema',
    'protobuf-console-consumer': 'print such records as JSON',
    'json-schema-console-producer': 'write lines of JSON that a JSON schema checks',
    'json-schema-console-consumer': 'print and check such records',
  },
  'Consumer groups:': {
    'consumer-groups': 'show the lag of groups, reset or delete their offsets',
    'share-groups': 'show, reset or delete what share groups have done of a topic',
    'streams-groups': 'show, reset or delete groups of Kafka Streams',
    'streams-application-reset': 'let a Kafka Streams application begin anew',
    groups: 'list groups of all types',
  },
  'Brokers and settings:': {
    configs: 'show and change settings of topics, brokers, groups and clients',
    'client-metrics': 'say which metrics clients send to the brokers',
    acls: 'show and change permissions',
    'delegation-tokens': 'let a program log in without your password',
    cluster: "print the cluster's id and its brokers",
    'broker-api-versions': 'print which requests the brokers support',
    'log-dirs': 'show how much disk space partitions take',
    'dump-log': 'print the contents of files in a data directory',
    'leader-election': 'elect leaders of partitions',
    'reassign-partitions': 'move partitions to other brokers',
    'metadata-quorum': 'show and change the voters of the metadata quorum',
    'metadata-shell': 'look at a metadata log as folders and files',
    'replica-verification': 'check that all replicas have the same records',
    features: 'show and change the feature levels of the cluster',
  },
  'Measurements:': {
    'producer-perf-test': 'measure how fast records are written',
    'consumer-perf-test': 'measure how fast records are read',
    'share-consumer-perf-test': 'measure how fast a share group reads records',
    'e2e-latency': 'measure the time from a producer to a consumer',
    'verifiable-producer': 'write numbers, and report each acknowledgement as JSON',
    'verifiable-consumer': 'read, and report each batch and commit as JSON',
    'verifiable-share-consumer': 'read in a share group, and report as JSON',
  },
}
