/**
 * Starts the brokers of a home. The home is locked meanwhile, so that two simultaneous starts
 * result in one cluster.
 */

import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { plural } from '../base/format.ts'
import { startWarnings } from '../broker/configs/start-warnings.ts'
import { readLog, rotateLog } from '../broker/log-rotation.ts'
import type { AttachedStart } from '../broker/main.ts'
import type { NewQuorum } from '../broker/quorum/format.ts'
import { openingPartitions } from '../broker/status-file.ts'
import { pause, pollUntil } from '../host/clock.ts'
import { DirectoryLocked } from '../host/directory-lock.ts'
import { makePrivateFolder } from '../host/private-folder.ts'
import { type Detached, type DetachedProcess, describeThisProcess } from '../host/processes.ts'
import { listAbandoned } from './addition-notes.ts'
import { addressIn, findPortDistance, keepPorts, ownListeners } from './addresses.ts'
import { findEvidence } from './broker-identity.ts'
import {
  answeringBrokers,
  type BrokerProcess,
  brokerIds,
  ClusterError,
  type ClusterHost,
  isSupervised,
  leaveAlone,
  nextPollMs,
  readStatus,
  runningProcess,
  settledStatusOf,
  statusOf,
} from './brokers.ts'
import { type ForegroundLink, foregroundGoneText, withForeground } from './foreground-link.ts'
import { assertNotGone, assertNotMoving } from './graduation.ts'
import {
  checkpointPath,
  dataPath,
  type Home,
  historyPath,
  logPath,
  propertiesPath,
  propertiesPattern,
  quorumSocketPattern,
  registryPath,
  remoteAccessPath,
  socketPath,
  statusFilePath,
  temporaryRoot,
} from './home.ts'
import { type Preparation, prepare, withFolders } from './prepare.ts'
import { awaitPreviousBrokers, noteBroker } from './previous-brokers.ts'
import { predictRegistryUrl } from './registry.ts'
import { forgetService, isServiceHome, rejectStoppedService } from './service.ts'
import {
  findOverrides,
  lastOwnOverride,
  type OverridesByBroker,
  readKeptOverrides,
  recordOverrides,
  recordPath,
} from './settings/overrides.ts'
import { checkProtection, noteProtection } from './settings/protection.ts'
import type { BrokerFailure, FailedHome } from './start-failure.ts'
import { readPlan } from './unfinished-home.ts'
import { assertUsablePath, isUsablePath } from './usable-path.ts'

export interface Start extends Omit<Preparation, 'all'> {
  /** By default, the brokers that the home has once it's locked. */
  readonly all?: readonly number[]
  /** By default, all. */
  readonly ids?: readonly number[] | undefined
  /** What these brokers get before `overrides`, unless their cluster is temporary and knows. */
  readonly inherited?: OverridesByBroker | undefined
  /**
   * If the home has brokers once it's locked, they replace `all` and `ids`. Another command may
   * have created a cluster of another size meanwhile.
   */
  readonly prefersExisting?: boolean
  /** Whether a supervisor restarts the brokers after a crash, or the IDs of those that have one. */
  readonly restart?: boolean | readonly number[]
  /** The brokers end with this process, however it ends, and may remove their home then. */
  readonly attached?: Attached | undefined
  /** Whether the caller runs the cluster in the foreground, and stops it if the start fails. */
  readonly isForeground?: boolean | undefined
  /** Without this, a start refuses a home whose service isn't running. */
  readonly replacesService?: boolean
  /** Whether to go on without the voters that don't run, if the others are no majority. */
  readonly forcesQuorum?: boolean | undefined
  /** Without this or `attached`, a start refuses to drop protection that an override gave. */
  readonly onUnprotected?: ((message: string) => void) | undefined
  /** The start fails if this rejects. */
  readonly interrupted?: Promise<never> | undefined
  /**
   * Called with the addresses of the brokers and of their schema registry before the start. Not
   * called if all brokers run already.
   */
  readonly onStarting?: (addresses: readonly string[], registryUrl: string | null) => void
  /** Called once a broker's process exists, which is before it answers. */
  readonly onLaunched?: ((id: number) => void) | undefined
  /**
   * Called for each configuration that a started broker does not know, and for each one that seems
   * to restrict clients but has no effect. `message` is `warning` after the broker's ID.
   */
  readonly onWarning?: (message: string, warning: string) => void
}

