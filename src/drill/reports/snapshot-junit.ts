/** The result of `--save` or `--compare` as JUnit XML, with a test case for each topic. */
import { plural } from '../../base/format.ts'
import type { SnapshotReport, TopicReport } from '../snapshot/report.ts'
import {
  describeChange,
  describeRecord,
  describeTopic,
  shownChangesMax,
  shownRecordsMax,
} from '../snapshot/wording.ts'
import { formatAttributes, formatOutput, formatSuite, type Outcome } from './junit.ts'
import { escapeMarkup, formatLog } from './text.ts'

export function formatSnapshotJUnit(report: SnapshotReport): string {
  const { baseline, topics, snapshot } = report
  return formatSuite(report, { snapshot }, [
    formatCase('baseline', baseline.failed ? 'error' : null, baseline.summary, formatLog(baseline)),
    ...topics.map((topic) =>
      formatCase(
        topic.topic,
        topic.changes.length > 0 ? 'failure' : null,
        describeTopic(report, topic),
        listChanges(topic),
      ),
    ),
  ])
}

function formatCase(name: string, outcome: Outcome, message: string, details: string) {
  const type = outcome === 'error' ? 'inconclusive' : 'changed'
  // Some CI systems show only the text, and not the `message` attribute.
  const text = escapeMarkup(`${message}\n\n${details}`.trimEnd())
  const children =
    outcome === null
      ? formatOutput(message)
      : [`<${outcome}${formatAttributes({ type, message })}>${text}</${outcome}>`]
  const lines = [
    `    <testcase${formatAttributes({ classname: 'jackdaw.drill', name })}>`,
    ...children.map((child) => `      ${child}`),
    '    </testcase>',
  ]
  return { outcome, lines }
}

function listChanges({ changes }: TopicReport): string {
  const paragraphs = changes.slice(0, shownChangesMax).map((change) => {
    const lines = change.records
      .slice(0, shownRecordsMax)
      .map((record) => describeRecord(change, record, 200))
    if (change.count > lines.length)
      lines.push(`and ${plural(change.count - lines.length, 'more record')}`)
    return [describeChange(change), ...lines].join('\n  ')
  })
  if (changes.length > shownChangesMax)
    paragraphs.push(`and ${plural(changes.length - shownChangesMax, 'more change')}`)
  return paragraphs.join('\n\n')
}
