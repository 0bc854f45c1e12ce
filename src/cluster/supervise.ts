/**
 * The supervisor of one broker: a process that starts the broker, and restarts it after a crash. It
 * does so while `<run>/<id>.supervisor` names this process. `stop` and `kill` remove that file
 * before they end the broker, so that the supervisor does not take the end for a crash.
 */
import { pause, pollUntil } from '../host/clock.ts'
import type { DetachedProcess } from '../host/processes.ts'
import { type ClusterHost, pollMs, runningProcess } from './brokers.ts'
import { type Home, supervisorPath } from './home.ts'
import { withFolders } from './prepare.ts'
import { noteBroker } from './previous-brokers.ts'
import { restartAfter } from './restart-policy.ts'
import { brokerCommand } from './start.ts'

export interface Supervised {
  readonly id: number
  readonly overrides: readonly string[]
  readonly pid: number
  /** Writes a line to the broker's log. */
  readonly say: (line: string) => void
}

/** Runs until the broker ends without a crash. */
export async function supervise(
  host: ClusterHost,
  home: Home,
  supervised: Supervised,
): Promise<void> {
  const { id, overrides, pid, say } = supervised
  const { clock, disk, processes } = host
  const usable = withFolders(host, home)
  const path = supervisorPath(home, id)
  const mark = `${pid} ${processes.identity(pid)}\n`
  const isWanted = () => disk.stat(path) !== null && textOf(host, path) === mark
  disk.replaceFile(path, Buffer.from(mark))
  let failures = 0
  try {
    for (;;) {
      const startedAt = clock.monotonic()
      const command = brokerCommand(host, usable, id, overrides)
      const child = await processes.startDetached({ ...command, keepAlive: true })
      const hasRun = await waitUntilRunning(host, usable, id, child)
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
    }
  } finally {
    if (isWanted()) disk.remove(path)
  }
}

const patienceMs = 50

/** Whether the broker answers clients before it ends. */
async function waitUntilRunning(
  host: ClusterHost,
  home: Home,
  id: number,
  child: DetachedProcess,
): Promise<boolean> {
  let ended = false
  void child.ended.then(() => {
    ended = true
  })
  while (!ended) {
    const brokerProcess = runningProcess(host, home, id)
    if (brokerProcess?.pid === child.pid && brokerProcess.state === 'running') {
      noteBroker(host, home, brokerProcess)
      return true
    }
    await pause(host.clock, pollMs)
  }
  return false
}

const textOf = ({ disk }: ClusterHost, path: string): string =>
  Buffer.from(disk.readFile(path)).toString()