export interface Attached {
  readonly removesHome: boolean
}

/**
 * The time limit for a start. It begins again whenever the broker reports that it opens partitions.
 */
export const startTimeoutMs = 60_000
const readyWaitMs = 2000
const killWaitMs = 10_000
/** How long a failed start waits for its other brokers. Without a quorum, they never get ready. */
const othersWaitMs = 3000
const lockTimeoutMs = 90_000
const startBytes = 1024 * 1024

/** Starts the brokers that do not run, and waits until all of them answer. */
export const startBrokers = (
  host: ClusterHost,
  home: Home,
  start: Start = {},
): Promise<BrokerProcess[]> => withStartLock(host, home, () => startLocked(host, home, start))

/** Locks the home for a start, and for the decisions that lead to it. */
export function withStartLock<T>(
  host: ClusterHost,
  home: Home,
  work: () => Promise<T>,
): Promise<T> {
  return explainingFullDisk(
    home,
    makeRoom(host, home).then(() => withHome(host, home, work)),
  )
}

export const explainingFullDisk = <T>(home: FailedHome, work: Promise<T>): Promise<T> =>
  work.catch(async (error) => {
    throw (await import('./start-failure.ts')).explainFullDisk(error, home)
  })

/** Like `startBrokers`, inside `withStartLock` or in a new temporary home. */
export function startLocked(host: ClusterHost, home: Home, start: Start): Promise<BrokerProcess[]> {
  const { overrides = [], restart = false, attached, ports, onStarting } = start
  const { onWarning = () => {}, interrupted } = start
  // No other process knows a temporary home before its first start.
  const isUnknown = attached?.removesHome === true && host.disk.stat(home.run) === null
  const launch = async (link: ForegroundLink | null) => {
    if (start.isForeground && link === null) throw new ClusterError(foregroundGoneText)
    assertNotGone(host, home)
    const lacksService = link === null && isServiceHome(host, home)
    if (lacksService && !start.replacesService) throw rejectStoppedService(home)
    const plan = await readPlan(host, home)
    const planned = plan.ids
    const isUnfinished = planned.length > brokerIds(host, home).length
    const usesPlanned = start.prefersExisting
      ? planned.length > 0
      : isUnfinished && planned.some((id) => start.all?.includes(id) === false)
    const { all = planned, ids = all }: Start = usesPlanned ? {} : start
    const removed = ids.find((id) => !all.includes(id))
    if (removed !== undefined) throw new ClusterError(`there is no broker ${removed}`)
    if (!isUnknown) {
      await awaitPreviousBrokers(host, home, all)
      await settledStatusOf(host, home)
    }
    if (ports !== undefined) assertNoneRuns(host, home, '--port')
    const starting = ids.filter((id) => runningProcess(host, home, id) === null)
    const begun =
      planned.length > 1 && listAbandoned({ host, home }).length > 0
        ? (await import('./settings/first-start.ts')).prepareFirstStarts({ host, home })
        : null
    const inherited = new Map([...(begun?.inherited ?? []), ...(start.inherited ?? [])])
    const chosen = new Map(
      all.map((id, index) => {
        const given = ownListeners(overrides, findPortDistance(ports, index))
        return [id, [...findOverrides(host, home, id, inherited.get(id)), ...given]]
      }),
    )
    const overridesOf = (id: number) => chosen.get(id) ?? inherited.get(id) ?? []
    const waiting: WaitingProcesses = new Map()
    const launched: DetachedProcess[] = []
    let starts: Promise<BrokerProcess>[] = []
    let hasFailed = false
    const abandoned = new AbortController()
    try {
      if (attached !== undefined) {
        withFolders(host, home)
        for (const id of starting) {
          const logStart = beginLog(host, home, id)
          const child = await launchAttached(host, home, id, attached, overridesOf(id))
          waiting.set(id, { child, logStart })
          launched.push(child)
        }
      }
      for (const id of starting) assertConfigured(host, home, id)
      let newQuorum: NewQuorum | undefined
      // In a new temporary home, each broker formats its own directory, since it loads that code
      // anyway. Other homes outlive a failed start, so they must be formatted before it.
      const leaveToBrokers = (quorum: NewQuorum) => {
        newQuorum = quorum
      }
      const usable = await prepare(
        host,
        home,
        { ...start, all, plan, overrides: chosen.get(starting[0] ?? -1) ?? overrides },
        isUnknown ? leaveToBrokers : undefined,
      )
      const ended = ids.filter(
        (id) => (runningProcess(host, home, id)?.state ?? 'stopping') === 'stopping',
      )
      checkProtection(
        host,
        home,
        new Map(ended.map((id) => [id, overridesOf(id)])),
        start.onUnprotected ?? (attached && ((text) => onWarning(text, text))),
      )
      if (lacksService) {
        forgetService(host, home)
        start.onChanged?.(
          'this cluster belonged to a service; run "jackdaw stop" before you start that again',
        )
      }
      if (starting.length > 0) {
        onStarting?.(
          starting.map((id) => addressIn(host, home, id, overridesOf(id))),
          await predictRegistryUrl(host, home, overridesOf(starting[0]!)),
        )
      }
      const common = {
        attached,
        link,
        waiting,
        newQuorum,
        onWarning,
        onLaunched: start.onLaunched,
        abandoned: abandoned.signal,
      }
      const startOne = (id: number) =>
        startBroker(host, usable, {
          ...common,
          id,
          overrides: overridesOf(id),
          restart:
            begun?.supervised.includes(id) ||
            (typeof restart === 'boolean' ? restart : restart.includes(id)),
        }).catch(async (error) => {
          const { explainPortClash } = await import('./port-clash.ts')
          const started = new Map(starting.map((other) => [other, overridesOf(other)]))
          throw explainPortClash(host, home, started, error)
        })
      const mayLackQuorum = all.length > 1 && planned.length > 0
      const quorum = mayLackQuorum ? await import('./quorum-recovery.ts') : null
      // The brokers that stay stopped count too: they may be part of a commit's majority.
      await quorum?.checkVoters(host, home, [...new Set([...all, ...planned])])
      starts = ids.map(startOne)
      const first = Promise.all(starts)
      const stuck = await unlessInterrupted(
        quorum?.watchStart(host, home, { ids, started: first }) ?? Promise.resolve(null),
        interrupted,
      )
      if (quorum === null || stuck === null) return await unlessInterrupted(first, interrupted)
      if (stuck.absent.length > 0 && !start.forcesQuorum) {
        // The brokers keep waiting for the others.
        abandoned.abort()
        starts = []
        throw new ClusterError(quorum.describeQuorumPlan(stuck, home))
      }
      await quorum.giveOrders(host, home, stuck)
      await Promise.allSettled(starts)
      const others = stuck.present.filter((id) => !ids.includes(id))
      starts = ids.map(startOne)
      const again = Promise.all([...starts, ...others.map(startOne)])
      const brokers = await unlessInterrupted(again, interrupted)
      await quorum.awaitVoters(host, home, stuck.present)
      return brokers.slice(0, ids.length)
    } catch (error) {
      hasFailed = true
      const isExpected = error instanceof ClusterError || 'syscall' in Object(error)
      if (all.length === 1 || starts.length === 0 || !isExpected) throw error
      // Attached brokers end with this process, but others outlive a failed start.
      const detached = attached === undefined && !start.isForeground ? starting : []
      const failed = { ...home, isTemporary: attached?.removesHome }
      throw await describeFailedStart(host, failed, { ids, starts, detached })
    } finally {
      // A process that never got its arguments would wait forever. A temporary home is deleted
      // after a failure, and a broker that is still loading would create it again.
      const unused = [...waiting.values()].map(({ child }) => child)
      const unwanted = hasFailed && isUnknown ? launched : unused
      await Promise.all(unwanted.map((child) => killChild(host, child)))
    }
  }
  return attached === undefined ? withForeground(host, home, launch) : launch(null)
}

