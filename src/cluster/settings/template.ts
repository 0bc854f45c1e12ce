/** What Jackdaw writes into a broker's file, and how that follows the size of the cluster. */
import { formatProperties, parseProperties } from '../../base/properties.ts'
import { findWrittenSize, listSizedLines } from '../../broker/configs/sized-configs.ts'
import { appendLines, editLines, type Settings, withProperty } from './file.ts'

export interface LocalBroker {
  readonly id: number
  readonly port: number
  readonly dataDirectory: string
  readonly clusterId: string
  /** The port of the schema registry. Null: the cluster has none. */
  readonly registryPort: number | null
  /** The number of brokers in the cluster, including this one. */
  readonly brokers: number
}

export function propertiesText({
  id,
  port,
  dataDirectory,
  clusterId,
  registryPort,
  brokers,
}: LocalBroker): string {
  const replication = listSizedLines(brokers).map((line) => line.join('='))
  return `# Broker ${id} of a local cluster. Names are those of Apache Kafka's server.properties.
# Each broker may vote in the metadata quorum; "metadata-quorum describe --status" tells which do.
process.roles=broker,controller
node.id=${id}
${formatProperties([['log.dirs', dataDirectory]])}jackdaw.cluster.id=${clusterId}

# The broker keeps this port. "jackdaw start --port NUMBER" changes it.
listeners=PLAINTEXT://127.0.0.1:${port}
${registryPort === null ? '' : registryText(registryPort)}
# As in the configuration that comes with Apache Kafka: a first consumer does not wait for others.
group.initial.rebalance.delay.ms=0
${replication.join('\n')}
${brokers > 1 ? patience : ''}`
}

const registryText = (port: number): string => `
# The schema registry, whose port one of the brokers holds. "jackdaw start --no-registry" removes it.
jackdaw.registry.port=${port}
`

/**
 * Short timeouts, because the brokers are on one machine. Apache Kafka's defaults are meant for
 * networks.
 */
const patience = `
# Other brokers notice at once when a process ends. These timeouts are for a broker that hangs.
controller.quorum.election.timeout.ms=500
controller.quorum.election.backoff.max.ms=100
controller.quorum.fetch.timeout.ms=1500
broker.heartbeat.interval.ms=500
broker.session.timeout.ms=3000

# How soon the first replica leads again after it is back in sync.
leader.imbalance.check.interval.seconds=5
`

export const isSizedTimeout = (name: string): boolean => parseProperties(patience).has(name)

/** A file's text for a cluster that has grown or shrunk to this size. */
export const resizeText = (text: string, brokers: number, overrides: Settings): string =>
  editLines(text, (lines) => resizeLines(lines, brokers, overrides))

function resizeLines(text: string, brokers: number, overrides: Settings): string {
  const written = parseProperties(text)
  // A start explains an empty file, which it must still recognize.
  if (written.size === 0) return text
  let resized = text
  for (const [name, value] of findWrittenSize(written) ? listSizedLines(brokers) : []) {
    if (Number(written.get(name)) !== value) resized = withProperty(resized, name, String(value))
  }
  // The timeouts depend on each other, so they all stay if the user has edited one.
  const isUntouched = [...parseProperties(patience)].every(
    ([name, value]) => written.get(name) === value,
  )
  if (brokers === 1) return isUntouched ? resized.replace(patience, '') : resized
  const heartbeat = 'broker.heartbeat.interval.ms'
  const heartbeatMs = Number(overrides.get(heartbeat) ?? written.get(heartbeat))
  let missing = patience
  for (const [name, value] of parseProperties(patience)) {
    const wouldFence = name === 'broker.session.timeout.ms' && heartbeatMs >= Number(value)
    if (written.has(name) || wouldFence) missing = withProperty(missing, name, null)
  }
  // A comment goes with the last line below it.
  missing = missing.replace(/\n#.*\n(?!\w)/g, '')
  return missing === '' ? resized : appendLines(resized, missing)
}
