/** A running broker's incidents. Each one also goes to its log. */
import type { Cancel, Clock } from '../../host/clock.ts'
import type { Disk } from '../../host/disk.ts'
import type { Logger } from '../logger.ts'
import { type Incident, readIncidents, writeIncidents } from './incidents.ts'

export interface IncidentLogOptions {
  readonly disk: Disk
  readonly clock: Clock
  readonly logger: Logger
  readonly path: string
}

/** The oldest of a kind are dropped first. There's at most one refill for each replica. */
const keptMax = { repair: 1000, loss: 10_000 }
/** Thousands of replicas may complete their refill within seconds, and share these writes. */
const saveDelayMs = 100
const retryDelayMs = 5000

export class IncidentLog {
  readonly #options: IncidentLogOptions
  readonly #incidents: Set<Incident>
  #cancelSave: Cancel | null = null

  constructor(options: IncidentLogOptions) {
    this.#options = options
    this.#incidents = new Set(readIncidents(options.disk, options.path))
  }

  all(): Incident[] {
    return [...this.#incidents]
  }

  add(what: Omit<Incident, 'at'>): Incident {
    const { clock, logger } = this.#options
    const incident = { ...what, at: clock.now() }
    const { kind, replica, text } = incident
    const fields = { kind, ...(replica && { log: `${replica.topic}-${replica.partition}` }) }
    logger[kind === 'loss' ? 'error' : 'warn'](fields, text)
    this.#incidents.add(incident)
    this.#saveLater(saveDelayMs)
    return incident
  }

  remove(incident: Incident): void {
    if (this.#incidents.delete(incident)) this.#saveLater(saveDelayMs)
  }

  /** Writes the changes now. Call it before the evidence for an incident is destroyed. */
  save(): void {
    if (this.#cancelSave === null) return
    this.close()
    const { disk, logger, path } = this.#options
    for (const [kind, max] of Object.entries(keptMax)) {
      const ofKind = this.all().filter((incident) => incident.kind === kind)
      for (const incident of ofKind.slice(0, -max)) this.#incidents.delete(incident)
    }
    try {
      writeIncidents(disk, path, this.all())
    } catch (error) {
      logger.error({ error, path }, 'cannot record what happened to the data')
      this.#saveLater(retryDelayMs)
    }
  }

  close(): void {
    this.#cancelSave?.()
    this.#cancelSave = null
  }

  #saveLater(delayMs: number): void {
    this.#cancelSave ??= this.#options.clock.schedule(delayMs, () => this.save())
  }
}