/** Even locking the home takes space. */
async function makeRoom(host: ClusterHost, home: Home): Promise<void> {
  const { disk } = host
  try {
    if (disk.stat(home.root) === null || disk.space(home.root).usableBytes >= startBytes) return
  } catch {
    // Not every file system reports its size, and the start explains a home that it can't read.
    return
  }
  const { freeSpace } = await import('../broker/recovery/free-space.ts')
  for (const id of brokerIds(host, home)) {
    if (runningProcess(host, home, id) === null) freeSpace(disk, dataPath(home, id))
  }
}

export const unlessInterrupted = <T>(work: Promise<T>, interrupted?: Promise<never>): Promise<T> =>
  interrupted === undefined ? work : Promise.race([work, interrupted])

async function describeFailedStart(
  host: ClusterHost,
  home: FailedHome,
  {
    ids,
    starts,
    detached,
  }: {
    ids: readonly number[]
    /** In the order of `ids`. At least one has failed. */
    starts: readonly Promise<BrokerProcess>[]
    detached: readonly number[]
  },
): Promise<ClusterError> {
  const failures: BrokerFailure[] = []
  const settled = Promise.all(
    starts.map((start, index) => start.catch((error) => failures.push({ id: ids[index]!, error }))),
  )
  // The others may be about to fail too.
  await waitAtMost(host, settled, detached.length > 0 ? othersWaitMs : 0)
  const { explainFailures } = await import('./start-failure.ts')
  // A broker has no status file while it loads, and one that has timed out still runs.
  const isLeft = (id: number) =>
    !failures.some((failure) => failure.id === id) || runningProcess(host, home, id) !== null
  const { findQuorumPlan, describeQuorumPlan } = await import('./quorum-recovery.ts')
  const plan = findQuorumPlan(statusOf(host, home))
  const advice = plan && describeQuorumPlan(plan, home)
  return explainFailures(failures, detached.filter(isLeft), home, advice)
}

