/**
 * What a broker of a local cluster needs for nodes outside of its home, which cannot use its unix
 * sockets. `jackdaw.remote.file` has it. The broker reads the file at its start, and at SIGHUP.
 */
import { loadProperties } from '../../base/properties.ts'
import type { Disk } from '../../host/disk.ts'
import type { Properties } from '../../protocol/configs/effective.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { type ListenerAddress, parseListeners } from '../network/listener-addresses.ts'
import { own } from './jackdaw-configs.ts'

export interface RemoteAccess {
  /** The broker opens these beside those of its own `listeners`. */
  readonly listeners: readonly ListenerAddress[]
  /** The listener at which brokers without a unix socket are reached. */
  readonly interBrokerListener: string
  /** Of these listeners, and of the connections to the other nodes. No other setting changes it. */
  readonly protocol: 'PLAINTEXT' | 'SSL'
  /** The principal of the other nodes, which is a super user. */
  readonly principal: string | null
  /** The nodes of the home. Absent in files of earlier releases. */
  readonly localIds?: readonly number[]
  /** Configurations that add to the broker's own, such as the key stores of the listeners. */
  readonly configs: Properties
}

/** Null if there is no such file. Throws INVALID_CONFIG if it is invalid. */
export function readRemoteAccess(disk: Disk, properties: Properties): RemoteAccess | null {
  const path = own(properties, 'jackdaw.remote.file')
  if (path === null || disk.stat(path) === null) return null
  const given = loadProperties(disk.readFile(path), path)
  const protocol = given.get('protocol')
  const interBrokerListener = given.get('inter.broker.listener.name')
  if ((protocol !== 'PLAINTEXT' && protocol !== 'SSL') || interBrokerListener === undefined) {
    throw new KafkaError('INVALID_CONFIG', `${path} needs protocol and inter.broker.listener.name`)
  }
  const listeners = (given.get('listeners') ?? '').split(',').filter((each) => each !== '')
  return {
    listeners: parseListeners(path, listeners),
    interBrokerListener,
    protocol,
    principal: given.get('principal') ?? null,
    localIds: given.get('local.ids')?.split(',').map(Number) ?? [],
    configs: new Map([...given].filter(([name]) => isAdded.test(name))),
  }
}

const isAdded = /^(listener\.name\.|controller\.quorum\.bootstrap\.servers$)/
