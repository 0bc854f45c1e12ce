/** Checks the ports and settings of an attached cluster, and explains those that it can't obey. */
import { describeTakenPort, moveLocalClusterAdvice } from '../broker/network/port-taken.ts'
import { replacesListeners } from './addresses.ts'
import { ClusterError } from './brokers.ts'
import { isPort, portMax } from './ports.ts'

export interface AttachedSettings {
  /** The configurations of the brokers, as name=value. */
  readonly overrides: readonly string[]
  /** The port of the first broker. The others get the following ones. By default, free ones. */
  readonly port?: number | undefined
  readonly registryPort?: number | undefined
  /** False: no schema registry. */
  readonly registry?: boolean | undefined
}

const otherPortAdvice = 'choose another port'
const idsText = "a temporary cluster's broker IDs start at 1, and can't be set"

/** Undefined for 0 and for no value, which both ask for a free port. */
export function parseFixedPort(
  option: string,
  given: string | number | undefined,
): number | undefined {
  const text = String(given ?? 0)
  if (/^\d+$/.test(text) && Number(text) <= portMax) return Number(text) || undefined
  throw new ClusterError(`${option} must be a number from 0 to ${portMax}, not "${text}"`)
}

export function checkPorts(
  { overrides, port, registryPort, registry }: AttachedSettings,
  brokers: number,
): void {
  if (registryPort !== undefined && registry === false) {
    throw new ClusterError("--registry-port can't be used with --no-registry")
  }
  if (port === undefined) return
  const last = port + brokers - 1
  if (!isPort(last)) {
    throw new ClusterError(
      `${brokers} brokers need ports ${port} to ${last}, but the highest is ${portMax}`,
    )
  }
  if (registryPort !== undefined && registryPort >= port && registryPort <= last) {
    throw new ClusterError(
      `broker ${registryPort - port + 1} and the schema registry can't both have port ${registryPort}: ${otherPortAdvice}`,
    )
  }
  const listeners = findOverride(overrides, 'listeners')
  if (listeners !== undefined && !listPorts(listeners).includes(port)) {
    throw new ClusterError(
      `the listeners setting doesn't include port ${port}: remove the setting or the port`,
    )
  }
}

/** The warnings about settings that a broker accepts, but that miss their aim in a new home. */
export function listIneffectiveSettings(
  { overrides, port }: AttachedSettings,
  brokers: number,
): string[] {
  const warnings: string[] = []
  const id = findWrongId(overrides, 'broker.id', brokers)
  if (id !== null) warnings.push(`${id} is ignored: ${idsText}`)
  const [advertised] = listPorts(findOverride(overrides, 'advertised.listeners') ?? '')
  if (advertised && port === undefined && !replacesListeners(overrides)) {
    warnings.push(
      `advertised.listeners sends clients to port ${advertised}, where this cluster doesn't listen; ` +
        `replace it with "--port ${advertised}", or with a test library's port option`,
    )
  }
  return warnings
}

/** Rewords a broker's reason that assumes a lasting home. Returns any other error as it is. */
export function explainTemporaryFailure(
  error: unknown,
  overrides: readonly string[],
  brokers: number,
): unknown {
  if (!(error instanceof ClusterError)) return error
  const id = findWrongId(overrides, 'node.id', brokers)
  const message =
    id === null
      ? error.message.replaceAll(moveLocalClusterAdvice, otherPortAdvice)
      : `${id}: ${idsText}; remove this setting`
  return message === error.message ? error : new ClusterError(message, { cause: error })
}

/** Why the schema registry isn't running. Null if the overrides give it no fixed port. */
export async function explainMissingRegistry(overrides: readonly string[]): Promise<string | null> {
  const port = Number(findOverride(overrides, 'jackdaw.registry.port'))
  if (!isPort(port)) return null
  const holder = (await import('../host/ports.ts')).portHolder(port)
  return holder === null
    ? `the schema registry can't listen on port ${port}: ${otherPortAdvice}`
    : `the schema registry's ${describeTakenPort(port, holder)}, or ${otherPortAdvice}`
}

function findWrongId(overrides: readonly string[], name: string, brokers: number): string | null {
  const id = findOverride(overrides, name)
  return id === undefined || (brokers === 1 && Number(id) === 1) ? null : `${name}=${id}`
}

/** The last value counts. */
const findOverride = (overrides: readonly string[], name: string): string | undefined =>
  overrides
    .findLast((text) => text.split('=')[0]!.trim() === name)
    ?.replace(/^[^=]*=/, '')
    .trim()

const listPorts = (listeners: string): number[] =>
  listeners.split(',').map((listener) => Number(/:(\d+)\s*$/.exec(listener)?.[1]))
