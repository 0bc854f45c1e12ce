/** `jackdaw redrive`: sends dead letters back to their original topics. */

import { refused } from '../../../compat/tool-error.ts'
import type { ConnectOptions } from '../../../inspect/connect-options.ts'
import { PatternGuard } from '../../../inspect/messages/pattern-guard.ts'
import { stopAt, toUnsearched } from '../../../inspect/messages/unsearched.ts'
import { defaultMaxAttempts, redrive, type Selection } from '../../../operations/redrive/redrive.ts'
import { listWarnings } from '../../../operations/redrive/summary.ts'
import { findReaders } from '../../../operations/redrive/targets.ts'
import type { RecordView } from '../../../record-json/record-view.ts'
import { ConditionError, joinConditions, parseWhere } from '../../../record-json/where.ts'
import { listFields } from '../../../record-json/where-syntax.ts'
import { framedPartOf } from '../../../registry/client/record-schemas.ts'
import { withNamedCluster, withReadOnlyCluster } from '../../connect/cluster.ts'
import { openDecoder } from '../../connect/record-decoder.ts'
import { TerminalReporter } from '../../output/terminal-reporter.ts'
import type { Context } from '../../run/context.ts'
import { exitCodeOf, type Machine, type Signal } from '../../run/machine.ts'
import { unlessStuck } from '../../run/unless-stuck.ts'
import { momentOf } from '../../time/moment.ts'
import { formatJson, formatText } from './report.ts'

type RedriveOptions = ConnectOptions & {
  readonly execute?: boolean
  readonly reason?: string
  readonly where?: readonly string[]
  readonly registry?: string
  readonly from?: string
  readonly to?: string
  readonly sendTo?: string
  readonly topicHeader?: string
  readonly maxAttempts?: string
  readonly rate?: string
  readonly transactions?: boolean
  readonly json?: boolean
}

const advice = 'Run the same command again to continue.'

export async function runRedrive(
  { machine }: Context,
  topic: string,
  options: RedriveOptions,
): Promise<number> {
  const reporter = new TerminalReporter(machine, 'jackdaw redrive')
  const now = machine.clock.now()
  const { execute = false, reason, from, to, sendTo, topicHeader } = options
  // An unset shell variable must not select everything.
  if (reason?.trim() === '') throw refused("--reason can't be empty")
  const stop = new AbortController()
  const request = {
    ...{ topic, reason, sendTo, topicHeader },
    from: from === undefined ? undefined : momentOf(from, 'from', now),
    to: to === undefined ? undefined : momentOf(to, 'to', now),
    matches: await parseConditions(options, machine, reporter, stop.signal),
    maxAttempts: parseCount(options.maxAttempts, '--max-attempts') ?? defaultMaxAttempts,
    rate: parseCount(options.rate, '--rate'),
    isDryRun: !execute,
    isTransactional: options.transactions !== false,
  }
  return (execute ? withNamedCluster : withReadOnlyCluster)(machine, options, async (cluster) => {
    let signal: Signal | null = null
    machine.onSignal((received) => {
      signal = received
      stop.abort()
    })
    const run = async () => {
      const result = await redrive(cluster, request, { reporter, signal: stop.signal })
      const { summary, error, isPermanent } = result
      const problem = error ?? (signal === null ? null : 'interrupted')
      const isPreview = !execute && problem === null
      const readers = isPreview ? await findReaders(cluster, [...summary.sent.keys()]) : null
      return { summary, problem, isPermanent, isPreview, readers }
    }
    const isStuck = () => !execute || cluster.isConnecting
    const outcome = await unlessStuck(run(), { stop: stop.signal, clock: machine.clock, isStuck })
    if (!outcome.ended) {
      reporter.warn('interrupted while waiting for the cluster', advice)
      return exitCodeOf[signal!]
    }
    const { summary, problem, isPermanent, isPreview, readers } = outcome.value
    const report = {
      request,
      summary,
      error: problem,
      readers,
      needsAllowWrites: cluster.settings.readOnlyProfile !== undefined,
      now: machine.clock.now(),
    }
    // The counts of an incomplete dry run would mislead.
    if (options.json) machine.stdout.write(formatJson(report))
    else if (execute || isPreview) machine.stdout.write(formatText(report, machine))
    for (const warning of execute || isPreview ? listWarnings(summary) : []) reporter.warn(warning)
    if (problem !== null) reporter.warn(...problem.split('\n'), ...(isPermanent ? [] : [advice]))
    if (signal !== null) return exitCodeOf[signal]
    return problem === null && summary.refusals.length === 0 ? 0 : 1
  })
}

function parseCount(text: string | undefined, option: string): number | undefined {
  if (text === undefined) return undefined
  if (/^[1-9]\d{0,8}$/.test(text)) return Number(text)
  throw refused(`${option} must be a positive whole number, not "${text}"`)
}

async function parseConditions(
  options: RedriveOptions,
  machine: Machine,
  reporter: TerminalReporter,
  signal: AbortSignal,
): Promise<Selection['matches']> {
  const guard = new PatternGuard(machine.clock)
  const { guardPattern } = guard
  let hasNoticedZone = false
  const onLocalTime = (notice: string) => {
    if (!hasNoticedZone) reporter.warn(notice)
    hasNoticedZone = true
  }
  const given = { now: machine.clock.now(), name: '--where', guardPattern, onLocalTime }
  const conditions = (options.where ?? []).map((text) => {
    try {
      return parseWhere(text, given)
    } catch (error) {
      throw error instanceof ConditionError ? refused(error.message) : error
    }
  })
  if (conditions.length === 0) return undefined
  const fields = options.where!.flatMap(listFields)
  const readsFields = fields.some((field) => field.startsWith('$'))
  const readsUndecoded = ({ cursor, schema, keySchema }: RecordView) =>
    (fields.includes('key') && !keySchema && framedPartOf(cursor, 'key') !== null) ||
    ((readsFields || fields.includes('value')) && !schema && framedPartOf(cursor, 'value') !== null)
  const decoder = await openDecoder(options, machine, (reason) => reporter.warn(reason))
  const meetsAll = joinConditions(conditions)
  return async (record) => {
    const decoded = await decoder.decode(record)
    const failure = decoder.findFailure?.(decoded)
    if (failure && readsUndecoded(decoded)) throw stopAt(toUnsearched(record, failure))
    const isMatch = await guard.test(meetsAll, decoded, signal)
    // Once one letter has no result, no later one may overtake it.
    if (isMatch === null || signal.aborted) return false
    if (typeof isMatch === 'boolean') return isMatch
    if (isMatch.problem !== 'undecoded') throw stopAt(toUnsearched(record, isMatch))
    return { kind: 'undecoded', message: "the value can't be decoded to check --where" }
  }
}
