/** Failures on purpose, which Jackdaw's brokers take only through their unix sockets. */
import { alterFaults } from '../../protocol/apis/alter-faults.ts'
import { apis } from '../../protocol/apis/index.ts'
import { code, isErrorName, KafkaError } from '../../protocol/errors.ts'
import type { RequestOf } from '../../protocol/schema.ts'
import { Cluster } from '../cluster.ts'

export interface FaultOptions {
  /** As Kafka's protocol calls it, such as `Produce`. */
  readonly api: string
  readonly error?: string | undefined
  readonly delayMs?: number | undefined
  readonly times?: number | undefined
  readonly topic?: string | undefined
  readonly client?: string | undefined
}

export interface NetworkFaultOptions {
  /** The broker to cut off. */
  readonly cutOff?: number | undefined
  /** From whom it is cut off; from the other brokers by default. */
  readonly from?: 'brokers' | 'everybody' | undefined
  /** What a broker sends arrives later by this time. */
  readonly slowMs?: number | undefined
  /** The broker that is slow; all by default. */
  readonly broker?: number | undefined
  readonly forMs?: number | undefined
}

type Request = RequestOf<typeof alterFaults>
type Added = Request['added'][number]
type NetworkAdded = Request['network'][number]

/** Throws INVALID_REQUEST for an API or an error that Kafka does not have. */
export function faultOf(id: string, options: FaultOptions): Added {
  const { api, error, delayMs = 0, times = 1, topic = null, client = null } = options
  const found = apis.find(({ name }) => name.toLowerCase() === api.toLowerCase())
  if (found === undefined)
    throw invalid(`there is no API ${api}; docs/reference/protocol.md lists them`)
  if (error !== undefined && !isErrorName(error)) throw invalid(`Kafka has no error ${error}`)
  if (error === undefined && delayMs === 0) throw invalid('a fault needs an error or a delay')
  const errorCode = error === undefined ? 0 : code(error)
  return { id, apiKey: found.key, errorCode, delayMs, times, topic, clientId: client }
}

/** All running brokers must get it, because each cuts its own connections. */
export function networkFaultOf(id: string, options: NetworkFaultOptions): NetworkAdded {
  const { cutOff, from = 'brokers', slowMs = 0, broker = -1, forMs: durationMs = 0 } = options
  if (cutOff === undefined && slowMs <= 0) throw invalid('a network fault needs a cut or a delay')
  if (cutOff === undefined) return { id, brokerId: broker, cutFrom: 0, delayMs: slowMs, durationMs }
  return { id, brokerId: cutOff, cutFrom: from === 'brokers' ? 1 : 2, delayMs: 0, durationMs }
}

export interface FaultChanges {
  readonly added?: readonly Added[]
  readonly network?: readonly NetworkAdded[]
  readonly removed?: readonly string[]
}

/** Tells one broker. Resolves with the number of requests that each fault has hit there. */
export async function changeFaults(
  socket: string,
  { added = [], network = [], removed = [] }: FaultChanges,
): Promise<ReadonlyMap<string, number>> {
  const cluster = new Cluster({ bootstrap: [{ path: socket }] })
  try {
    const connection = await cluster.any()
    const { faults } = await connection.call(alterFaults, { added, removed, network })
    return new Map(faults.map(({ id, hits }) => [id, hits]))
  } finally {
    cluster.close()
  }
}

const invalid = (message: string) => new KafkaError('INVALID_REQUEST', message)
