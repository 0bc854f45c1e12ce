/**
 * The lag reports of `--describe`: `--watch`, `--until-lag`, `--max-lag`, `--max-time-lag` and
 * `--output prometheus`. See docs/concepts/lag.md.
 */

import { groupDigits } from '../../../../base/format.ts'
import { terminalText } from '../../../../base/terminal-text.ts'
import { describeMissingDetail } from '../../../../client/details.ts'
import type { QuorumOutage } from '../../../../client/quorum-outage.ts'
import { textOf } from '../../../../compat/exceptions.ts'
import { refused } from '../../../../compat/tool-error.ts'
import { pause } from '../../../../host/clock.ts'
import { checkQuorum } from '../../../../inspect/check-quorum.ts'
import { Denials } from '../../../../inspect/denials.ts'
import { formatOutage } from '../../../../inspect/judgment.ts'
import { type Limits, listExcesses } from '../../../../inspect/lag/limits.ts'
import { failureOf } from '../../../../inspect/lag/offsets.ts'
import { type LagSample, LagSampler } from '../../../../inspect/lag/sampler.ts'
import {
  type GroupLag,
  GroupTracker,
  type LagReport,
  LagTracker,
} from '../../../../inspect/lag/tracker.ts'
import { isErrorIn, KafkaError } from '../../../../protocol/errors.ts'
import { isGate } from '../../../groups/checks.ts'
import type { Run } from '../../../groups/requests.ts'
import type { Options } from '../../../options/options.ts'
import { warnAboutData } from '../../../output/data-warning.ts'
import { shows } from '../../../output/display.ts'
import { chosenForm, isScreen } from '../../../output/form.ts'
import { describeMissing } from '../../../output/gaps.ts'
import { jsonLine } from '../../../output/json.ts'
import { getWidth, wrapProse } from '../../../output/prose.ts'
import { inTurn, redrawn } from '../../../output/screen.ts'
import { toned } from '../../../output/sheet.ts'
import { formatNotes } from '../../../output/table.ts'
import { commandName, exitCodeOf, type Machine, type Signal } from '../../../run/machine.ts'
import { durationMs } from '../../../time/duration.ts'
import type { ConsumerGroupsOption } from '../declaration.ts'
import { formatLagScreen } from '../describe/lag-table.ts'
import { lagJson } from './json.ts'
import { listMissing } from './missing.ts'
import { prometheusText } from './prometheus.ts'
import {
  confirmScope,
  formatNoGroups,
  formatNoPartitions,
  formatTopicFallback,
  type LagScope,
  listUnmeasured,
  sampleScope,
} from './scope.ts'
import { formatWarnings, lagText, lagTextWithin } from './text.ts'

type Measurement = {
  readonly report: LagReport
  readonly scope: LagScope
  readonly sample: LagSample
}
/** A confirmed measurement stands alone, so it has no rates. */
type Measure = (options: { mustConfirm: boolean }) => Promise<Measurement>

