/** Recognizes the local cluster by its address, as tutorials name it with --bootstrap-server. */

import { isLocalAddress, normalizeAddress } from '../../cluster/addresses.ts'
import { areAllStopped, brokerIds } from '../../cluster/brokers.ts'
import { keeperOf } from '../../cluster/ports.ts'
import { isServiceHome, rejectStoppedService } from '../../cluster/service.ts'
import { pause } from '../../host/clock.ts'
import { isFree } from '../../host/ports.ts'
import { acceptsConnections } from '../../host/shadowed-port.ts'
import type { Options } from '../options/options.ts'
import { confirmAside } from '../output/confirm.ts'
import { standsInForKafka } from '../run/audience.ts'
import { type Context, context } from '../run/context.ts'
import type { Machine } from '../run/machine.ts'

/** Asks whether to start the local cluster, if it's stopped and these addresses lead to it. */
export async function offerStart(
  given: readonly string[],
  { options, machine, mayCreate }: { options: Options; machine: Machine; mayCreate: boolean },
): Promise<boolean> {
  const local = context(machine, { home: options.text('home') })
  if (isServiceHome(local.host, local.home)) return false
  const own = findStoppedAddress(given, local)
  if (own === null || (!mayCreate && brokerIds(local.host, local.home).length === 0)) return false
  const ports = given.map(parseLoopbackPort)
  // Another broker, such as one in a container, may have the port.
  for (const port of ports) if (!(await isFree(port))) return false
  const question = `Nothing is listening on ${own}. Start the local cluster there?`
  return standsInForKafka(machine)
    ? askUntilListening(question, ports, machine)
    : confirmAside(machine, question)
}

/**
 * Suggests "jackdaw start" if `refused`, an address that has just refused a connection, belongs to
 * the stopped local cluster. This covers the commands for which `offerStart` didn't start it.
 */
export function suggestStart(
  refused: string,
  given: readonly string[],
  { home, machine }: { home: string | undefined; machine: Machine },
): void {
  const local = context(machine, { home })
  const own = findStoppedAddress(given, local)
  if (own !== normalizeAddress(refused)) return
  const text = isServiceHome(local.host, local.home)
    ? rejectStoppedService(local.home).message
    : `the local cluster isn't running; run "jackdaw start" to start it on ${own}`
  machine.stderr.write(`jackdaw: ${text}\n`)
}

/** The address among these at which the local cluster would listen. Null unless it's stopped. */
function findStoppedAddress(given: readonly string[], local: Context): string | null {
  const own = given.map(normalizeAddress).find((address) => wouldListenOn(address, local))
  if (own === undefined || given.map(parseLoopbackPort).some(Number.isNaN)) return null
  return areAllStopped(local.host, local.home) ? own : null
}

/** NaN for any other host. */
const parseLoopbackPort = (address: string): number =>
  Number(/^127\.0\.0\.1:(\d+)$/.exec(normalizeAddress(address))?.[1])

const probeIntervalMs = 250

/** A script may have just started a broker, for which Kafka's tool would wait without a question. */
async function askUntilListening(
  question: string,
  ports: readonly number[],
  machine: Machine,
): Promise<boolean> {
  let isAsking = true
  const awaitListener = async (port: number): Promise<void> => {
    while (isAsking && !(await acceptsConnections('127.0.0.1', port)))
      await pause(machine.clock, probeIntervalMs)
  }
  try {
    return await confirmAside(machine, question, Promise.race(ports.map(awaitListener)))
  } finally {
    isAsking = false
  }
}

function wouldListenOn(address: string, { host, home }: Context): boolean {
  if (brokerIds(host, home).length > 0) return isLocalAddress(host, home, address)
  return address === `127.0.0.1:${home.firstPort}` && keeperOf(host, home, home.firstPort) === null
}
