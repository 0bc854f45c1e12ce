/** Reports the damage that coordinators find when they load their logs. */
import type { PartitionLog } from '../../log/partition-log.ts'
import type { DamagedRange } from '../../log/recovery/salvage.ts'
import type { IncidentLog } from './incident-log.ts'
import type { Incident, ReplicaId } from './incidents.ts'
import { parseRange } from './missing-range.ts'

export class DamagedJournals {
  readonly #incidents: IncidentLog
  readonly #unloaded = new Map<string, Incident>()

  /** A log that is still damaged is reported again when it's loaded. */
  constructor(incidents: IncidentLog) {
    this.#incidents = incidents
    for (const incident of incidents.all()) if (incident.isUnloaded) incidents.remove(incident)
  }

  /** The damage stays in the log, and is only reported once. */
  reportSkipped(log: PartitionLog, { from, to, place }: DamagedRange): void {
    const isReported = this.#incidents.all().some(({ kind, replica, missing }) => {
      if (kind !== 'loss' || missing === undefined || !missing.hasHole) return false
      if (replica?.topicId !== log.topicId || replica.partition !== log.partition) return false
      const known = parseRange(missing)
      return known.from <= from && to <= (known.to ?? 0n)
    })
    if (isReported) return
    const range = { from: String(from), to: String(to), leaderEpoch: log.epochs.latest }
    this.#incidents.add({
      kind: 'loss',
      replica: identify(log),
      missing: { ...range, hasHole: true, isDoubtful: false },
      text: `a damaged batch was skipped (${place}), so a group may have gone back to an earlier commit, or lost its offsets`,
    })
    this.#incidents.save()
  }

  reportUnloaded(log: PartitionLog, cause: string, { isSole }: { isSole: boolean }): void {
    if (this.#unloaded.has(log.name)) return
    const move = `move ${log.directory} out of the log directory, and start the broker again`
    const advice = isSole
      ? `It has no other replica. To go on without the state that it holds, stop the broker, ${move}`
      : `To refill it from another replica, stop the broker, wait for a new leader, ${move}`
    const text = `its coordinator can't load it (${cause}). ${advice}`
    const incident = { kind: 'refill', replica: identify(log), isUnloaded: true, text } as const
    this.#unloaded.set(log.name, this.#incidents.add(incident))
    this.#incidents.save()
  }

  noteLoaded({ name }: PartitionLog): void {
    const incident = this.#unloaded.get(name)
    if (incident !== undefined) this.#incidents.remove(incident)
    this.#unloaded.delete(name)
  }
}

const identify = ({ topic, topicId, partition }: PartitionLog): ReplicaId => ({
  topic,
  topicId,
  partition,
})
