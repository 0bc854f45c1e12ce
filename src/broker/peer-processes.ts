/** The processes of the other brokers of a local cluster, found through their status files. */
import { dirname, join } from 'node:path'
import { orNull } from '../base/or-null.ts'
import type { Disk } from '../host/disk.ts'
import { readText } from '../host/lock-mark.ts'
import { isAlive, type Processes } from '../host/processes.ts'
import { type BrokerProcess, parseStatus, pauseMarkerPath } from './status-file.ts'

export interface PeerProcessesOptions {
  readonly disk: Pick<Disk, 'stat' | 'readFile'>
  readonly processes: Pick<Processes, 'identity' | 'isPaused'>
  /** The status file of this broker. Those of the others are beside it. */
  readonly statusFile: string
  /** Whether to rely on the marker of `jackdaw pause`, because asking the system is too slow. */
  readonly usesMarkers?: boolean
}

export class PeerProcesses {
  readonly #options: PeerProcessesOptions
  readonly #known = new Map<number, BrokerProcess>()

  constructor(options: PeerProcessesOptions) {
    this.#options = options
  }

  /** Whether the process of this node is suspended. False if it is unknown. */
  isPaused(nodeId: number): boolean {
    const { processes, disk, usesMarkers } = this.#options
    if (usesMarkers) {
      const marker = pauseMarkerPath(this.#statusPath(nodeId))
      return disk.stat(marker) !== null && Number(readText(marker)) === this.#read(nodeId)?.pid
    }
    const known = this.#known.get(nodeId) ?? this.#read(nodeId)
    if (known === null) return false
    const isPaused = processes.isPaused(known.pid)
    if (isPaused === null) this.#known.delete(nodeId)
    return isPaused === true && isAlive(processes, known)
  }

  #statusPath(nodeId: number): string {
    return join(dirname(this.#options.statusFile), `${nodeId}.json`)
  }

  #read(nodeId: number): BrokerProcess | null {
    const { disk } = this.#options
    const path = this.#statusPath(nodeId)
    if (disk.stat(path) === null) return null
    // The node may have just removed it.
    const text = orNull(() => Buffer.from(disk.readFile(path)).toString())
    const status = text === null ? null : parseStatus(text)
    if (status !== null) this.#known.set(nodeId, status)
    return status
  }
}
