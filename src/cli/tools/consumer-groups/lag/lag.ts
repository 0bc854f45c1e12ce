/**
 * The lag reports of `--describe`: `--watch`, `--until-lag`, `--max-lag`, `--max-time-lag` and
 * `--output prometheus`. See docs/concepts/lag.md.
 */

import { terminalText } from '../../../../base/terminal-text.ts'
import { describeMissingDetail } from '../../../../client/details.ts'
import type { QuorumOutage } from '../../../../client/quorum-outage.ts'
import { within } from '../../../../client/within.ts'
import { textOf } from '../../../../compat/exceptions.ts'
import { refused } from '../../../../compat/tool-error.ts'
import { pause } from '../../../../host/clock.ts'
import { checkQuorum } from '../../../../inspect/check-quorum.ts'
import { Denials } from '../../../../inspect/denials.ts'
import { formatOutage } from '../../../../inspect/judgment.ts'
import { findOverdueMs, type Patience } from '../../../../inspect/lag/answers.ts'
import type { Limits } from '../../../../inspect/lag/limits.ts'
import { failureOf } from '../../../../inspect/lag/offsets.ts'
import { GroupTracker } from '../../../../inspect/lag/tracker.ts'
import { isErrorIn, KafkaError } from '../../../../protocol/errors.ts'
import { isGate } from '../../../groups/checks.ts'
import type { Run } from '../../../groups/requests.ts'
import type { Options } from '../../../options/options.ts'
import { warnAboutData } from '../../../output/data-warning.ts'
import { shows } from '../../../output/display.ts'
import { chosenForm } from '../../../output/form.ts'
import { jsonLine } from '../../../output/json.ts'
import { getWidth, wrapProse } from '../../../output/prose.ts'
import { inTurn, redrawn } from '../../../output/screen.ts'
import { toned } from '../../../output/sheet.ts'
import { formatNotes } from '../../../output/table.ts'
import { commandName, exitCodeOf, type Machine, type Signal } from '../../../run/machine.ts'
import { durationMs } from '../../../time/duration.ts'
import type { ConsumerGroupsOption } from '../declaration.ts'
import { formatLagScreen } from '../describe/lag-table.ts'
import { measureCurrent } from './current.ts'
import { lagJson } from './json.ts'
import {
  createMeter,
  isForScreen,
  type Measurement,
  type Meter,
  withoutFigures,
} from './measure.ts'
import {
  awaitsFetch,
  listGaps,
  listStartingGroups,
  listUnchecked,
  listViolations,
} from './obstacles.ts'
import { prometheusText } from './prometheus.ts'
import { confirmScope } from './scope.ts'
import { formatWarnings, lagText, lagTextWithin } from './text.ts'

export async function lag(request: Run): Promise<number> {
  const { options, admin, machine } = request
  const meter = createMeter(request)
  if (options.has('watch')) return watch(request, meter)
  if (options.has('until-lag')) return until(request, meter)
  const limits = { ...limitsOf(options), countsDeleted: true }
  const listDoubts = (found: Measurement) =>
    isGate(request) ? listUnchecked(found, request) : listGaps(found)
  const passes = (found: Measurement) =>
    listViolations(found, limits, request).length + listDoubts(found).length === 0
  const begin = () => meter.measure({ mustConfirm: isGate(request) })
  const gate = { cluster: admin.cluster, meter, begin, passes }
  const deadline = machine.clock.monotonic() + admin.timeoutMs
  let measurement = await (isGate(request) ? measureCurrent(gate) : begin())
  // A batch may never fit a quota, so the attempts end with the timeout.
  while (awaitsFetch(measurement, limits, request)) {
    if (machine.clock.monotonic() + intervalOf(options) > deadline) break
    await pause(machine.clock, intervalOf(options))
    measurement = await measureCurrent(gate)
  }
  const { groups } = measurement.report
  const violations = listViolations(measurement, limits, request)
  const gaps = listDoubts(measurement)
  machine.stdout.write(formatOutcome(measurement, violations.length + gaps.length === 0, request))
  // Prometheus output can't include explanatory sentences.
  const isMetrics = options.text('output') === 'prometheus'
  const notes = isMetrics ? formatWarnings(groups) : []
  warn([...violations, ...gaps, ...notes], machine)
  if (violations.length > 0) return 1
  if (!isGate(request)) return 0
  if (gaps.length > 0) return 2
  warnIfUnconfirmed(measurement, machine)
  return 0
}

/** Only a terminal gets the command's name before each line. */
export function warn(lines: readonly string[], machine: Machine): void {
  for (const line of lines) {
    if (shows('remarks', machine))
      warnAboutData(machine, commandName('consumer-groups', machine), line)
    else machine.stderr.write(`${terminalText(line)}\n`)
  }
}

const listMissingDetails = ({ cluster }: Run['admin']): string[] =>
  cluster.details.listUnanswered().map(describeMissingDetail)

