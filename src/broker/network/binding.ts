/** What to do about a port or a socket path that is already in use. */

import type { Disk } from '../../host/disk.ts'
import type { Address, Net } from '../../host/net.ts'
import { isPortReserved } from '../../host/shadowed-port.ts'
import type { Properties } from '../../protocol/configs/effective.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { own } from '../configs/jackdaw-configs.ts'
import type { ListenerAddress } from './listener-addresses.ts'
import { portReservedText, portTakenText } from './port-taken.ts'

/** With `jackdaw.port.fallback`, so many ports after the configured one are tried. */
const fallbackPorts = 100
export const anyPort = 0

export function listPortsToTry(port: number, properties: Properties): number[] {
  const hasFallback = port !== anyPort && own(properties, 'jackdaw.port.fallback')
  return hasFallback ? [...range(port, port + fallbackPorts), anyPort] : [port]
}

/** Removes a socket that a dead process has left, but never one that a process listens on. */
export async function removeStaleSocket(
  { disk, net }: { readonly disk: Disk; readonly net: Net },
  path: string,
): Promise<void> {
  const existing = disk.stat(path)
  if (existing === null) return
  // A socket has no size, so this is a file.
  if (existing.isDirectory || existing.size > 0) {
    throw new KafkaError('INVALID_CONFIG', `jackdaw.socket: ${path} is not a socket`)
  }
  if (!(await isStale(net, { path }))) {
    throw new KafkaError(
      'INVALID_CONFIG',
      `jackdaw.socket: another process is listening on ${path}`,
    )
  }
  disk.remove(path)
}

export async function explainBindFailure(
  { net, properties }: { readonly net: Net; readonly properties: Properties },
  { host, port }: Pick<ListenerAddress, 'host' | 'port'>,
  cause: unknown,
): Promise<KafkaError> {
  // `jackdaw start --port` only chooses the port of the first listener.
  const [, ...further] = properties.get('listeners')?.split(',') ?? []
  const isFurther = further.some((listener) => listener.trim().endsWith(`:${port}`))
  const isLocalCluster = own(properties, 'jackdaw.card.file') !== null && !isFurther
  if (isPortReserved(cause)) {
    return new KafkaError('INVALID_CONFIG', portReservedText(port, { isLocalCluster }), { cause })
  }
  const text = isTaken(cause)
    ? portTakenText(port, (await net.portHolder?.(port)) ?? null, { isLocalCluster })
    : `listeners: cannot listen on ${host}:${port}: ${(cause as Error).message}`
  return new KafkaError('INVALID_CONFIG', text, { cause })
}

export const isTaken = (cause: unknown): boolean =>
  (cause as NodeJS.ErrnoException).code === 'EADDRINUSE'

/** Only a refused connection shows that no process listens. A busy one may just be slow. */
async function isStale(net: Net, address: Address): Promise<boolean> {
  try {
    const socket = await net.connect(address, { data() {}, drain() {}, close() {} })
    socket.destroy()
    return false
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ECONNREFUSED'
  }
}

function* range(from: number, to: number): Iterable<number> {
  for (let each = from; each < to && each <= 65_535; each++) yield each
}
