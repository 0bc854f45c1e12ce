/** The result of `--save` or `--compare` as one HTML page. */
import { plural } from '../../base/format.ts'
import type { Change, SnapshotReport, TopicReport } from '../snapshot/report.ts'
import {
  describeChange,
  describeTopic,
  hasChanges,
  shownChangesMax,
  shownRecordsMax,
} from '../snapshot/wording.ts'
import { formatPage } from './html.ts'
import { html, type Markup } from './markup.ts'
import { formatCommand, formatLog, formatSeconds } from './text.ts'

const charactersMax = 2000

export function formatSnapshotHtml(report: SnapshotReport): string {
  const { baseline, topics, notes, snapshot, startedAt, durationMs } = report
  const body = html`<p><code>${formatCommand(report)}</code></p>
<p class="muted">jackdaw drill · ${startedAt} · ${formatSeconds(durationMs, 0)} s · ${snapshot}</p>
${baseline.failed && html`<div class="advice"><p>${baseline.summary}</p></div>`}
${baseline.log.length > 0 && html`<h3>Last log lines</h3><pre>\n${formatLog(baseline)}</pre>`}
${notes.map((note) => html`<p class="muted">${note}</p>`)}
${topics.map((topic) => renderTopic(report, topic))}`
  return formatPage(describeOutcome(report), body)
}

function describeOutcome(report: SnapshotReport): string {
  if (report.baseline.failed) return 'No repeatable output'
  if (report.action === 'save') return 'Snapshot saved'
  return hasChanges(report) ? 'The output has changed' : 'The output is unchanged'
}

const renderOmitted = (count: number, what: string): Markup | false =>
  count > 0 && html`<p class="muted">and ${plural(count, `more ${what}`)}</p>`

function renderTopic(report: SnapshotReport, topic: TopicReport): Markup {
  const { changes } = topic
  const verdict =
    changes.length > 0
      ? html`<span class="verdict failed">CHANGED</span>`
      : html`<span class="verdict">ok</span>`
  return html`<section>
<h2>${verdict} ${topic.topic}</h2>
<p>${describeTopic(report, topic)}</p>
${changes.slice(0, shownChangesMax).map(renderChange)}
${renderOmitted(changes.length - shownChangesMax, 'change')}
</section>
`
}

function renderChange(change: Change): Markup {
  const renderData = (json: string | null) =>
    json === null
      ? html`<span class="muted">absent</span>`
      : html`<code>${json.slice(0, charactersMax)}${json.length > charactersMax && '…'}</code>`
  const rows = change.records.slice(0, shownRecordsMax).map(
    ({
      input,
      origin,
      id,
      before,
      after,
    }) => html`<tr><td class="short" title="${origin}">${input ?? '–'}</td>
<td class="record-key">${id ?? '–'}</td><td>${renderData(before)}</td><td>${change.movedTo === null ? renderData(after) : `now goes to ${change.movedTo}`}</td></tr>
`,
  )
  return html`<h3>${describeChange(change)}</h3>
<table class="records">
<thead><tr><th>Input</th><th>ID</th><th>Before</th><th>After</th></tr></thead>
<tbody>${rows}</tbody>
</table>
${renderOmitted(change.count - rows.length, 'record')}`
}