export async function lag(request: Run): Promise<number> {
  const { options, machine } = request
  const measure = createMeasure(request)
  if (options.has('watch')) return watch(request, measure)
  if (options.has('until-lag')) return until(request, measure)
  const limits = limitsOf(options)
  const measurement = await measure({ mustConfirm: isGate(request) })
  const { groups } = measurement.report
  const violations = listViolations(measurement, limits, request)
  const gaps = listGaps(measurement)
  machine.stdout.write(formatOutcome(measurement, violations.length + gaps.length === 0, request))
  // Prometheus output can't include explanatory sentences.
  const isMetrics = options.text('output') === 'prometheus'
  const notes = isMetrics ? formatWarnings(groups) : []
  warn([...violations, ...gaps, ...notes], machine)
  if (violations.length > 0) return 1
  if (!isGate(request)) return 0
  if (gaps.length > 0) return 2
  warnIfUnchecked(measurement, machine)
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

/** Selects the groups each time, because they can appear while the command waits. */
function createMeasure(request: Run): Measure {
  const { admin, machine } = request
  const readsGaps = isForScreen(request)
  const sampler = new LagSampler(admin, { readsRetention: true, readsGaps })
  let tracker = new LagTracker()
  let hasReportedTopic = false
  return async (options) => {
    const { scope, sample } = await sampleScope(request, sampler, options)
    const { groupIds, isTopicName, topics } = scope
    const isFallback = isTopicName && topics.length > 0 && (groupIds.length > 0 || scope.isDenied)
    if (isFallback && !hasReportedTopic) {
      hasReportedTopic = true
      machine.stderr.write(`${formatTopicFallback(scope)}\n`)
    }
    // If no group could be read, only metrics have something to say: they count those groups.
    const { error = null } = sample.groups[0] ?? {}
    if (error !== null && sample.groups.every((group) => group.error !== null)) {
      const isCounted = request.options.text('output') === 'prometheus' && error.fate !== 'final'
      if (!isCounted || !admin.cluster.cache.brokers.size) throw failureOf(admin, error, 'groups')
    }
    // The user may be waiting for a group that is named after its topic.
    const isAwaited = isTopicName && groupIds.length === 0
    if (options.mustConfirm) tracker = new LagTracker()
    const taken = isAwaited ? await sampler.sample(topics) : sample
    const isMarked = readsGaps && !request.options.has('watch')
    return { scope, sample: taken, report: tracker.add(isMarked ? omitGaps(taken) : taken) }
  }
}

/** A gate counts offsets, and decides at a terminal as it does in a pipe. */
const omitGaps = ({ at, groups }: LagSample): LagSample => ({
  at,
  groups: groups.map((group) => ({
    ...group,
    rows: group.rows.map((row) => ({ ...row, topicGaps: undefined })),
  })),
})

const isForScreen = ({ options, machine }: Run): boolean =>
  options.text('output') !== 'prometheus' && isScreen(chosenForm(options, machine), machine)

/** What couldn't be measured. */
const listGaps = ({ report, scope }: Measurement): string[] =>
  describeMissing([...scope.unlisted, ...report.groups.flatMap(listMissing)])

const listMissingDetails = ({ cluster }: Run['admin']): string[] =>
  cluster.details.listUnanswered().map(describeMissingDetail)

/** A named group or topic with nothing to measure fails every limit. */
function listViolations({ report, scope }: Measurement, limits: Limits, request: Run): string[] {
  const { groups } = report
  const violations = groups
    .filter(({ state }) => isGate(request) || state === 'Dead')
    .flatMap((group) =>
      listExcesses(group, limits, shows('remarks', request.machine) ? groupDigits : undefined),
    )
  if (scope.isTopicName && scope.topics.length === 0) {
    return [
      ...violations,
      `to check the groups of the topic with that name, use --topic ${scope.groupIds[0]}`,
    ]
  }
  const idle = groups.filter(isIdle).map(({ group }) => group)
  if (scope.topics.length === 0) {
    const named = isGate(request) && request.options.has('group') ? idle : []
    const reason =
      'it has no committed offsets or assigned partitions, or you may not describe them'
    return [...violations, ...named.map((id) => `no lag was measured for group ${id}: ${reason}`)]
  }
  // The groups that couldn't be read may be the ones that consume the topic.
  if (scope.unlisted.length > 0 || groups.some(({ error }) => error !== null)) return violations
  if (scope.groupIds.length === 0) return [...violations, formatNoGroups(scope)]
  const rows = groups.flatMap((group) => group.rows)
  const idleTopics = rows.length === 0 ? [] : listUnmeasured(scope, rows)
  return [
    ...violations,
    ...idle.map((group) => formatNoPartitions(group, scope)),
    ...idleTopics.map((topic) => `no lag was measured for ${topic}`),
  ]
}

const isIdle = ({ rows, error, state }: GroupLag): boolean =>
  rows.length === 0 && error === null && state !== 'Dead'

/** A broker silently leaves out the groups and topics that the user may not describe. */
function warnIfUnchecked({ report: { groups }, scope }: Measurement, machine: Machine): void {
  if (scope.doubt) warn([`couldn't confirm that every group was listed: ${scope.doubt}`], machine)
  if (groups.some(({ rows }) => rows.length > 0)) return
  const reason = groups.length === 0 ? 'no groups' : 'no committed offsets or assigned partitions'
  warn([`no lag was measured: there are ${reason}, or you may not describe them`], machine)
}

/** A new group has no partitions during its first rebalance, but it hasn't caught up. */
const listStartingGroups = ({ groups }: LagReport): string[] =>
  groups
    .filter((group) => isIdle(group) && !['Stable', 'Empty'].includes(group.state))
    .map(({ group }) => `group ${group} has no partitions assigned yet`)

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

async function watch(request: Run, measure: Measure): Promise<number> {
  const { options, machine } = request
  const { stdout, stderr, clock } = machine
  const intervalMs = intervalOf(options)
  const untilSignal = listenForSignal(machine)
  const drawn = isInPlace(options, machine) ? redrawn() : inTurn
  let reported: readonly string[] = []
  const { cluster } = request.admin
  const denials = new Denials(clock)
  for (;;) {
    const look = await untilSignal(lookOnce(() => measure({ mustConfirm: false })))
    if (typeof look === 'string') return exitCodeOf[look]
    const judgment = await untilSignal(checkQuorum(cluster, { denials }))
    if (typeof judgment === 'string') return exitCodeOf[judgment]
    cluster.outages.warnOfQuorum(judgment.outage)
    if (look.ok) {
      // One write for the whole screen prevents flicker.
      stdout.write(drawn(shown(look, request, judgment.outage)))
      const gaps = isInPlace(options, machine)
        ? []
        : [...listGaps(look), ...listMissingDetails(request.admin)]
      warn(
        gaps.filter((gap) => !reported.includes(gap)),
        machine,
      )
      reported = gaps
    } else stderr.write(`${look.why}; retrying\n`)
    const signal = await untilSignal(pause(clock, intervalMs))
    if (signal !== undefined) return exitCodeOf[signal]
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

type Look = ({ readonly ok: true } & Measurement) | { readonly ok: false; readonly why: string }

/** A retriable error, such as a broker that is down, does not end `--watch` and `--until-lag`. */
async function lookOnce(measure: () => Promise<Measurement>): Promise<Look> {
  try {
    return { ok: true, ...(await measure()) }
  } catch (error) {
    for (let cause = error; cause instanceof Error; cause = cause.cause) {
      if (cause instanceof KafkaError && cause.fate !== 'final') {
        return { ok: false, why: textOf(cause) ?? cause.error }
      }
    }
    throw error
  }
}

export const formatTimeout = (timeoutMs: number): string =>
  `not reached within ${timeoutMs} ms (--timeout)`

async function until(request: Run, measure: Measure): Promise<number> {
  const { options, admin, machine } = request
  const { clock, stdout } = machine
  const limits = parseAwaitedLimits(options)
  const intervalMs = intervalOf(options)
  const deadline = clock.monotonic() + admin.timeoutMs - (request.waitedMs ?? 0)
  const untilSignal = listenForSignal(machine)
  const listObstacles = (measurement: Measurement) => [
    ...listViolations(measurement, limits, request),
    ...listStartingGroups(measurement.report),
    ...listGaps(measurement),
  ]
  // Confirming costs a name for each partition of the offsets topic, so the polls do without.
  const poll = async (): Promise<Measurement> => {
    const measurement = await measure({ mustConfirm: false })
    if (listObstacles(measurement).length > 0) return measurement
    const scope = await confirmScope(request, measurement.scope)
    return scope === null ? measure({ mustConfirm: true }) : { ...measurement, scope }
  }
  for (;;) {
    const look = await untilSignal(lookOnce(poll))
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
      else if (look.ok) warnIfUnchecked(look, machine)
      return found.length === 0 ? 0 : 1
    }
    const signal = await untilSignal(pause(clock, Math.min(intervalMs, left)))
    if (signal !== undefined) return exitCodeOf[signal]
  }
}
