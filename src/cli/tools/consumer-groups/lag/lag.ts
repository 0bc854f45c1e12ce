/**
 * The lag reports of `--describe`: `--watch`, `--until-lag`, `--max-lag`, `--max-time-lag` and
 * `--output prometheus`. See docs/concepts/lag.md.
 */

import { textOf } from '../../../../compat/exceptions.ts'
import { refused } from '../../../../compat/tool-error.ts'
import { pause } from '../../../../host/clock.ts'
import { rated } from '../../../../inspect/lag/rates.ts'
import { type LagSample, takeLagSample } from '../../../../inspect/lag/sample.ts'
import { excesses, type Limits, lagsOf } from '../../../../inspect/lag/totals.ts'
import { KafkaError } from '../../../../protocol/errors.ts'
import type { Run } from '../../../groups/requests.ts'
import type { Options } from '../../../options/options.ts'
import { chosenForm } from '../../../output/form.ts'
import { jsonLine } from '../../../output/json.ts'
import { inTurn, redrawn } from '../../../output/screen.ts'
import { exitCodeOf, type Machine, type Signal } from '../../../run/machine.ts'
import { durationMs } from '../../../time/duration.ts'
import { lagJson } from './json.ts'
import { prometheusText } from './prometheus.ts'
import {
  formatNoGroups,
  formatNoPartitions,
  type LagScope,
  listUnmeasured,
  selectScope,
} from './scope.ts'
import { lagText, lagTextWithin } from './text.ts'

type Measurement = { readonly sample: LagSample; readonly scope: LagScope }
type Measure = () => Promise<Measurement>

export async function lag(request: Run): Promise<number> {
  const { options, machine } = request
  const measure = createMeasure(request)
  if (options.has('watch')) return watch(request, measure)
  if (options.has('until-lag')) return until(request, measure)
  const limits = limitsOf(options)
  const measurement = await measure()
  machine.stdout.write(shown([measurement.sample], request))
  const violations = listViolations(measurement, limits)
  for (const violation of violations) machine.stderr.write(`${violation}\n`)
  const isGate = options.has('max-lag') || options.has('max-time-lag')
  if (isGate && violations.length === 0) warnIfNothingChecked(measurement.sample, machine)
  return violations.length === 0 ? 0 : 1
}

/** Selects the groups each time, because they can appear while the command waits. */
function createMeasure(request: Run): Measure {
  const { admin, machine } = request
  let hasReportedTopic = false
  return async () => {
    const scope = await selectScope(request)
    const { groupIds, includes, isTopicName, topics } = scope
    if (isTopicName && topics.length > 0 && groupIds.length > 0 && !hasReportedTopic) {
      hasReportedTopic = true
      machine.stderr.write(`no group is named ${topics[0]}; measuring the groups of that topic\n`)
    }
    // The user may be waiting for a group that is named after its topic.
    const ids = isTopicName && groupIds.length === 0 ? topics : groupIds
    return { scope, sample: await takeLagSample(admin, ids, { clock: machine.clock, includes }) }
  }
}

/** A topic that isn't consumed fails every limit, rather than passing with nothing to measure. */
function listViolations({ sample, scope }: Measurement, limits: Limits): string[] {
  const violations = excesses(lagsOf(sample), limits)
  if (scope.isTopicName && scope.topics.length === 0) {
    return [
      ...violations,
      `to check the groups of the topic with that name, use --topic ${scope.groupIds[0]}`,
    ]
  }
  if (scope.topics.length === 0) return violations
  if (scope.groupIds.length === 0) return [...violations, formatNoGroups(scope)]
  const unmeasured = listGroupsWithoutRows(sample).filter(({ state }) => state !== 'Dead')
  const idleTopics = sample.rows.length === 0 ? [] : listUnmeasured(scope, sample.rows)
  return [
    ...violations,
    ...unmeasured.map(({ group }) => formatNoPartitions(group, scope)),
    ...idleTopics.map((topic) => `no lag was measured for ${topic}`),
  ]
}

/** A broker silently leaves out the groups and topics that the user may not describe. */
function warnIfNothingChecked({ groups, rows }: LagSample, { stderr }: Machine): void {
  if (rows.length > 0) return
  const reason = groups.length === 0 ? 'no groups' : 'no committed offsets or assigned partitions'
  stderr.write(`no lag was measured: there are ${reason}, or you may not describe them\n`)
}

function listGroupsWithoutRows({ groups, rows }: LagSample): LagSample['groups'] {
  const measured = new Set(rows.map(({ group }) => group))
  return groups.filter(({ group }) => !measured.has(group))
}

