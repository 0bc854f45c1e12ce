/** Decides when a service has finished its input, or has stopped making progress. */
import type { Baseline } from './judge/baseline.ts'
import { listRows, readCount } from './judge/check-output.ts'
import { compareOutput } from './judge/compare.ts'
import { crashLoopExits, judge, listWaiting } from './judge/judge.ts'
import { checkTopic, isCommitted, isFetched, type Recording } from './judge/recording.ts'
import type { Run } from './run.ts'

/** How slow the service is without faults. All time limits grow with it. */
export interface Pace {
  /** The longest time without output or a commit. */
  readonly pauseMs: number
  /** The longest time between commits. */
  readonly commitGapMs: number
  /** The longest wait for the next output record. */
  readonly outputGapMs: number
}

export interface Expectation {
  readonly baseline: Baseline
  readonly pace: Pace
}

/** A service that keeps exiting at a bad record isn't backing off, so it gets less time. */
const crashLoopPatienceShare = 1 / 3
/** Kafka Streams commits every 30 s by default. */
const firstCommitPatienceMs = 35_000
/** The default in most clients. */
const autoCommitMs = 5000
const laterCommitPatienceMs = 12_000
/** How long output may still arrive after the last commit. */
const stragglersMs = { baseline: 1000, missing: 3000 }
/** How long the baseline waits for output from a service with an outbox or a retry topic. */
const deferredOutputMs = 12_000
/** The drill reads the output with a small delay. */
const readDelayMs = 300
const checkIntervalMs = 500
const checksMax = 60
const baselineMsMax = 30 * 60_000

/** Only the drill's records count, because a service may requeue a record indefinitely. */
const countCommitted = (recording: Recording): number =>
  recording.sent.filter((record) => isCommitted(recording, record)).length

/** Measures the time since a number last rose to a new high. */
class Stopwatch {
  longestMs = 0
  readonly #run: Run
  #high = Number.NEGATIVE_INFINITY
  #since: number

  constructor(run: Run) {
    this.#run = run
    this.#since = run.activeMs
  }

