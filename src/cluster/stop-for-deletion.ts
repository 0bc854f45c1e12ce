/** Stops the brokers of a home that is about to be deleted, and spares them their last flush. */
import { discardMarkerPath } from '../broker/status-file.ts'
import { isConfirmed } from './broker-identity.ts'
import { type ClusterHost, runningProcess, stopBrokers } from './brokers.ts'
import { dataPath, type Home, statusFilePath } from './home.ts'

/** The brokers flush as usual if something is in sight that would leave their data in place. */
export async function stopForDeletion(
  host: ClusterHost,
  home: Home,
  ids: readonly number[],
): Promise<void> {
  const { disk } = host
  const running = ids.flatMap((id) => runningProcess(host, home, id) ?? [])
  const mayBeInUse = (id: number) => {
    const broker = running.find((candidate) => candidate.id === id)
    return broker ? !isConfirmed(host, broker) : disk.stat(`${dataPath(home, id)}/.lock`) !== null
  }
  const marked = ids.some(mayBeInUse) ? [] : running
  const findMarker = (id: number) => discardMarkerPath(statusFilePath(home, id))
  try {
    for (const { id, startedAt } of marked)
      disk.writeFile(findMarker(id), Buffer.from(`${startedAt}`))
  } catch {
    // A full disk is a common reason for a reset, and must not prevent it.
  }
  try {
    await stopBrokers(host, home, ids)
  } finally {
    for (const { id } of marked) disk.remove(findMarker(id))
  }
}
