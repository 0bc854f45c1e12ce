/** Which of the running brokers' TCP listeners require authentication. */
import type { BrokerProcess } from './brokers.ts'
import { isLoopback } from './node-access.ts'

export interface ClientListener {
  readonly address: string
  /** Null if clients are anonymous. */
  readonly authentication: {
    readonly protocol: string
    readonly mechanisms: readonly string[]
  } | null
}

export const listClientListeners = (
  brokers: readonly Pick<BrokerProcess, 'addresses' | 'authenticating'>[],
): ClientListener[] =>
  brokers.flatMap(({ addresses = {}, authenticating = {} }) =>
    Object.entries(addresses).map(([name, address]) => ({
      address,
      authentication: authenticating[name] ?? null,
    })),
  )

/**
 * Whether a service that listens on `host` may serve anonymous clients without bypassing the
 * cluster's authentication. On the network, a plaintext listener isn't enough, because it may only
 * be meant for the other brokers.
 */
export function allowsAnonymous(listeners: readonly ClientListener[], host: string): boolean {
  const isOpen = ({ authentication }: ClientListener) => authentication === null
  return listeners.every(isOpen) || (isLoopback(host) && listeners.some(isOpen))
}

/** Brokers usually share their settings, so each warning is listed once. */
export const collectTokenWarnings = (brokers: readonly BrokerProcess[]): string[] => [
  ...new Set(brokers.flatMap(({ tokenWarnings = [] }) => tokenWarnings)),
]
