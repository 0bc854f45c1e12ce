/** The text of `jackdaw status`. */
import { sep } from 'node:path'
import { bytesText, capitalize, exactText, plural } from '../../../base/format.ts'
import { terminalText } from '../../../base/terminal-text.ts'
import type { QuorumOutage } from '../../../client/quorum-outage.ts'
import type { BrokerHealth, Health } from '../../../inspect/health.ts'
import { describeBrokerState, formatOutage } from '../../../inspect/judgment.ts'
import { describeRemedies } from '../../local/absent-brokers.ts'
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
  const verdict = isLaidOut ? describeHealth(facts, context) : formatPipedVerdict(health)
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
        toned(verdict, tones[health.verdict]),
      ],
    },
  )
  return formatTable(sheet, machine)
}

function formatPipedVerdict({ verdict, problems, controllerId, partitions }: Health): string {
  const facts = [
    ...(controllerId === null ? [] : [`controller ${controllerId}`]),
    ...(partitions === null ? [] : [`${partitions.total} partitions`]),
  ]
  return `${verdict}: ${[...problems, ...facts].join(', ')}`
}

function describeHealth(
  { brokers, health, internal, outage }: Facts,
  { machine, home }: Context,
): string {
  const { verdict, problems, controllerId, partitions } = health
  if (outage !== null) {
    const said = [outage.problem, ...outage.absent.map(describeBrokerState)]
    const others = problems.filter((problem) => !said.includes(problem))
    return [...others.map((problem) => `${capitalize(problem)}.`), formatOutage(outage)].join(' ')
  }
  if (problems.length > 0 || partitions === null) {
    const remedies = describeRemedies(
      new Set(brokers.map(({ id }) => id)),
      machine,
      findHomeOption({ home, machine }).home,
    )
    const state = verdict === 'down' && controllerId !== null ? 'partly down' : verdict
    const subject = verdict === 'unknown' ? "The cluster's health" : 'The cluster'
    return [`${subject} is ${state}: ${problems.join(', ')}.`, ...remedies].join(' ')
  }
  const total = plural(partitions.total, 'partition')
  const own = internal > 0 ? ` (${exactText(internal)} internal)` : ''
  const facts = `${total}${own}, controller ${controllerId}.`
  const late = health.brokers.flatMap(({ id, lag }) => (lag === null ? String(id) : []))
  if (late.length === 0) return `The cluster is ${verdict}: ${facts}`
  return `The metadata shows no problem: ${facts} No answer yet from broker ${late.join(', ')}.`
}
