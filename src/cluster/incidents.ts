/** What `start`, `status` and `why` report about the brokers' data and their last exit. */

import { isDiskFull } from '../broker/full-disk.ts'
import { dismissedPath, incidentsPath, orderPath } from '../broker/history-files.ts'
import { readLog } from '../broker/log-rotation.ts'
import { type Incident, readIncidents } from '../broker/recovery/incidents.ts'
import type { Disk } from '../host/disk.ts'
import type { BrokerStatus } from './brokers.ts'
import { type Home, historyPath, logPath } from './home.ts'

export interface Report {
  readonly kind: Incident['kind'] | 'exit' | 'damage'
  readonly topic: string | null
  /** A clause without a full stop. */
  readonly text: string
}

const logTailBytes = 4096
const failurePrefix = 'jackdaw broker: '

/** A loss stays until it's dismissed, and a repair until its broker stops. */
export function listReports(disk: Disk, home: Home, brokers: readonly BrokerStatus[]): Report[] {
  return brokers.flatMap(({ id, state, brokerProcess }) => {
    const dismissed = readDismissed(disk, home, id)
    const startedAt = brokerProcess?.startedAt ?? Number.POSITIVE_INFINITY
    const reports = readIncidents(disk, findIncidents(home, id))
      .filter(({ kind, at }) => kind !== 'repair' || at >= startedAt)
      .filter((incident) => !dismissed.has(JSON.stringify(incident)))
      .map((incident) => describeIncident(id, incident))
    const reason = state === 'stopped' ? readExitReason(disk, logPath(home, id)) : null
    if (reason === null) return reports
    return [{ kind: 'exit', topic: null, text: `broker ${id} exited: ${reason}` }, ...reports]
  })
}

/** The log directories in which a running broker would refuse a large batch. */
export function listFullDirectories(
  disk: Disk,
  brokers: readonly BrokerStatus[],
): { brokerId: number; path: string }[] {
  return brokers.flatMap(({ id: brokerId, brokerProcess }) =>
    (brokerProcess === null ? [] : (brokerProcess.logDirs ?? [brokerProcess.dataDirectory]))
      .filter((path) => isDiskFull(disk, path))
      .map((path) => ({ brokerId, path })),
  )
}

/** A running broker owns its incidents, so the dismissed ones are listed in a second file. */
export function dismissLosses(disk: Disk, home: Home, id: number): void {
  const losses = readIncidents(disk, findIncidents(home, id)).filter(({ kind }) => kind === 'loss')
  if (losses.length === 0) return
  const lines = losses.map((loss) => `${JSON.stringify(loss)}\n`)
  disk.replaceFile(findDismissed(home, id), Buffer.from(lines.join('')))
}

export function removeIncidents(disk: Disk, home: Home, id: number): void {
  disk.remove(findIncidents(home, id))
  disk.remove(findDismissed(home, id))
  disk.remove(orderPath(historyPath(home, id)))
}

const findIncidents = (home: Home, id: number): string => incidentsPath(historyPath(home, id))
const findDismissed = (home: Home, id: number): string => dismissedPath(historyPath(home, id))

function readDismissed(disk: Disk, home: Home, id: number): Set<string> {
  const path = findDismissed(home, id)
  if (disk.stat(path) === null) return new Set()
  return new Set(Buffer.from(disk.readFile(path)).toString().split('\n'))
}

function describeIncident(id: number, incident: Incident): Report {
  const { replica, text } = incident
  const kind = incident.isUnloaded ? 'damage' : incident.kind
  const subject = replica ? `${replica.topic}-${replica.partition} on broker ${id}` : `broker ${id}`
  const what = kind === 'refill' ? `waiting to be refilled: ${text}` : text
  return { kind, topic: replica?.topic ?? null, text: `${subject}: ${what}` }
}

/** The log has the reason, because a broker whose directory was replaced must not open any file. */
function readExitReason(disk: Disk, path: string): string | null {
  const start = Math.max(0, (disk.stat(path)?.size ?? 0) - logTailBytes)
  const last = readLog(disk, path, start).toString().trimEnd().split('\n').at(-1)!
  return last.startsWith(failurePrefix) ? last.slice(failurePrefix.length) : null
}