function warnIfUnconfirmed({ scope }: Measurement, machine: Machine): void {
  if (scope.doubt) warn([`couldn't confirm that every group was listed: ${scope.doubt}`], machine)
}

function limitsOf(options: Options<ConsumerGroupsOption>): Limits {
  const time = options.text('max-time-lag')
  return {
    lag: notNegative(options, 'max-lag'),
    timeLagMs: time === undefined ? undefined : durationMs(time, 'max-time-lag'),
  }
}

export const parseAwaitedLimits = (options: Options<ConsumerGroupsOption>): Limits => ({
  ...limitsOf(options),
  lag: notNegative(options, 'until-lag'),
})

function notNegative(
  options: Options<ConsumerGroupsOption>,
  name: ConsumerGroupsOption,
): bigint | undefined {
  const value = options.long(name)
  if (value !== undefined && value < 0n) {
    throw refused(`--${name} must be a non-negative integer, not "${value}"`)
  }
  return value
}

/** A terminal gets the screen of `jackdaw lag`. Standard error says why a gate hasn't passed. */
function formatOutcome(measurement: Measurement, hasPassed: boolean, request: Run): string {
  const { machine } = request
  if (!isForScreen(request)) return shown(measurement, request)
  const groups = measurement.sample.groups.map((group) => new GroupTracker().add(0, group))
  const existing = groups.filter(({ state }) => state !== 'Dead')
  if (existing.length < groups.length && existing.length === 0) return ''
  const isMeasured = hasPassed && groups.some(({ rows }) => rows.length > 0)
  const verdict = isMeasured ? [toned('The measured lag is within the limit.', 'good')] : []
  return formatLagScreen(existing, measurement.scope, request) + formatNotes(verdict, machine)
}

function shown(
  measurement: Measurement,
  { options, machine, admin }: Run,
  outage: QuorumOutage | null = null,
): string {
  const { report } = measurement
  const { unlisted } = measurement.scope
  if (options.text('output') === 'prometheus') return prometheusText(report, unlisted.length)
  if (chosenForm(options, machine) === 'json') return jsonLine(lagJson(report, unlisted))
  const top = options.has('watch') ? positive(options, 'top') : Number.POSITIVE_INFINITY
  if (!isInPlace(options, machine)) return lagText(report.groups, { top, machine })
  // A redraw erases the last column of a full line.
  const what = {
    top,
    machine,
    missing: [
      ...(outage ? wrapProse(formatOutage(outage), getWidth(machine.stdout) - 1) : []),
      ...listGaps(measurement),
      ...listMissingDetails(admin).flatMap((text) => wrapProse(text, getWidth(machine.stdout) - 1)),
    ],
  }
  // The cursor needs the last line of the screen.
  return lagTextWithin(machine.stdout.rows() - 1, report.groups, what)
}

const isInPlace = (options: Options<ConsumerGroupsOption>, machine: Machine): boolean =>
  options.has('watch') && shows('layout', machine) && chosenForm(options, machine) === 'table'

function positive(options: Options<ConsumerGroupsOption>, name: ConsumerGroupsOption): number {
  const value = options.integer(name)!
  if (value > 0) return value
  throw refused(`--${name} must be a positive integer, not "${value}"`)
}

/** Figures that a measurement hasn't replaced in time are shown as unknown, whatever it waits for. */
async function watch(request: Run, { measure }: Meter): Promise<number> {
  const { options, machine } = request
  const { clock } = machine
  const intervalMs = intervalOf(options)
  const untilSignal = listenForSignal(machine)
  const show = createWatchScreen(request)
  const { cluster } = request.admin
  cluster.keepRequestsApart()
  const denials = new Denials(clock)
  const lookAround = async (patience: Patience) => {
    const look = await lookOnce(() => measure({ mustConfirm: false, patience }))
    const { outage } = await checkQuorum(cluster, { denials })
    cluster.outages.warnOfQuorum(outage)
    return { look, outage }
  }
  for (let isFirst = true; ; isFirst = false) {
    const [dueAt, overdueMs] = [clock.monotonic(), findOverdueMs(cluster)]
    // With a long interval, there is never a recent answer to go on with.
    const hasRecent = !isFirst && intervalMs < overdueMs
    const looking = lookAround(hasRecent ? 'moment' : 'first')
    for (let waitMs = hasRecent ? overdueMs : overdueMs + lastStepsMs; ; waitMs = intervalMs) {
      const found = await untilSignal(within(clock, waitMs, looking))
      if (typeof found === 'string') return exitCodeOf[found]
      if (found.ended) {
        show(found.value.look, found.value.outage)
        break
      }
      const error = cluster.delays.explain(dueAt)
      show({ ok: false, why: error.message, error }, null)
    }
    const signal = await untilSignal(pause(clock, intervalMs))
    if (signal !== undefined) return exitCodeOf[signal]
  }
}

