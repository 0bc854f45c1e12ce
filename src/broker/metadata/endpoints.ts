/**
 * The registered endpoints of brokers. A client gets those for the listener that it is connected
 * to.
 */
import type { BrokerImage, MetadataImage } from '../../metadata/image.ts'

export interface Endpoint {
  readonly host: string
  readonly port: number
}

/** A broker as clients of one listener see it. */
export interface AliveBroker extends Endpoint {
  readonly id: number
  readonly rack: string | null
}

/** The name of a listener, or a function that picks one of a broker's listeners. */
export type ListenerChoice = string | ((broker: BrokerImage) => string)

/** Whether a registration may be dialled, and offered to clients. */
export type IsAvailable = (broker: BrokerImage) => boolean

/** Null if the broker isn't available or has no such listener. */
export function endpointOf(
  image: MetadataImage,
  brokerId: number,
  listener: ListenerChoice,
  isAvailable: IsAvailable,
): Endpoint | null {
  const broker = image.brokers.get(brokerId)
  return broker !== undefined && isAvailable(broker) ? endpointFor(broker, listener) : null
}

export function brokersWhere(
  image: MetadataImage,
  listener: ListenerChoice,
  isWanted: (broker: BrokerImage) => boolean,
): AliveBroker[] {
  const found: AliveBroker[] = []
  for (const broker of image.brokers.values()) {
    const endpoint = isWanted(broker) ? endpointFor(broker, listener) : null
    if (endpoint !== null) found.push({ ...endpoint, id: broker.id, rack: broker.rack })
  }
  return found.sort((a, b) => a.id - b.id)
}

function endpointFor(broker: BrokerImage, listener: ListenerChoice): Endpoint | null {
  const chosen = typeof listener === 'string' ? listener : listener(broker)
  const endpoint = broker.endpoints.find(({ name }) => name === chosen)
  return endpoint === undefined ? null : { host: endpoint.host, port: endpoint.port }
}
