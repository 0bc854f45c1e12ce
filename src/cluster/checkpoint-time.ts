import { type Checkpoint, CheckpointFolder } from '../broker/checkpoints/checkpoint-folder.ts'
import { brokerIds } from './brokers.ts'
import { checkpointPath } from './home.ts'
import type { LocalCluster } from './local-cluster.ts'

/** A broker's part of the last checkpoint that it has saved. Null if it has none. */
export const readCheckpoint = ({ host, home }: LocalCluster, id: number): Checkpoint | null =>
  new CheckpointFolder(host.disk, checkpointPath(home, id)).latest

/** When the latest checkpoint was taken, in milliseconds. Null if there is none. */
export function findCheckpointTime({ host, home }: LocalCluster): number | null {
  const times = brokerIds(host, home).flatMap((id) => {
    const latest = readCheckpoint({ host, home }, id)
    return latest === null ? [] : [Number(latest.takenAt)]
  })
  return times.length === 0 ? null : Math.max(...times)
}

/** Removes a broker's part of the checkpoint, for a broker that doesn't run. */
export function removeCheckpointFiles({ host, home }: LocalCluster, id: number): void {
  new CheckpointFolder(host.disk, checkpointPath(home, id)).delete()
}
