/**
 * The files in `config` of a folder that looks like Kafka's distribution. Some programs replace
 * whole lines in these files, so the lines must be those of Kafka 4.
 */

/**
 * The settings that all server files share. The roles, ids, listeners and log.dirs differ. Jackdaw
 * can start with each of the files.
 */
const serverSettings = `
controller.quorum.bootstrap.servers=localhost:9093
controller.listener.names=CONTROLLER
listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL

num.partitions=1
offsets.topic.replication.factor=1
share.coordinator.state.topic.replication.factor=1
share.coordinator.state.topic.min.isr=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1

log.retention.hours=168
log.segment.bytes=1073741824
log.retention.check.interval.ms=300000
`

const server = `# One node that is both a broker and a controller.
process.roles=broker,controller
node.id=1
listeners=PLAINTEXT://:9092,CONTROLLER://:9093
advertised.listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
inter.broker.listener.name=PLAINTEXT
log.dirs=/tmp/kraft-combined-logs
${serverSettings}`

const broker = `# A broker. The controller has a process of its own.
process.roles=broker
node.id=2
listeners=PLAINTEXT://localhost:9092
advertised.listeners=PLAINTEXT://localhost:9092
inter.broker.listener.name=PLAINTEXT
log.dirs=/tmp/kraft-broker-logs
${serverSettings}`

const controller = `# A controller. The brokers have processes of their own.
process.roles=controller
node.id=1
listeners=CONTROLLER://:9093
advertised.listeners=CONTROLLER://localhost:9093
log.dirs=/tmp/kraft-controller-logs
${serverSettings}`

const unused = '# Jackdaw does not read this file. It is here for programs that change it.\n'

export const configFiles: { readonly [path: string]: string } = {
  'server.properties': server,
  'broker.properties': broker,
  'controller.properties': controller,
  // Kafka 3 has these files in the folder `kraft`.
  'kraft/server.properties': server,
  'kraft/broker.properties': broker,
  'kraft/controller.properties': controller,
  'producer.properties': 'bootstrap.servers=localhost:9092\ncompression.type=none\n',
  'consumer.properties': 'bootstrap.servers=localhost:9092\ngroup.id=test-consumer-group\n',
  'connect-standalone.properties': `${unused}bootstrap.servers=localhost:9092
key.converter=org.apache.kafka.connect.json.JsonConverter
value.converter=org.apache.kafka.connect.json.JsonConverter
offset.storage.file.filename=/tmp/connect.offsets
offset.flush.interval.ms=10000
`,
  'log4j2.yaml': `${unused}Configuration: {}\n`,
  'tools-log4j2.yaml': `${unused}Configuration: {}\n`,
}
