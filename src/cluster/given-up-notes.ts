/** The list of archived records in the files of a broker that isn't running. */
import { givenUpPath, olderOf } from '../broker/history-files.ts'
import { type GivenUpNote, GivenUpNotes } from '../broker/share/partitions/given-up-notes.ts'
import { ClusterError } from './brokers.ts'
import { historyPath } from './home.ts'
import type { LocalCluster } from './local-cluster.ts'

/** Passes the broker's list to `keep`, and deletes its files once that has succeeded. */
export async function handOverGivenUp(
  { host: { disk }, home }: LocalCluster,
  id: number,
  keep: (notes: readonly GivenUpNote[]) => Promise<void>,
): Promise<void> {
  const path = givenUpPath(historyPath(home, id))
  const fail = () => {
    throw new ClusterError(`can't read the list of archived records in ${path}`)
  }
  const logger = { debug() {}, info() {}, warn: fail, error: fail }
  const notes = new GivenUpNotes({ disk, path, logger }).all()
  if (notes.length > 0) await keep(notes)
  for (const file of [path, olderOf(path)]) disk.remove(file)
}