async function killChild(host: ClusterHost, child: DetachedProcess): Promise<void> {
  // The process ID of a child that has ended may belong to another process.
  if ((await Promise.race([child.ended, null])) !== null) return
  await host.processes.signal(child.pid, 'SIGKILL')
  await waitAtMost(host, child.ended, killWaitMs)
}

/** With Kafka's defaults, the broker would create another cluster outside of the home. */
function assertConfigured({ disk }: ClusterHost, home: Home, id: number): void {
  const path = propertiesPath(home, id)
  if (disk.stat(path) === null) return
  const text = Buffer.from(disk.readFile(path)).toString()
  if (/[^\s\0]/.test(text.replace(/^\s*[#!].*/gm, ''))) return
  throw new ClusterError(
    `${path} is empty or has only comments\nRestore it from a backup, or copy another broker's file and change node.id, listeners and log.dirs. If this is the only broker, delete the file to get a new one, which keeps the data.`,
  )
}

export const refuseOtherSize = (home: Home, wanted: number | string, size: number): ClusterError =>
  new ClusterError(
    `--brokers ${wanted}: the cluster in ${home.root} has ${plural(size, 'broker')}\n` +
      'Run "jackdaw broker add" to add one, or use another --home for a new cluster.',
  )

export function assertNoneRuns(host: ClusterHost, home: Home, option: string): void {
  const running = brokerIds(host, home).filter((id) => runningProcess(host, home, id) !== null)
  if (running.length === 0) return
  throw new ClusterError(
    `${option} cannot be applied while brokers are running\nRun "jackdaw stop" first.`,
  )
}

/** Locks the home: nothing else can start, stop or remove its brokers until `run` ends. */
export async function withHome<T>(
  host: ClusterHost,
  home: Home,
  run: () => Promise<T> | T,
): Promise<T> {
  if (!isUsablePath(home.root) && brokerIds(host, home).length === 0) assertUsablePath(home)
  if (home.root === temporaryRoot()) makePrivateFolder(home.root)
  host.disk.makeDirectory(home.root)
  const began = host.clock.monotonic()
  const deadline = began + lockTimeoutMs
  for (;;) {
    try {
      const lock = host.disk.lock(home.root)
      try {
        return await run()
      } finally {
        lock.release()
      }
    } catch (error) {
      if (!(error instanceof DirectoryLocked)) throw error
      if (host.clock.monotonic() > deadline) throw new ClusterError(error.message)
    }
    await pause(host.clock, nextPollMs(host.clock.monotonic() - began))
  }
}

/**
 * Runs a checkpoint or a rollback with the brokers that answer. It locks the home, because two at
 * the same time would mix their data.
 */
export function withBrokers(
  host: ClusterHost,
  home: Home,
  work: (brokers: readonly BrokerProcess[]) => Promise<void>,
): Promise<void> {
  assertNotMoving(host, home)
  // The home of a temporary cluster that has ended must not be created again.
  if (answeringBrokers(host, home).length === 0) return work([])
  return withHome(host, home, () => work(answeringBrokers(host, home)))
}

/** `isSpread`: the cluster has brokers in other homes, which can only be reached over TCP. */
export function ownArguments(
  { disk }: Pick<ClusterHost, 'disk'>,
  home: Home,
  id: number,
  isSpread = false,
): string[] {
  const quorum = [
    // A broker finds the quorum through these nodes, whichever of them vote.
    `jackdaw.peers=${brokerIds({ disk }, home).join(',')}`,
    `jackdaw.controller.socket=${quorumSocketPattern(home)}`,
    `jackdaw.peer.file=${propertiesPattern(home)}`,
    `jackdaw.remote.file=${remoteAccessPath(home, id)}`,
  ]
  const own = [
    ...(isSpread ? [] : quorum),
    `jackdaw.socket=${socketPath(home, id)}`,
    `jackdaw.card.file=${statusFilePath(home, id)}`,
    `jackdaw.history.file=${historyPath(home, id)}`,
    `jackdaw.log.file=${logPath(home, id)}`,
    'jackdaw.end.sessions=true',
    `jackdaw.checkpoint.folder=${checkpointPath(home, id)}`,
    `jackdaw.registry.file=${registryPath(home)}`,
    `jackdaw.registry.program=${bundle({ disk }, 'jackdaw')}`,
    `jackdaw.registry.home=${home.root}`,
    // The port was chosen when the home was created.
    lastOwnOverride,
  ]
  return ['--config', propertiesPath(home, id), ...own.flatMap((each) => ['--override', each])]
}

/** For a broker whose overrides have been recorded. */
export const brokerArguments = (host: ClusterHost, home: Home, id: number): string[] => [
  ...ownArguments(host, home, id),
  ...['--overrides-file', recordPath(home, id)],
]

async function startBroker(
  host: ClusterHost,
  home: Home,
  {
    id,
    overrides,
    restart,
    attached,
    link,
    waiting,
    newQuorum,
    onWarning,
    onLaunched,
    abandoned,
  }: {
    id: number
    overrides: readonly string[]
    restart: boolean
    attached: Attached | undefined
    link: ForegroundLink | null
    waiting: WaitingProcesses
    newQuorum: NewQuorum | undefined
    onWarning: NonNullable<Start['onWarning']>
    onLaunched: Start['onLaunched']
    abandoned: AbortSignal
  },
): Promise<BrokerProcess> {
  const locking = runningProcess(host, home, id)
  if (locking?.hasNoStatusFile && (await findEvidence(host, locking)) === null) {
    clearDeadLock(host, locking.dataDirectory)
  }
  const there = runningProcess(host, home, id)
  if (there?.hasNoStatusFile) {
    throw new ClusterError(
      `${there.dataDirectory} is in use by process ${there.pid}, which has no status file in ` +
        `${home.run}\nRun "jackdaw stop ${id}" first.`,
    )
  }
  if (there !== null && there.state !== 'stopping' && restart && !isSupervised(host, home, id)) {
    throw new ClusterError(
      `broker ${id} is already running without a supervisor\n` +
        `Run "jackdaw stop ${id}", then start it with --restart.`,
    )
  }
  if (there?.state === 'running') return there
  // A stopping broker cannot be used. Wait for its end, and start a new one.
  if (there?.state === 'stopping') await waitForEnd(host, home, id)
  const kept = readKeptOverrides(home, id)
  const watched = { ...home, isTemporary: attached?.removesHome || Boolean(kept) }
  if (there?.state === 'starting') {
    const logStart = measureLog(host, home, id)
    return waitUntilRunning(host, watched, { id, child: null, logStart, abandoned })
  }
  const logStart = waiting.get(id)?.logStart ?? beginLog(host, home, id)
  // A supervisor that waits before its next attempt must not start the broker, too.
  leaveAlone(host, home, id)
  const previous = readStatus(host, home, id)
  const temporary = attached?.removesHome
    ? { home: home.root, owner: describeThisProcess() }
    : undefined
  recordOverrides(host, home, id, overrides, temporary && { temporary })
  // A temporary cluster keeps its overrides.
  const undoNote = (temporary ?? kept) ? null : noteProtection(host, home, id, overrides)
  let child: DetachedProcess
  if (restart) {
    const supervisor = supervisorCommand(host, home, id, link !== null)
    child = await host.processes.startDetached(supervisor)
  } else if (attached === undefined) {
    child = await (link?.launch(id, overrides) ??
      host.processes.startDetached(brokerCommand(host, home, id)))
  } else {
    child = waiting.get(id)?.child ?? (await launchAttached(host, home, id, attached))
    waiting.delete(id)
    const args = brokerArguments(host, home, id)
    const node = newQuorum?.nodes.find((voter) => voter.id === id)
    const order: AttachedStart = { args, format: newQuorum && node && { node, quorum: newQuorum } }
    child.send(`${JSON.stringify(order)}\n`)
  }
  onLaunched?.(id)
  const broker = await waitUntilRunning(host, watched, {
    id,
    child,
    logStart,
    previous,
    abandoned,
  }).catch((error) => {
    // An invalid override must not fail every later start of a temporary broker.
    const hasEnded = !abandoned.aborted && runningProcess(host, home, id) === null
    if (kept && hasEnded && host.disk.stat(home.run)) recordOverrides(host, home, id, kept)
    if (hasEnded && host.disk.stat(home.run)) undoNote?.()
    throw error
  })
  if (temporary ?? kept) keepPorts(host, home, broker)
  else noteBroker(host, home, broker)
  const marks = Object.values(startWarnings)
  for (const text of logSince(host, home, { id, logStart }).split('"')) {
    if (marks.some((mark) => text.includes(mark))) onWarning(`broker ${id}: ${text}`, text)
  }
  return broker
}

/** Only taking the lock can prove that its holder has ended. */
function clearDeadLock({ disk }: ClusterHost, directory: string): void {
  try {
    disk.lock(directory).release()
  } catch (error) {
    throw error instanceof DirectoryLocked ? new ClusterError(error.message) : error
  }
}

async function waitForEnd(host: ClusterHost, home: Home, id: number): Promise<void> {
  const hasEnded = () => runningProcess(host, home, id) === null
  await pollUntil(host.clock, hasEnded, { timeoutMs: startTimeoutMs, intervalMs: nextPollMs })
}

async function waitUntilRunning(
  host: ClusterHost,
  home: FailedHome,
  {
    id,
    child,
    logStart,
    previous,
    abandoned,
  }: {
    id: number
    child: DetachedProcess | null
    logStart: number
    previous?: BrokerProcess | null
    abandoned: AbortSignal
  },
): Promise<BrokerProcess> {
  let ended = false
  child?.ended.then(() => {
    ended = true
  })
  const began = host.clock.monotonic()
  let deadline = began + startTimeoutMs
  let readUpTo = logStart
  // Polling would take CPU time from the brokers. A slow start needs the checks below.
  if (child?.ready) await waitAtMost(host, child.ready, readyWaitMs)
  for (;;) {
    abandoned.throwIfAborted()
    const found = runningProcess(host, home, id)
    // For a moment, the new broker holds the lock on a file that still names the previous one.
    const isPrevious = found?.pid === previous?.pid && found?.startedAt === previous?.startedAt
    const brokerProcess = isPrevious ? null : found
    if (brokerProcess?.state === 'running') return brokerProcess
    // Another process started this broker. It has failed if its status file is gone.
    if (brokerProcess === null && (ended || child === null)) {
      const log = logSince(host, home, { id, logStart })
      const { explainExit } = await import('./start-failure.ts')
      throw explainExit(home, id, log, await child?.ended)
    }
    if (host.clock.monotonic() > deadline) {
      const news = logSince(host, home, { id, logStart: readUpTo })
      if (news.includes(openingPartitions)) {
        readUpTo += Buffer.byteLength(news)
        deadline += startTimeoutMs
        continue
      }
      const { explainSilence } = await import('./start-failure.ts')
      throw explainSilence(home, id, news, startTimeoutMs)
    }
    await pause(host.clock, nextPollMs(host.clock.monotonic() - began))
  }
}

function waitAtMost(
  { clock }: ClusterHost,
  event: Promise<unknown>,
  limitMs: number,
): Promise<void> {
  return new Promise((resolve) => {
    const cancel = clock.schedule(limitMs, resolve, { keepAlive: true })
    void event.then(cancel).then(resolve)
  })
}

const measureLog = ({ disk }: ClusterHost, home: Home, id: number): number =>
  disk.stat(logPath(home, id))?.size ?? 0

/** Returns where the next process's output begins. Call it first: a process may fail at once. */
function beginLog(host: ClusterHost, home: Home, id: number): number {
  rotateLog(host.disk, logPath(home, id))
  return measureLog(host, home, id)
}

/** What the broker wrote to its log in this start. */
function logSince(
  { disk }: ClusterHost,
  home: Home,
  { id, logStart }: { id: number; logStart: number },
): string {
  return readLog(disk, logPath(home, id), logStart).toString()
}

export function brokerCommand(host: ClusterHost, home: Home, id: number): Detached {
  return command(home, id, [bundle(host, 'broker'), ...brokerArguments(host, home, id)])
}

/** The processes of attached brokers that do not have their arguments yet, by broker. */
type WaitingProcesses = Map<number, { child: DetachedProcess; logStart: number }>

/**
 * Starts the process of an attached broker, which loads its code and then waits for its arguments.
 * Loading takes longer than preparing the home, and both can happen at the same time.
 */
export function launchAttached(
  host: ClusterHost,
  home: Home,
  id: number,
  { removesHome }: Attached,
  unrecordedOverrides: readonly string[] = [],
): Promise<DetachedProcess> {
  const args = [bundle(host, 'broker'), `--attached=${removesHome ? home.root : ''}`]
  return host.processes.startDetached({
    ...command(home, id, args, unrecordedOverrides),
    isAttached: true,
  })
}

function supervisorCommand(
  host: ClusterHost,
  home: Home,
  id: number,
  isForeground: boolean,
): Detached {
  const options = ['--home', home.root]
  if (isForeground) options.push('--foreground')
  return command(home, id, [bundle(host, 'jackdaw'), 'supervise', String(id), ...options])
}

const command = (
  home: Home,
  id: number,
  args: readonly string[],
  overrides: readonly string[] = [],
): Detached => ({
  file: process.execPath,
  args,
  outputFile: logPath(home, id),
  cwd: home.root,
  settings: { files: [propertiesPath(home, id), recordPath(home, id)], overrides },
})

/** The bundles are in one folder. When this runs from the sources, they are in dist/. */
export function bundle({ disk }: Pick<ClusterHost, 'disk'>, name: string): string {
  const here = dirname(fileURLToPath(import.meta.url))
  const beside = join(here, `${name}.cjs`)
  return disk.stat(beside) !== null ? beside : join(here, '..', '..', 'dist', `${name}.cjs`)
}
