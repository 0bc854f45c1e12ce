/** `jackdaw why`: explains why no records arrive. */

import { terminalText } from '../../../base/terminal-text.ts'
import { ClusterError, statusOf } from '../../../cluster/brokers.ts'
import { listReports, type Report } from '../../../cluster/incidents.ts'
import { describeOtherBuilds } from '../../../cluster/other-builds.ts'
import type { ConnectOptions } from '../../../inspect/connect-options.ts'
import { formatCommand } from '../../../inspect/connect-options.ts'
import type { Tone } from '../../../inspect/watch/columns.ts'
import type { Answer, Kind, ShownFinding } from '../../../inspect/why/cause.ts'
import { explain, possibilities } from '../../../inspect/why/explain.ts'
import { withReadOnlyCluster } from '../../connect/cluster.ts'
import { abridgeReports, findAwaited } from '../../local/recovery-notes.ts'
import { causeLines } from '../../output/cause-lines.ts'
import { colours, paint } from '../../output/colours.ts'
import { shows } from '../../output/display.ts'
import { jsonLine } from '../../output/json.ts'
import { getWidth, wrapCommand, wrapProse } from '../../output/prose.ts'
import type { Context } from '../../run/context.ts'
import { withoutStart } from '../../run/without-start.ts'
import { listMissing } from './missing.ts'

const notesMax = 10

/** Exits with 1 if there is a cause, else with 2 if the diagnosis is incomplete, else with 0. */
export async function why(
  context: Context,
  asked: string | undefined,
  { json = false, ...options }: ConnectOptions & { readonly json?: boolean },
): Promise<number> {
  const { machine } = context
  const answer = await examine(context, asked ?? null, options)
  const { news, gaps, limits, possible } = answer
  const isComplete = gaps.length === 0
  const isLocal = options.bootstrapServer === undefined && options.cluster === undefined
  const { causes, notes: found } = isLocal
    ? await addRecovery(context, answer, { asked, options })
    : answer
  const notes = [...(isLocal ? findOtherBuilds(context, options) : []), ...found]
  const exitCode = causes.length > 0 ? 1 : isComplete ? 0 : 2
  if (json) {
    const name = ({ kind, ...finding }: ShownFinding) => ({ cause: kind, ...finding })
    const findings = { causes: causes.map(name), notes: notes.map(name) }
    machine.stdout.write(
      jsonLine({
        version: 1,
        asked: asked ?? null,
        ...findings,
        limits,
        possible,
        ...listMissing(gaps),
      }),
    )
    return exitCode
  }
  const colour = colours(machine)
  const wrap = (text: string, tone: Tone) =>
    wrapProse(terminalText(text), getWidth(machine.stdout)).map((line) => paint(line, tone, colour))
  const lines = causes.flatMap((cause, i) =>
    causeLines(cause, { mark: causes.length > 1 ? `${i + 1}. ` : '', machine }),
  )
  if (!isComplete) lines.unshift(...wrap(news, 'warning'), ...(lines.length > 0 ? [''] : []))
  else if (causes.length === 0) lines.push(...wrap(news, 'good'))
  if (causes.length === 0 && answer.checked !== undefined)
    lines.push(...wrap(answer.checked, 'dim'))
  for (const note of notes.slice(0, notesMax))
    lines.push('', ...causeLines(note, { mark: 'Note: ', machine }))
  if (notes.length > notesMax) lines.push('', `--json has all ${notes.length} notes.`)
  // The gaps of each lost broker would push their cause off the screen.
  const isBrief = !isComplete && causes[0]?.kind === 'no-majority' && shows('layout', machine)
  const unsaid = isBrief ? [] : limits.filter((limit) => !news.endsWith(limit))
  if (unsaid.length > 0) lines.push('', ...unsaid.flatMap((limit) => wrap(limit, 'dim')))
  if (possible.length > 0) {
    const width = Math.max(...possible.map(({ command }) => command.length))
    lines.push('', "Causes that a broker can't detect:")
    const fits = possible.every(({ text }) => width + text.length + 5 <= getWidth(machine.stdout))
    for (const { text, command } of possible) {
      if (fits) lines.push(`   ${colour.cyan(command.padEnd(width))}  ${text}`)
      else {
        const parts = wrapCommand(`     ${command}`, getWidth(machine.stdout))
        const painted = parts.map((part) => part.replace(/\S.*/, (words) => colour.cyan(words)))
        lines.push(...wrap(`   ${text}`, 'plain'), ...painted)
      }
    }
  }
  machine.stdout.write(`${lines.join('\n')}\n`)
  return exitCode
}

/** Adds what only the local cluster's files tell. A loss in another topic is only a note. */
async function addRecovery(
  context: Context,
  answer: Answer,
  { asked, options }: { asked: string | undefined; options: ConnectOptions },
): Promise<Pick<Answer, 'causes' | 'notes'>> {
  const { host, home } = context
  const brokers = statusOf(host, home)
  const reports = listReports(host.disk, home, brokers)
  const losses = reports.filter(
    ({ kind, topic }) => kind === 'loss' && (asked === undefined || topic === asked),
  )
  const others = reports.filter((report) => !losses.includes(report))
  const show = (kind: Kind, text: string, some: Report[], words: string[]): ShownFinding[] => {
    if (some.length === 0) return []
    const evidence = abridgeReports(some)
    const command = formatCommand(words, options)
    return [{ kind, topic: null, group: null, text, evidence, candidates: [], command }]
  }
  const isLeaderless = ({ kind }: ShownFinding) => kind === 'no-leader'
  const awaited = answer.causes.some(isLeaderless) ? await findAwaited(context, brokers) : null
  return {
    causes: [
      ...answer.causes.map((cause) =>
        awaited !== null && isLeaderless(cause)
          ? { ...cause, evidence: [...cause.evidence, `${awaited}.`] }
          : cause,
      ),
      ...show('data-lost', 'Data was lost.', losses, ['status', '--dismiss-losses']).map(
        (cause) => ({
          ...cause,
          evidence: [
            ...cause.evidence,
            'The command below recovers nothing, and dismisses all loss reports.',
          ],
        }),
      ),
    ],
    notes: [
      ...show('recovery', 'A broker has failed or found damage.', others, ['status']),
      ...answer.notes,
    ],
  }
}

function findOtherBuilds({ host, home }: Context, options: ConnectOptions): ShownFinding[] {
  return describeOtherBuilds(host, home).map((text) => ({
    kind: 'other-build',
    topic: null,
    group: null,
    text: `The local cluster needs a restart: ${text}.`,
    evidence: [],
    candidates: [],
    command: formatCommand(['status'], options),
  }))
}

async function examine(
  { machine, host, home }: Context,
  asked: string | null,
  options: ConnectOptions,
): Promise<Answer> {
  try {
    return await withReadOnlyCluster(withoutStart(machine), options, (cluster) =>
      explain(cluster, asked, { ...options, asksQuorum: true }),
    )
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error
    const { bootstrapServer, cluster: name } = options
    const paused = statusOf(host, home).filter(({ state }) => state === 'paused')
    const mend = paused.length > 0 ? ['resume', ...paused.map(({ id }) => `${id}`)] : ['start']
    const check = bootstrapServer === undefined ? mend : ['doctor', bootstrapServer]
    const command = formatCommand(name === undefined ? check : ['clusters'], options)
    const about = { topic: null, group: null, evidence: [], candidates: [], command }
    return {
      causes: [{ kind: 'unreachable', text: error.message, ...about }],
      notes: [],
      news: '',
      gaps: [],
      limits: [],
      possible: asked === null ? [] : possibilities(null, options),
    }
  }
}