  read(progress: number): number {
    const elapsedMs = this.#run.activeMs - this.#since
    if (progress <= this.#high) return elapsedMs
    this.#high = progress
    this.#since = this.#run.activeMs
    this.longestMs = Math.max(this.longestMs, elapsedMs)
    return 0
  }
}

/**
 * Waits for the end of a run without faults. `outputCount` is that of an earlier run. Without that
 * much output, it waits for at least `settleMs` after the last commit.
 */
export async function finishBaseline(
  run: Run,
  outputCount: number | null,
  settleMs: number,
): Promise<Pace> {
  const { cluster, check, writes, reset, patienceMs } = run.setup
  const [activity, commits, output] = [new Stopwatch(run), new Stopwatch(run), new Stopwatch(run)]
  let committedAt: number | null = null
  await run.until(
    async () => {
      await run.refreshTimeline()
      const recording = await run.observe()
      const { sent, written } = recording
      const committed = countCommitted(recording)
      commits.read(committed)
      const lastOutputAt = run.activeMs - output.read(written.length)
      const fetched = sent.filter((record) => isFetched(recording, record)).length
      const quietMs = activity.read(committed + written.length + fetched)
      if (check === null && outputCount && written.length === outputCount)
        return quietMs > stragglersMs.baseline / 4
      if (sent.every((record) => isCommitted(recording, record))) {
        // A service may write long after it has committed, or never stop writing.
        committedAt ??= run.activeMs
        const waitedMs = run.activeMs - committedAt
        if (waitedMs < settleMs) return false
        const relayed = run.listRelayed()
        if (relayed.some(({ isPending }) => isPending) && waitedMs < patienceMs) return false
        if (waitedMs > firstCommitPatienceMs) return true
        if (writes.length > 0 && check === null && written.length === 0) return false
        const mayDefer =
          relayed.length > 0 ||
          written.length < (outputCount ?? 0) ||
          (writes.length > 0 && reset !== null) ||
          lastOutputAt > committedAt + readDelayMs
        return (
          quietMs > (mayDefer ? deferredOutputMs : stragglersMs.baseline) &&
          (await cluster.haveTransactionsEnded())
        )
      }
      if (fetched < sent.length) return quietMs > patienceMs
      return (
        quietMs >
        (committed > 0
          ? Math.max(laterCommitPatienceMs, 2 * commits.longestMs)
          : firstCommitPatienceMs)
      )
    },
    baselineMsMax,
    100,
  )
  // The timer may have started long before the first record arrived.
  const commitGapMs = Math.max(commits.longestMs, run.timeline.hasTimedCommit ? autoCommitMs : 0)
  await untilCheckIsSteady(run)
  run.endedAt = run.setup.clock.now()
  await run.stop()
  return { pauseMs: activity.longestMs, commitGapMs, outputGapMs: output.longestMs }
}

/** A service may commit before its database has everything. */
async function untilCheckIsSteady(run: Run): Promise<void> {
  if (run.setup.check === null) return
  let last: string | null = null
  for (let attempt = 0; attempt < checksMax; attempt++) {
    const { lines, failure } = await run.runCheck()
    const state = `${failure === null} ${/^\s*\d+\s*$/.test(lines.join()) ? lines[0] : lines.length}`
    if (state === last) return
    last = state
    await run.wait(checkIntervalMs)
  }
}

/** The baseline without what only `--check` can see. */
const selectLive = (baseline: Baseline): Baseline => ({
  ...baseline,
  topics: baseline.topics.filter(({ topic }) => topic !== checkTopic),
})

/** Whether the output topics show how far the service has got. */
export function isTraceable({ baseline }: Expectation): boolean {
  const records = selectLive(baseline).topics.flatMap((topic) => topic.records)
  return records.some(({ source }) => source !== null)
}

/** The input records that have been sent, and whose output is still missing. */
export function listUnwritten({ baseline }: Expectation, recording: Recording): Recording['sent'] {
  const missing = new Set(
    compareOutput(selectLive(baseline), recording).missing.map(({ source }) => source),
  )
  return recording.sent.filter(({ index }) => missing.has(index))
}

export async function isDrained(run: Run, expectation: Expectation): Promise<boolean> {
  if (isTraceable(expectation)) return listUnwritten(expectation, await run.observe()).length === 0
  await run.refreshTimeline()
  return listWaiting(expectation.baseline, await run.observe()).length === 0
}

/** Waits until the service has processed what has been sent so far. False if it doesn't. */
export async function drain(run: Run, expectation: Expectation): Promise<boolean> {
  const stopwatch = new Stopwatch(run)
  let isDone = false
  await run.until(
    async () => {
      isDone = await isDrained(run, expectation)
      const { recording } = run
      const quietMs = stopwatch.read(countCommitted(recording) + recording.written.length)
      return isDone || quietMs > 5000 + 1.5 * expectation.pace.pauseMs
    },
    run.setup.patienceMs + run.position * expectation.pace.pauseMs,
  )
  return isDone
}

/** Only a commit says that the service considers a record done. A fetch doesn't. */
export const needsPatience = ({ baseline }: Expectation): boolean =>
  baseline.committedInputs.size === 0

/**
 * Waits until nothing more will change the verdict, and stops the service. With `isPatient`,
 * missing output gets all of `--patience`, even if its input is committed.
 */
export async function finishDrill(
  run: Run,
  { baseline, pace }: Expectation,
  isPatient: boolean,
): Promise<void> {
  const { cluster, check, exactlyOnce, patienceMs } = run.setup
  const live = selectLive(baseline)
  const isSelfEvident = check === null && live.topics.some(({ records }) => records.length > 0)
  const graceMs = isPatient
    ? patienceMs
    : stragglersMs.missing + Math.max(pace.pauseMs / 2, 1.5 * pace.outputGapMs)
  const [progress, activity] = [new Stopwatch(run), new Stopwatch(run)]
  let isComplete = false
  let refreshedAt = Number.NEGATIVE_INFINITY
  let checked = 0

  async function isOver(): Promise<boolean> {
    const isDue = run.activeMs - refreshedAt > checkIntervalMs
    if (isDue) {
      await run.refreshTimeline()
      refreshedAt = run.activeMs
    }
    const recording = await run.observe()
    const { missing, changed, topics } = compareOutput(live, recording)
    const waiting = listWaiting(baseline, recording).length
    const stalledMs = progress.read(countCommitted(recording) + checked - missing.length - waiting)
    const quietMs = activity.read(countCommitted(recording) + checked + recording.written.length)
    const hasBadRecord = recording.sent.some(
      (record) => record.index < 0 && !isCommitted(recording, record),
    )
    // A replay that is under way may still put the order right.
    isComplete =
      isSelfEvident &&
      missing.length + changed.length === 0 &&
      !judge(live, recording).findings.some(({ problem }) => problem === 'reordered')
    if (isComplete) {
      const hasDuplicates = topics.some(({ duplicates }) => duplicates.length > 0)
      // Uncommitted input may still be duplicated, and a bad record may still cause a crash loop.
      const mayCrash = hasBadRecord && (recording.exits > 0 || quietMs < stragglersMs.baseline)
      if (!mayCrash && (!exactlyOnce || hasDuplicates || waiting === 0)) return true
    } else if (waiting === 0) {
      if (check === null && !isSelfEvident) return true
      if (check !== null && isDue) {
        const withCheck = await run.observeCheck()
        checked = Math.max(checked, readCount(withCheck) ?? listRows(withCheck).length)
        const { findings, changed: changedRows } = judge(baseline, withCheck)
        if (changedRows === 0 && findings.every(({ problem }) => problem === 'duplicated'))
          return true
      }
      if (quietMs >= graceMs && (await cluster.haveTransactionsEnded())) return true
    }
    const share = hasBadRecord && recording.exits >= crashLoopExits ? crashLoopPatienceShare : 1
    return stalledMs > share * patienceMs + 2 * pace.pauseMs + 4 * run.startupMs
  }

  await run.until(isOver, Number.POSITIVE_INFINITY, 60)
  run.endedAt = Math.min(run.endedAt, run.setup.clock.now())
  if (isComplete && !exactlyOnce) return run.service.kill()
  // An orderly shutdown may still deliver what looks lost.
  await run.stop()
}

/**
 * Gives records that look lost a last chance, and stops the service again. A correct service may
 * have committed them because they're safe in an outbox or a retry topic.
 */
export async function awaitLateOutput(run: Run, expectation: Expectation): Promise<void> {
  const { check, reset, patienceMs } = run.setup
  const { baseline, pace } = expectation
  run.note('process', 'Output is missing, so the service gets a restart to deliver it')
  await run.service.start()
  await run.untilReading()
  const stopwatch = new Stopwatch(run)
  let hasArrived = false
  await run.until(
    async () => {
      await run.refreshTimeline()
      const recording = await run.observe()
      const { findings } = judge(baseline, check === null ? recording : await run.observeCheck())
      const lost = findings.find(({ problem }) => problem === 'lost')
      hasArrived = lost === undefined
      // Stored records may have a retry time, which a restart doesn't bring forward.
      const isStored = reset !== null || run.listRelayed().some(({ isPending }) => isPending)
      const limitMs = (isStored ? patienceMs : stragglersMs.baseline) + 1.5 * pace.outputGapMs
      return lost === undefined || stopwatch.read(-lost.count) > limitMs
    },
    Number.POSITIVE_INFINITY,
    checkIntervalMs,
  )
  await (hasArrived ? finishDrill(run, expectation, needsPatience(expectation)) : run.stop())
}
