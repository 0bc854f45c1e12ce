/**
 * The properties file of a local broker. It is written at the first start and then belongs to the
 * user.
 */
import { decodeProperties, formatProperties, parseProperties } from '../base/properties.ts'
import type { Disk } from '../host/disk.ts'
import { type Home, propertiesPath } from './home.ts'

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

/** With at most nine brokers, their ports and sockets are easy to tell apart. */
export const brokersMax = 9
/** The protocol has 32 bits for an ID, and negative ones mean "no broker". */
export const brokerIdMax = 2 ** 31 - 1

export function propertiesText({
  id,
  port,
  dataDirectory,
  clusterId,
  registryPort,
  brokers,
}: LocalBroker): string {
  const copies = Math.min(3, brokers)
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
offsets.topic.replication.factor=${copies}
transaction.state.log.replication.factor=${copies}
transaction.state.log.min.isr=${Math.max(1, copies - 1)}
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

export function propertiesTextOf(
  { disk }: { readonly disk: Pick<Disk, 'readFile'> },
  home: Pick<Home, 'root'>,
  id: number,
): string {
  const path = propertiesPath(home, id)
  return decodeProperties(disk.readFile(path), path)
}

/**
 * Replaces the value of a property, or removes the property if the value is null. Keeps comments
 * and order.
 */
export function withProperty(text: string, name: string, value: string | null): string {
  const kept: string[] = []
  let isMeant = false
  let isContinued = false
  let isWritten = value === null
  for (const line of text.split('\n')) {
    const isComment: boolean = !isContinued && /^\s*[#!]/.test(line)
    if (!isContinued) isMeant = parseProperties(line).has(name)
    if (!isMeant) kept.push(line)
    else if (!isWritten) {
      kept.push(formatProperties([[name, value!]]).trimEnd())
      isWritten = true
    }
    isContinued = !isComment && /(?<!\\)(\\\\)*\\\r?$/.test(line)
  }
  if (!isWritten) kept.splice(-1, 0, formatProperties([[name, value!]]).trimEnd())
  return kept.join('\n')
}