/** A measurement that has waited for a request until it was overdue gets this long to finish. */
const lastStepsMs = 2000

function createWatchScreen(request: Run): (look: Look, outage: QuorumOutage | null) => void {
  const { options, machine, admin } = request
  const isRedrawn = isInPlace(options, machine)
  const drawn = isRedrawn ? redrawn() : inTurn
  let last: Measurement | null = null
  let reported: readonly string[] = []
  return (look, outage) => {
    last = look.ok ? look : last && withoutFigures(last, look.error, machine.clock.now())
    // One write for the whole screen prevents flicker.
    if (last !== null) machine.stdout.write(drawn(shown(last, request, outage)))
    if (last !== null && isRedrawn) return
    const lines = look.ok ? [...listGaps(look), ...listMissingDetails(admin)] : [look.why]
    const news = lines.filter((line) => !reported.includes(line))
    reported = lines
    if (look.ok) warn(news, machine)
    else if (news.length > 0) machine.stderr.write(`${look.why}; retrying\n`)
  }
}

export function intervalOf(options: Options<ConsumerGroupsOption>): number {
  const text = options.text('interval')!
  const ms = durationMs(text, 'interval')
  if (ms > 0) return ms
  throw refused(`--interval must be a positive duration, not "${text}"`)
}

/** `Promise.race` with one long-lived promise would keep every sample in memory. */
function listenForSignal({ onSignal }: Machine): <T>(work: Promise<T>) => Promise<T | Signal> {
  let received: Signal | null = null
  let interrupt = (_: Signal) => {}
  onSignal((signal) => {
    received = signal
    interrupt(signal)
  })
  return (work) =>
    new Promise((resolve, reject) => {
      interrupt = resolve
      if (received !== null) resolve(received)
      work.then(resolve, reject)
    })
}

type Look =
  | ({ readonly ok: true } & Measurement)
  | { readonly ok: false; readonly why: string; readonly error: KafkaError }

/** A retriable error, such as a broker that is down, does not end `--watch` and `--until-lag`. */
async function lookOnce(measure: () => Promise<Measurement>): Promise<Look> {
  try {
    return { ok: true, ...(await measure()) }
  } catch (error) {
    for (let cause = error; cause instanceof Error; cause = cause.cause) {
      if (cause instanceof KafkaError && cause.fate !== 'final') {
        return { ok: false, why: textOf(cause) ?? cause.error, error: cause }
      }
    }
    throw error
  }
}

export const formatTimeout = (timeoutMs: number): string =>
  `not reached within ${timeoutMs} ms (--timeout)`

async function until(request: Run, meter: Meter): Promise<number> {
  const { measure } = meter
  const { options, admin, machine } = request
  const { clock, stdout } = machine
  const limits = parseAwaitedLimits(options)
  const intervalMs = intervalOf(options)
  const deadline = clock.monotonic() + admin.timeoutMs - (request.waitedMs ?? 0)
  const untilSignal = listenForSignal(machine)
  const listObstacles = (measurement: Measurement) => [
    ...listViolations(measurement, limits, request),
    ...listStartingGroups(measurement.report),
    ...listUnchecked(measurement, request),
  ]
  // Confirming costs a name for each partition of the offsets topic, so the polls do without.
  const poll = async (): Promise<Measurement> => {
    const measurement = await measure({ mustConfirm: false })
    if (listObstacles(measurement).length > 0) return measurement
    const scope = await confirmScope(request, measurement.scope)
    return scope === null ? measure({ mustConfirm: true }) : { ...measurement, scope }
  }
  const passes = (measurement: Measurement) => listObstacles(measurement).length === 0
  const gate = { cluster: admin.cluster, meter, begin: poll, passes }
  for (;;) {
    const look = await untilSignal(lookOnce(() => measureCurrent(gate)))
    if (typeof look === 'string') return exitCodeOf[look]
    // Waiting doesn't help against a denied permission.
    const errors = look.ok ? look.report.groups.flatMap((group) => [group, ...group.rows]) : []
    const denial = errors.find(({ error }) => error && isErrorIn(error.error, 'denied'))?.error
    if (denial) throw failureOf(admin, denial, 'offsets')
    const left = deadline - clock.monotonic()
    const found = look.ok ? listObstacles(look) : [look.why]
    if (found.length === 0 || left <= 0) {
      // After a timeout, the rates say whether waiting longer would have helped.
      if (look.ok)
        stdout.write(found.length === 0 ? formatOutcome(look, true, request) : shown(look, request))
      warn(found, machine)
      if (found.length > 0) warn([formatTimeout(admin.timeoutMs)], machine)
      else if (look.ok) warnIfUnconfirmed(look, machine)
      return found.length === 0 ? 0 : 1
    }
    const signal = await untilSignal(pause(clock, Math.min(intervalMs, left)))
    if (signal !== undefined) return exitCodeOf[signal]
  }
}