/** A new group has no partitions during its first rebalance, but it hasn't caught up. */
const listStartingGroups = (sample: LagSample): string[] =>
  listGroupsWithoutRows(sample)
    .filter(({ state }) => !['Stable', 'Empty', 'Dead'].includes(state))
    .map(({ group }) => `group ${group} has no partitions assigned yet`)

function limitsOf(options: Options): Limits {
  const time = options.text('max-time-lag')
  return {
    lag: notNegative(options, 'max-lag'),
    timeLagMs: time === undefined ? undefined : durationMs(time, 'max-time-lag'),
  }
}

function notNegative(options: Options, name: string): bigint | undefined {
  const value = options.long(name)
  if (value !== undefined && value < 0n) {
    throw refused(`--${name} must be a non-negative integer, not "${value}"`)
  }
  return value
}

/** Formats the last sample. With several samples, the report has rates. */
function shown(samples: readonly LagSample[], { options, machine }: Run): string {
  if (options.text('output') === 'prometheus') return prometheusText(samples.at(-1)!)
  if (chosenForm(options, machine) === 'json') return jsonLine(lagJson(samples))
  const top = options.has('watch') ? positive(options, 'top') : Number.POSITIVE_INFINITY
  const what = { sample: samples.at(-1)!, top, machine }
  if (!isInPlace(options, machine)) return lagText(rated(samples), what)
  // The cursor needs the last line of the screen.
  return lagTextWithin(machine.stdout.rows() - 1, rated(samples), what)
}

const isInPlace = (options: Options, machine: Machine): boolean =>
  options.has('watch') && machine.stdout.isTerminal && chosenForm(options, machine) === 'table'

function positive(options: Options, name: string): number {
  const value = options.integer(name)!
  if (value > 0) return value
  throw refused(`--${name} must be a positive integer, not "${value}"`)
}

/** Rates are averages over this many samples. */
const samplesMax = 10

async function watch(request: Run, measure: Measure): Promise<number> {
  const { options, machine } = request
  const { stdout, stderr, clock } = machine
  const intervalMs = intervalOf(options)
  const stopped = waitForSignal(machine)
  const drawn = isInPlace(options, machine) ? redrawn() : inTurn
  const samples: LagSample[] = []
  for (;;) {
    const look = await Promise.race([lookOnce(measure), stopped])
    if (typeof look === 'string') return exitCodeOf[look]
    if (look.ok) {
      samples.push(look.sample)
      if (samples.length > samplesMax) samples.shift()
      // One write for the whole screen prevents flicker.
      stdout.write(drawn(shown(samples, request)))
    } else stderr.write(`${look.why}; retrying\n`)
    const signal = await Promise.race([pause(clock, intervalMs), stopped])
    if (signal !== undefined) return exitCodeOf[signal]
  }
}

function intervalOf(options: Options): number {
  const text = options.text('interval')!
  const ms = durationMs(text, 'interval')
  if (ms > 0) return ms
  throw refused(`--interval must be a positive duration, not "${text}"`)
}

function waitForSignal({ onSignal }: Machine): Promise<Signal> {
  return new Promise((resolve) => onSignal(resolve))
}

type Look = ({ readonly ok: true } & Measurement) | { readonly ok: false; readonly why: string }

/** A retriable error, such as a broker that is down, does not end `--watch` and `--until-lag`. */
async function lookOnce(measure: Measure): Promise<Look> {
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

async function until(request: Run, measure: Measure): Promise<number> {
  const { options, admin, machine } = request
  const { clock, stdout, stderr } = machine
  const limits: Limits = { ...limitsOf(options), lag: notNegative(options, 'until-lag') }
  const intervalMs = intervalOf(options)
  const deadline = clock.monotonic() + admin.timeoutMs
  const stopped = waitForSignal(machine)
  for (;;) {
    const look = await Promise.race([lookOnce(measure), stopped])
    if (typeof look === 'string') return exitCodeOf[look]
    const left = deadline - clock.monotonic()
    const found = look.ok
      ? [...listViolations(look, limits), ...listStartingGroups(look.sample)]
      : [look.why]
    if (found.length === 0 || left <= 0) {
      if (look.ok) stdout.write(shown([look.sample], request))
      for (const each of found) stderr.write(`${each}\n`)
      if (found.length > 0) stderr.write(`not reached within ${admin.timeoutMs} ms (--timeout)\n`)
      else if (look.ok) warnIfNothingChecked(look.sample, machine)
      return found.length === 0 ? 0 : 1
    }
    const signal = await Promise.race([pause(clock, Math.min(intervalMs, left)), stopped])
    if (signal !== undefined) return exitCodeOf[signal]
  }
}
