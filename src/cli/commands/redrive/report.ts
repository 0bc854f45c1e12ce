/** The output of `jackdaw redrive`. */

import { durationText } from '../../../base/duration.ts'
import { exactText, joinWords, noValue, plural } from '../../../base/format.ts'
import { terminalText } from '../../../base/terminal-text.ts'
import type { RedriveRequest } from '../../../operations/redrive/redrive.ts'
import {
  describeMissingHeaders,
  describeRefusal,
  type Summary,
} from '../../../operations/redrive/summary.ts'
import type { Readers } from '../../../operations/redrive/targets.ts'
import { jsonLine } from '../../output/json.ts'
import { formatNotes, formatTable } from '../../output/table.ts'
import type { Machine } from '../../run/machine.ts'

type Report = {
  readonly request: RedriveRequest
  readonly summary: Summary
  readonly error: string | null
  /** Only a complete dry run looks for them. */
  readonly readers: Readers | null
  readonly needsAllowWrites: boolean
  readonly now: number
}

const groupsShownMax = 10

const formatLines = (machine: Machine, lines: readonly (string | false)[]): string =>
  formatNotes(
    lines.flatMap((line) => (line === false ? [] : terminalText(line))),
    machine,
  )

const countSent = ({ sent }: Summary): number => [...sent.values()].reduce((a, b) => a + b, 0)

const findOtherGroups = ({ readers, summary }: Report, topic: string) =>
  readers?.groupsByTopic.get(topic)?.filter((group) => !summary.failedGroups.has(group))

export function formatJson(report: Report): string {
  const { request, summary, error } = report
  const { total, sentEarlier, skipped, withoutHeaders, reasons, refusals } = summary
  const { differing, unverified, duplicates, foundInTarget, maybeRepeated } = summary
  const { unnoted, aborted, uncertain } = summary
  return jsonLine({
    version: 1,
    topic: request.topic,
    dryRun: request.isDryRun,
    frameworks: [...summary.frameworks],
    ...{ total, sentEarlier, skipped, withoutHeaders, reasons },
    targets: [...summary.sent].map(([topic, count]) => ({
      topic,
      count,
      otherGroups: findOtherGroups(report, topic),
    })),
    refused: refusals,
    heldBack: summary.heldBack,
    ...{ differing, unverified, duplicates, foundInTarget, maybeRepeated },
    ...{ unnoted, aborted, uncertain, unwritable: [...summary.unwritable] },
    error,
  })
}

export const formatText = (report: Report, machine: Machine): string =>
  report.request.isDryRun ? formatPreview(report, machine) : formatOutcome(report, machine)

function formatOutcome({ request, summary }: Report, machine: Machine): string {
  const { sent, skipped, sentEarlier, aborted, uncertain } = summary
  const parts = [...sent].map(([topic, count]) => `${plural(count, 'record')} to ${topic}`)
  const sentences = [
    parts.length > 0 && `Sent ${joinWords(parts)}.`,
    parts.length + uncertain === 0 && `Nothing was ${aborted > 0 ? 'committed' : 'sent'}.`,
    uncertain > 0 && `${plural(uncertain, 'record')} may or may not have been sent.`,
    parts.length === 0 && sentEarlier > 0 && `${describeEarlier(sentEarlier)}.`,
    skipped > 0 &&
      `Skipped ${exactText(skipped)} that ${skipped === 1 ? 'has' : 'have'} already come back ` +
        `${plural(request.maxAttempts, 'time')} (--max-attempts).`,
  ]
  return formatLines(machine, [sentences.filter(Boolean).join(' '), ...listProblems(summary)])
}

function formatPreview(report: Report, machine: Machine): string {
  const { request, summary, readers, needsAllowWrites, now } = report
  const { total, frameworks, sentEarlier, reasons, skipped } = summary
  const writers = frameworks.size === 0 ? '' : ` from ${joinWords(frameworks)}`
  const earlier = sentEarlier === 0 ? '' : `; ${describeEarlier(sentEarlier)}`
  const rows = reasons.map(({ count, target, reason, newest }) => [
    exactText(count),
    terminalText(target ?? noValue),
    terminalText(reason || noValue),
    newest < 0 ? noValue : `${durationText(Math.max(now - newest, 0))} ago`,
  ])
  const head = ['COUNT', 'TO', 'REASON', 'NEWEST']
  const count = countSent(summary)
  const flags = needsAllowWrites ? '--allow-writes --execute' : '--execute'
  const next =
    count === 0
      ? 'There is nothing to send'
      : `Nothing was sent. Add ${flags} to send ${plural(count, 'record')}`
  return (
    formatLines(machine, [
      `${request.topic} has ${plural(total, 'dead letter')}${writers}${earlier}.`,
    ]) +
    formatTable({ head, rows, shapes: ['right', 'left', 'prose', 'left'] }, machine) +
    formatLines(machine, [
      ...[...summary.sent.keys()].map((topic) => describeReaders(report, topic)),
      readers?.isComplete === false &&
        "Some groups couldn't be checked, and may get these records too.",
      ...listProblems(summary),
      `${next}${skipped === 0 ? '' : `; ${exactText(skipped)} would be skipped`}.`,
    ])
  )
}

const describeEarlier = (count: number): string =>
  `${exactText(count)} ${count === 1 ? 'was' : 'were'} sent back earlier`

function describeReaders(report: Report, topic: string): string | false {
  const groups = findOtherGroups(report, topic) ?? []
  if (groups.length === 0) return false
  const hidden = groups.length - groupsShownMax
  const names = hidden > 0 ? [...groups.slice(0, groupsShownMax), `${hidden} more`] : groups
  // Most frameworks don't say which group failed.
  const also = report.summary.failedGroups.size > 0 ? 'also ' : ''
  return `${topic} is ${also}read by ${joinWords(names)}, which will get these records again.`
}

function listProblems({ refusals, withoutHeaders, heldBack }: Summary): (string | false)[] {
  return [
    heldBack > 0 && `An open transaction holds back up to ${plural(heldBack, 'dead letter')}.`,
    withoutHeaders > 0 && describeMissingHeaders(withoutHeaders),
    ...refusals.map(describeRefusal),
    refusals.some(({ kind }) => kind === 'no-origin') &&
      'Use --topic-header NAME or --send-to TOPIC to say where they belong.',
    refusals.some(({ kind }) => kind === 'undecoded') &&
      `Set --registry, or add --where 'value~^[{]' to leave out such records.`,
  ]
}
