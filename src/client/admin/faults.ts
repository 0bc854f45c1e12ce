/** Fault injection. Jackdaw's brokers accept these requests only on their unix sockets. */
import { alterFaults, type FaultAction, faultActions } from '../../protocol/apis/alter-faults.ts'
import { apis } from '../../protocol/apis/index.ts'
import { code, isErrorName, KafkaError } from '../../protocol/errors.ts'
import type { RequestOf } from '../../protocol/schema.ts'
import { Cluster } from '../cluster.ts'

export interface FaultOptions {
  /** The name in Kafka's protocol, such as `Produce`. Required, except with `disconnect`. */
  readonly api?: string | undefined
  readonly error?: string | undefined
  readonly delayMs?: number | undefined
  /** Requests wait unhandled until the fault ends. They're discarded if the client disconnects. */
  readonly hold?: boolean | undefined
  /** The request is processed, then the connection is closed instead of a response. */
  readonly dropResponse?: boolean | undefined
  /** Closes the connections of this client.id now. */
  readonly disconnect?: string | undefined
  /** How many requests each broker applies the fault to. The default is 1, or all with `hold`. */
  readonly times?: number | undefined
  readonly topic?: string | undefined
  readonly client?: string | undefined
  /** Applies to the Fetch requests of follower replicas instead of those of clients. */
  readonly followers?: boolean | undefined
  /** The fault ends after this time. */
  readonly forMs?: number | undefined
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

const timesMax = 2 ** 31 - 1

/** Throws INVALID_REQUEST for an unknown API or error, and for options that contradict. */
export function faultOf(id: string, options: FaultOptions): Added {
  const { error, delayMs = 0, topic = null, followers = false, forMs: durationMs = 0 } = options
  const action = chooseAction(options)
  const { times = action === 'hold' ? timesMax : 1, disconnect, client = null } = options
  const apiKey = action === 'disconnect' ? -1 : findApiKey(options.api)
  if (error !== undefined && !isErrorName(error)) throw invalid(`Kafka has no error ${error}`)
  return {
    id,
    apiKey,
    errorCode: error === undefined ? 0 : code(error),
    delayMs,
    times,
    topic,
    clientId: disconnect ?? client,
    action: faultActions.indexOf(action),
    followers,
    durationMs,
  }
}

function chooseAction(options: FaultOptions): FaultAction {
  const { api, error, delayMs, hold, dropResponse, disconnect } = options
  const isAnswered = error !== undefined || Boolean(delayMs)
  if (disconnect !== undefined) {
    const { times, client, forMs } = options
    const hasOthers = [api, times, client, forMs].some((value) => value !== undefined)
    if (hasOthers || isAnswered || hold || dropResponse) {
      throw invalid('a disconnect takes only a client.id and a topic')
    }
    return 'disconnect'
  }
  if (hold && (isAnswered || dropResponse)) {
    throw invalid("a hold can't have an error, a delay or a dropped response; add a second fault")
  }
  if (dropResponse && error !== undefined) throw invalid("a dropped response can't have an error")
  if (hold && options.forMs === 0) throw invalid('a hold needs a duration above 0, or none')
  if (hold) return 'hold'
  if (dropResponse) return 'drop-response'
  if (!isAnswered) throw invalid('a fault needs an error or a delay, a hold or a dropped response')
  return 'respond'
}

function findApiKey(api: string | undefined): number {
  if (api === undefined) throw invalid('a fault needs an API, such as Produce')
  const found = apis.find(({ name }) => name.toLowerCase() === api.toLowerCase())
  if (found !== undefined) return found.key
  throw invalid(`there is no API ${api}; docs/reference/protocol.md lists them`)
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

export interface FaultCounts {
  /** The requests that the fault has applied to, or the connections that it has closed. */
  readonly hits: number
  /** The requests that are waiting now. */
  readonly held: number
}

/** Changes the faults of one broker, and resolves with the counts of all its faults by id. */
export async function changeFaults(
  socket: string,
  { added = [], network = [], removed = [] }: FaultChanges,
): Promise<ReadonlyMap<string, FaultCounts>> {
  const cluster = new Cluster({ bootstrap: [{ path: socket }] })
  try {
    const connection = await cluster.any()
    const needsVersion2 = added.some((fault) => fault.action || fault.followers || fault.durationMs)
    if (needsVersion2 && (connection.version(alterFaults) ?? 0) < 2) {
      throw invalid('the running brokers are too old for this fault; run "jackdaw restart" first')
    }
    const { faults } = await connection.call(alterFaults, { added, removed, network })
    return new Map(faults.map(({ id, hits, held }) => [id, { hits, held }]))
  } finally {
    cluster.close()
  }
}

const invalid = (message: string) => new KafkaError('INVALID_REQUEST', message)
