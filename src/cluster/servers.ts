/** Servers that were started from a folder that looks like Kafka's distribution. */
import { join } from 'node:path'
import { type BrokerProcess, parseStatus } from '../broker/status-file.ts'
import { checkBroker } from './broker-identity.ts'
import type { ClusterHost } from './brokers.ts'

const statusFolder = (folder: string): string => join(folder, 'run')

export const serverStatusPath = (folder: string, pid: number): string =>
  join(statusFolder(folder), `${pid}.json`)

export function runningServers(
  { disk, processes }: Pick<ClusterHost, 'disk' | 'processes'>,
  folder: string,
): BrokerProcess[] {
  const path = statusFolder(folder)
  if (disk.stat(path) === null) return []
  return disk.names(path).flatMap((name) => {
    const status = parseStatus(Buffer.from(disk.readFile(join(path, name))).toString())
    return status !== null && checkBroker({ processes }, status) !== 'ended' ? [status] : []
  })
}
