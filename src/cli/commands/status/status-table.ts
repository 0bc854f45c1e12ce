/** The text of `jackdaw status`. */
import { sep } from 'node:path'
import { bytesText, capitalize, exactText, plural } from '../../../base/format.ts'
import { terminalText } from '../../../base/terminal-text.ts'
import { formatRemedies, type QuorumOutage } from '../../../client/quorum-outage.ts'
import { formatCommand } from '../../../inspect/connect-options.ts'
import {
  type ClusterFinding,
  describeFaultCount,
  type Verdict,
} from '../../../inspect/findings/finding.ts'
import type { BrokerHealth, Health } from '../../../inspect/health.ts'
import { formatOutage, listRemedyWords } from '../../../inspect/judgment.ts'
import { findHomeOption } from '../../local/local-command.ts'
import { shows } from '../../output/display.ts'
import { type SheetColumn, sheetOf, toned } from '../../output/sheet.ts'
import { formatTable } from '../../output/table.ts'
import type { Context } from '../../run/context.ts'

export interface BrokerRow {
  readonly id: number
  readonly pid: number | null
  readonly state: string
  readonly roles: readonly string[]
  readonly socket: string | null
  readonly address: string | null
  readonly dataDirectory: string
  /** Null if the directory has too many files to count. */
  readonly sizeBytes: number | null
  readonly properties: string
}

interface Facts {
  readonly brokers: readonly BrokerRow[]
  readonly health: Health
  readonly verdict: Verdict<ClusterFinding>
  readonly outage: QuorumOutage | null
  /** How many of the partitions belong to internal topics. */
  readonly internal: number
  readonly registryUrl: string | null
  /** The state of a migration to Apache Kafka. */
  readonly moving: string | null
  readonly notes: readonly string[]
}

const tones = { healthy: 'good', unknown: 'plain', degraded: 'bad', down: 'bad' } as const

export function formatStatus(facts: Facts, context: Context): string {
  const { brokers, health, registryUrl, moving, notes } = facts
  const { machine, home } = context
  const shorten = (path: string) =>
    path.startsWith(home.root + sep) ? path.slice(home.root.length + 1) : path
  const isLaidOut = shows('layout', machine)
  const count = (title: string, field: keyof BrokerHealth): SheetColumn<BrokerRow> => [
    title,
    'count',
    (row) =>
      health.brokers.find(({ id }) => id === row.id)?.[field]?.toString() ??
      (isLaidOut && row.state === 'running' ? '?' : null),
  ]
  const { faults, isAllClear, state } = facts.verdict
  const verdict = isLaidOut ? describeHealth(facts, context) : formatPipedVerdict(facts, context)
  const sheet = sheetOf(
    brokers,
    [
      ['BROKER', 'right', ({ id }) => id],
      ['STATE', 'left', ({ state }) => toned(state, state === 'running' ? 'good' : 'bad')],
      count('LEADS', 'leads'),
      count('REPLICAS', 'replicas'),
      // Without a majority, a broker stays among the in-sync replicas however far behind it is.
      isLaidOut && facts.outage ? ['BEHIND', 'count', () => '?'] : count('BEHIND', 'behind'),
      count('LAG', 'lag'),
      ['PID', 'right', ({ pid }) => pid],
      ['ADDRESS', 'left', ({ address }) => address],
      ['SOCKET', 'left', ({ socket }) => socket && shorten(socket)],
      ['DATA', 'left', ({ dataDirectory }) => shorten(dataDirectory)],
      ['SIZE', isLaidOut ? 'right' : 'left', ({ sizeBytes }) => bytesText(sizeBytes)],
    ],
    {
      preface: [`home ${home.root}`],
      // `--json` has all of them.
      expendable: ['SOCKET', 'DATA', 'PID', 'SIZE', 'REPLICAS', 'ADDRESS'],
      notes: [
        ...(registryUrl === null ? [] : [`schemas on ${registryUrl}`]),
        ...(moving?.split('\n') ?? []),
        ...notes.map((note) => toned(`note: ${terminalText(note)}`, 'warning')),
        ...faults.map(({ text }) => toned(terminalText(text), 'warning')),
        toned(verdict, state === 'healthy' && !isAllClear ? 'warning' : tones[state]),
      ],
    },
  )
  return formatTable(sheet, machine)
}

/** The commands that end these findings. Brokers that need the same one share it. */
function listCommands(
  findings: readonly ClusterFinding[],
  brokers: readonly BrokerRow[],
  context: Context,
): string[] {
  const others = findings.filter(({ kind }) => kind !== 'absent-broker' && kind !== 'no-majority')
  const remedies = [...listRemedyWords(brokers), ...others.flatMap(({ remedies }) => remedies)]
  return [...new Set(remedies.map((words) => formatCommand(words, findHomeOption(context))))]
}

function formatPipedVerdict({ health, verdict: { faults } }: Facts, context: Context): string {
  const { verdict, problems, controllerId, partitions } = health
  const [command] = listCommands(faults, [], context)
  const facts = [
    ...(controllerId === null ? [] : [`controller ${controllerId}`]),
    ...(partitions === null ? [] : [`${partitions.total} partitions`]),
    ...(faults.length === 0 ? [] : [`${describeFaultCount(faults.length)}; run "${command}"`]),
  ]
  return `${verdict}: ${[...problems, ...facts].join(', ')}`
}

function describeHealth(
  { brokers, health, internal, outage, verdict }: Facts,
  context: Context,
): string {
  const { controllerId, partitions } = health
  const { state, problems, faults } = verdict
  const listRemedies = (absent: readonly BrokerRow[]) =>
    formatRemedies(listCommands([...problems, ...faults], absent, context))
  if (outage !== null) {
    const isSaid = ({ kind, brokerId }: ClusterFinding) =>
      kind === 'no-majority' ||
      (kind === 'absent-broker' && outage.absent.some(({ id }) => id === brokerId))
    const others = problems.flatMap((found) => (isSaid(found) ? [] : `${capitalize(found.text)}.`))
    return [...others, formatOutage(outage), ...listRemedies([])].join(' ')
  }
  if (problems.length > 0 || partitions === null) {
    const word = state === 'down' && controllerId !== null ? 'partly down' : state
    const subject = state === 'unknown' ? "The cluster's health" : 'The cluster'
    const reasons = problems.map(({ text }) => text).join(', ')
    return [`${subject} is ${word}: ${reasons}.`, ...listRemedies(brokers)].join(' ')
  }
  const total = plural(partitions.total, 'partition')
  const own = internal > 0 ? ` (${exactText(internal)} internal)` : ''
  const facts = `${total}${own}, controller ${controllerId}`
  if (!verdict.isAllClear) {
    const sentence = `The metadata shows no problem (${total}, controller ${controllerId}), but ${describeFaultCount(faults.length)}.`
    return [sentence, ...listRemedies([])].join(' ')
  }
  const late = health.brokers.flatMap(({ id, lag }) => (lag === null ? String(id) : []))
  if (late.length === 0) return `The cluster is ${state}: ${facts}.`
  return `The metadata shows no problem: ${facts}. No answer yet from broker ${late.join(', ')}.`
}
