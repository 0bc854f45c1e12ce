/** Pauses brokers and lets them continue. */
import { pauseMarkerPath } from '../broker/status-file.ts'
import { pause, pollUntil } from '../host/clock.ts'
import {
  canPollProcesses,
  isAlive,
  nullDevice,
  type RecordedProcess,
  statOf,
} from '../host/processes.ts'
import {
  type BrokerProcess,
  ClusterError,
  type ClusterHost,
  isBrokerPaused,
  nextPollMs,
  runningProcess,
  signalBroker,
} from './brokers.ts'
import { type Home, statusFilePath } from './home.ts'
import { bundle } from './start.ts'

/**
 * Resolves when the process has paused or continued. Returns false if it was already in that state.
 */
export async function pauseOrResume(
  host: ClusterHost,
  home: Home,
  id: number,
  signal: 'SIGSTOP' | 'SIGCONT',
): Promise<boolean> {
  const brokerProcess = runningProcess(host, home, id)
  if (brokerProcess === null) throw new ClusterError(`broker ${id} is not running`)
  const { processes, clock, disk } = host
  const wanted = signal === 'SIGSTOP'
  const wasSo = isBrokerPaused(host, home, brokerProcess) === wanted
  await signalBroker(host, brokerProcess, signal)
  // After the signal, or a broker that has just resumed could remove the new marker.
  if (!canPollProcesses() && disk.stat(home.run) !== null) {
    const marker = pauseMarkerPath(statusFilePath(home, id))
    if (wanted) disk.writeFile(marker, Buffer.from(`${brokerProcess.pid}\n`))
    else disk.remove(marker)
  }
  const { pid } = brokerProcess
  // Under a tracer such as strace, a stopped process has the state `t`.
  const isDone = () =>
    processes.isPaused(pid) !== !wanted ||
    !isAlive(processes, brokerProcess) ||
    (wanted && statOf(pid)?.state === 't')
  await pollUntil(clock, isDone, { timeoutMs: Number.POSITIVE_INFINITY, intervalMs: nextPollMs })
  if (wanted && !wasSo) await startWatcher(host, brokerProcess)
  return !wasSo
}

export interface Watched {
  readonly broker: RecordedProcess
  readonly starter: RecordedProcess
}

const watchEveryMs = 200

/**
 * A broker that ends with its starter cannot do so while it is paused. So another process waits for
 * the end of the starter.
 */
async function startWatcher(host: ClusterHost, broker: BrokerProcess): Promise<void> {
  const { starter, pid, identity } = broker
  if (starter === undefined) return
  const watched: Watched = { broker: { pid, identity }, starter }
  await host.processes.startDetached({
    file: process.execPath,
    args: [bundle(host, 'jackdaw'), 'watch-paused', JSON.stringify(watched)],
    // The cluster's own folder may be removed at any time.
    outputFile: nullDevice,
    cwd: '/',
  })
}

/** Lets a paused broker continue when its starter has ended. Resolves when nobody is paused. */
export async function watchPaused(
  { processes, clock }: Pick<ClusterHost, 'processes' | 'clock'>,
  { broker, starter }: Watched,
): Promise<void> {
  while (isAlive(processes, broker) && processes.isPaused(broker.pid) !== false) {
    if (!isAlive(processes, starter)) {
      await processes.signal(broker.pid, 'SIGCONT')
      return
    }
    await pause(clock, watchEveryMs)
  }
}
