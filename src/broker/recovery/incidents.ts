/**
 * What has happened to a broker's data. The broker keeps this in one file, which `start`, `status`
 * and `why` read whether or not it's running.
 */
import type { Disk } from '../../host/disk.ts'

const kinds = ['refill', 'repair', 'loss'] as const

export interface Incident {
  /** A `refill` becomes a `repair` or a `loss` once the replica is in sync again. */
  readonly kind: (typeof kinds)[number]
  readonly at: number
  /** A clause without a full stop. It doesn't name the broker or the partition. */
  readonly text: string
  /** Absent if it isn't about one of the topics. */
  readonly replica?: ReplicaId
  readonly missing?: MissingRange
  /** The leader epoch of the election that may have caused a loss. */
  readonly electionEpoch?: number
  /** A coordinator can't load this log, and only the user can start its `refill`. */
  readonly isUnloaded?: true
}

export interface ReplicaId {
  readonly topic: string
  readonly topicId: string
  readonly partition: number
}

/** Offsets are texts, because JSON has no 64-bit integers. */
export interface MissingRange {
  /** The end of the log's intact prefix. */
  readonly from: string
  /** Exclusive. Null if it's unknown. */
  readonly to: string | null
  /** The partition's epoch at the time. Later epochs put other records at these offsets. */
  readonly leaderEpoch: number
  /** The log goes on after the damage, and must be cut there before it can be refilled. */
  readonly hasHole: boolean
  /** The only evidence is one checkpoint, which may be the damaged file. */
  readonly isDoubtful: boolean
  /** The epoch of the last record that is known to have been in the log. */
  readonly lastEpoch?: number
  /** Where the log ended at a clean shutdown. That record had `lastEpoch`. */
  readonly shutdownEnd?: string
  /** Where the log started when the damage was found, if its first segments were missing. */
  readonly foundStart?: string
}

export function readIncidents(disk: Disk, path: string): Incident[] {
  const stat = disk.stat(path)
  if (stat === null) return []
  try {
    const incidents = JSON.parse(Buffer.from(disk.readFile(path)).toString()) as Incident[]
    if (incidents.every(isIncident)) return incidents
  } catch {
    // Reported below.
  }
  const text = `${path} can't be read, so an earlier loss may be missing from this report`
  return [{ kind: 'loss', at: Math.floor(stat.modifiedMs), text }]
}

function isIncident({ kind, at, text, missing }: Incident): boolean {
  const offsets =
    missing === undefined
      ? []
      : [missing.from, missing.to ?? '0', missing.shutdownEnd ?? '0', missing.foundStart ?? '0']
  return (
    kinds.includes(kind) &&
    Number.isFinite(at) &&
    typeof text === 'string' &&
    offsets.every((x) => /^\d+$/.test(x))
  )
}

export function writeIncidents(disk: Disk, path: string, incidents: readonly Incident[]): void {
  if (incidents.length === 0) return disk.remove(path)
  const lines = incidents.map((incident) => JSON.stringify(incident))
  disk.replaceFile(path, Buffer.from(`[\n${lines.join(',\n')}\n]\n`))
}
