/** `--save` and `--compare`: runs them, and prints their result. */
import { exactText, plural } from '../../../base/format.ts'
import { terminalText } from '../../../base/terminal-text.ts'
import type { DrillOptions, Plan } from '../../../drill/plan.ts'
import { formatSnapshotHtml } from '../../../drill/reports/snapshot-html.ts'
import { formatSnapshotJUnit } from '../../../drill/reports/snapshot-junit.ts'
import { formatLog } from '../../../drill/reports/text.ts'
import type { Surroundings } from '../../../drill/run-drills.ts'
import { planSnapshot } from '../../../drill/snapshot/plan.ts'
import type { SnapshotReport, TopicReport } from '../../../drill/snapshot/report.ts'
import { runSnapshot } from '../../../drill/snapshot/run-snapshot.ts'
import { describeRecord, describeTopic, hasChanges } from '../../../drill/snapshot/wording.ts'
import { colours } from '../../output/colours.ts'
import { jsonLine } from '../../output/json.ts'
import type { Context } from '../../run/context.ts'
import type { Printer } from './printer.ts'

/** What the command does once its cluster is running. */
export type Execution = (
  surroundings: Surroundings,
  printer: Printer,
) => Promise<'ok' | 'failed' | 'noBaseline'>

const shownChangesMax = 20
const shownLogLinesMax = 20
const pathWidthMax = 32
const valueWidth = 48

/** Checks the options at once. The returned function needs the cluster. */
export function prepareSnapshot(
  { machine, host }: Context,
  plan: Plan,
  options: DrillOptions & { readonly json?: boolean },
): Execution {
  const snapshot = planSnapshot(options, plan)
  return async (surroundings, printer) => {
    printer.onStart('running the service twice')
    const report = await runSnapshot(plan, snapshot, surroundings, host.disk)
    printer.stop()
    const lines = options.json ? [] : listLines(report, colours(machine))
    machine.stdout.write(options.json ? jsonLine(report) : `${lines.join('\n')}\n`)
    const { junit, html } = options
    if (junit !== undefined) host.disk.writeFile(junit, Buffer.from(formatSnapshotJUnit(report)))
    if (html !== undefined) host.disk.writeFile(html, Buffer.from(formatSnapshotHtml(report)))
    return report.baseline.failed ? 'noBaseline' : hasChanges(report) ? 'failed' : 'ok'
  }
}

type Colours = ReturnType<typeof colours>

function listLines(report: SnapshotReport, colour: Colours): string[] {
  const { baseline, action, topics, notes } = report
  if (baseline.failed) {
    const log = baseline.log.length > 0 ? formatLog(baseline).split('\n') : []
    return [
      `${colour.red.bold('FAILED')}  ${terminalText(baseline.summary)}`,
      ...log.slice(-shownLogLinesMax).map((line) => colour.dim(`   log  ${terminalText(line)}`)),
      ...notes.map(terminalText),
      '',
      `Nothing was ${action === 'save' ? 'saved' : 'compared'}, because there is no repeatable output.`,
    ]
  }
  return [
    ...topics.flatMap((topic) => [
      terminalText(describeTopic(report, topic)),
      ...listChanges(topic, colour),
    ]),
    ...notes.map((note) => colour.dim(terminalText(note))),
  ]
}

function listChanges({ changes }: TopicReport, colour: Colours): string[] {
  const shown = changes.slice(0, shownChangesMax)
  const countWidth = Math.max(...shown.map(({ count }) => exactText(count).length))
  const pathWidth = Math.min(pathWidthMax, Math.max(...shown.map(({ path }) => path?.length ?? 0)))
  const lines = shown.map((change) => {
    const columns = [
      exactText(change.count).padStart(countWidth),
      ...(pathWidth > 0 ? [(change.path ?? '').padEnd(pathWidth + 1)] : []),
      describeRecord(change, change.records[0]!, valueWidth),
    ]
    return `${colour.red.bold(change.kind.toUpperCase().padEnd(7))}  ${terminalText(columns.join('  '))}`
  })
  const omitted = changes.length - shown.length
  return omitted > 0 ? [...lines, `and ${plural(omitted, 'more change')}; --json lists all`] : lines
}
