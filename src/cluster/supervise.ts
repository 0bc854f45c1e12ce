/**
 * The supervisor of one broker: a process that starts the broker, and restarts it after a crash. It
 * does so while `<run>/<id>.supervisor` names this process. `stop` and `kill` remove that file
 * before they end the broker, so that the supervisor does not take the end for a crash.
 */
import { join } from 'node:path'
import { orNull } from '../base/or-null.ts'
import { pause, pollUntil } from '../host/clock.ts'
import { type PinnedFile, pinPath } from '../host/pinned-file.ts'
import type { DetachedProcess } from '../host/processes.ts'
import { findDirectory, isDisplaced } from './broker-identity.ts'
import {
  type BrokerProcess,
  type ClusterHost,
  nextPollMs,
  readStatus,
  runningProcess,
} from './brokers.ts'
import { ForegroundLink } from './foreground-link.ts'
import { type Home, supervisorPath } from './home.ts'
import { withFolders } from './prepare.ts'
import { noteBroker } from './previous-brokers.ts'
import { restartAfter } from './restart-policy.ts'
import { readKeptOverrides, readRecord, recordOverrides } from './settings/overrides.ts'
import { brokerCommand } from './start.ts'

export interface Supervised {
  readonly id: number
  readonly pid: number
  /** Whether the broker and this supervisor end with a `jackdaw start --foreground`. */
  readonly isForeground: boolean
  /** Writes a line to the broker's log. */
  readonly say: (line: string) => void
}

/** Runs until the broker ends without a crash, or its log directory is replaced. */
export async function supervise(
  host: ClusterHost,
  home: Home,
  supervised: Supervised,
): Promise<void> {
  const { id, pid, isForeground, say } = supervised
  let overrides = readRecord(home, id)?.overrides ?? []
  const link = isForeground ? await ForegroundLink.open(host, home) : null
  if (isForeground && link === null) return
  const { clock, disk, processes } = host
  const usable = withFolders(host, home)
  const path = supervisorPath(home, id)
  const mark = `${pid} ${processes.identity(pid)}\n`
  const isNamed = () => disk.stat(path) !== null && textOf(host, path) === mark
  let pin: PinnedFile | null = null
  // A restart would create an empty cluster, or open a backup that is still being copied.
  const isWanted = () => isNamed() && pin?.isInPlace() !== false && link?.isOpen !== false
  disk.replaceFile(path, Buffer.from(mark))
  let failures = 0
  try {
    for (;;) {
      const startedAt = clock.monotonic()
      const command = brokerCommand(host, usable, id)
      const child = await (link?.launch(id, overrides) ??
        processes.startDetached({ ...command, keepAlive: true }))
      const broker =
        (await waitUntilRunning(host, usable, id, child)) ?? findMissedRun(host, usable, id, child)
      const hasRun = broker !== null
      // A file in the log directory is pinned, so that emptying the directory counts too.
      if (hasRun) pin ??= orNull(() => pinPath(findMetaProperties(broker)))
      const { code, signal } = await child.ended
      const ranMs = clock.monotonic() - startedAt
      const restart = restartAfter({ code, isWanted: isWanted(), hasRun, ranMs, failures })
      if (restart === null) return
      failures = restart.failures
      say(`broker ${id} exited with ${signal ?? code}; restarting in ${restart.delayMs} ms`)
      // The user may stop or start the broker during the pause.
      await pollUntil(clock, () => !isWanted(), {
        timeoutMs: restart.delayMs,
        intervalMs: patienceMs,
      })
      if (!isWanted() || runningProcess(host, home, id) !== null) return
      // A broker that fails removes its record, like one that is stopped.
      overrides = readKeptOverrides(home, id) ?? overrides
      recordOverrides(host, home, id, overrides)
    }
  } finally {
    if (isNamed()) disk.remove(path)
    pin?.close()
    link?.close()
  }
}

const findMetaProperties = (broker: BrokerProcess): string =>
  join(findDirectory(broker), 'meta.properties')

const patienceMs = 50

/** Null if the broker ends before a poll finds it answering clients. */
async function waitUntilRunning(
  host: ClusterHost,
  home: Home,
  id: number,
  child: DetachedProcess,
): Promise<BrokerProcess | null> {
  let ended = false
  void child.ended.then(() => {
    ended = true
  })
  const began = host.clock.monotonic()
  while (!ended) {
    const brokerProcess = runningProcess(host, home, id)
    if (brokerProcess?.pid === child.pid && brokerProcess.state === 'running') {
      noteBroker(host, home, brokerProcess)
      return brokerProcess
    }
    await pause(host.clock, nextPollMs(host.clock.monotonic() - began))
  }
  return null
}

/**
 * Returns the status file of a broker that became ready and crashed between two polls. Returns null
 * if its log directory was replaced or emptied, because a restart would create an empty cluster.
 */
function findMissedRun(
  host: ClusterHost,
  home: Home,
  id: number,
  { pid }: DetachedProcess,
): BrokerProcess | null {
  const broker = readStatus(host, home, id)
  if (broker?.pid !== pid || broker.state !== 'running') return null
  return isDisplaced(broker) || host.disk.stat(findMetaProperties(broker)) === null ? null : broker
}

const textOf = ({ disk }: ClusterHost, path: string): string =>
  Buffer.from(disk.readFile(path)).toString()
