/** `jackdaw why`: explains why no records arrive. */

import { terminalText } from '../../../base/terminal-text.ts'
import type { LocalEvidence } from '../../../client/local-evidence.ts'
import { ClusterError, statusOf } from '../../../cluster/brokers.ts'
import { describeOtherBuilds } from '../../../cluster/other-builds.ts'
import type { ConnectOptions } from '../../../inspect/connect-options.ts'
import { formatCommand, isLocalCluster } from '../../../inspect/connect-options.ts'
import { readLocalEvidence } from '../../../inspect/findings/read-local.ts'
import type { Tone } from '../../../inspect/watch/columns.ts'
import type { Answer, ShownFinding } from '../../../inspect/why/cause.ts'
import { explain, toAnswer } from '../../../inspect/why/explain.ts'
import { knowNothing } from '../../../inspect/why/read-facts.ts'
import { findHomeOption } from '../../local/local-command.ts'
import { findAwaited } from '../../local/recovery-notes.ts'
import { causeLines } from '../../output/cause-lines.ts'
import { colours, paint } from '../../output/colours.ts'
import { shows } from '../../output/display.ts'
import { jsonLine } from '../../output/json.ts'
import { getWidth, wrapCommand, wrapProse } from '../../output/prose.ts'
import type { Context } from '../../run/context.ts'
import { withExaminedCluster } from './connect.ts'
import { listMissing } from './missing.ts'

const notesMax = 10

/** Exits with 1 if there is a cause, else with 2 if the diagnosis is incomplete, else with 0. */
export async function why(
  context: Context,
  asked: string | undefined,
  { json = false, ...options }: ConnectOptions & { readonly json?: boolean },
): Promise<number> {
  const { machine } = context
  const { answer, local } = await examine(context, asked ?? null, options)
  const { faults, news, gaps, limits, possible } = answer
  const isComplete = gaps.length === 0
  const isLocal = isLocalCluster(options)
  const causes = isLocal ? await addAwaited(context, answer.causes) : answer.causes
  const notes = [...(isLocal ? findOtherBuilds(context, options) : []), ...answer.notes]
  const exitCode = causes.length > 0 ? 1 : isComplete ? 0 : 2
  if (json) {
    const name = ({ kind, ...finding }: ShownFinding) => ({ cause: kind, ...finding })
    const findings = {
      causes: causes.map(name),
      notes: notes.filter(({ kind }) => kind !== 'fault').map(name),
      faults: local?.faults ?? [],
    }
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
  else if (causes.length === 0) lines.push(...wrap(news, faults.length > 0 ? 'warning' : 'good'))
  lines.unshift(...faults.flatMap((fault) => [...causeLines(fault, { mark: '', machine }), '']))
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

/** Says which stopped broker a partition without a leader is waiting for. */
async function addAwaited(context: Context, causes: Answer['causes']): Promise<Answer['causes']> {
  const isLeaderless = ({ kind }: ShownFinding) => kind === 'no-leader'
  if (!causes.some(isLeaderless)) return causes
  const awaited = await findAwaited(context, statusOf(context.host, context.home))
  return causes.map((cause) =>
    awaited !== null && isLeaderless(cause)
      ? { ...cause, evidence: [...cause.evidence, `${awaited}.`] }
      : cause,
  )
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
): Promise<{ answer: Answer; local: LocalEvidence | null }> {
  try {
    return await withExaminedCluster(machine, options, async (cluster) => {
      cluster.details.doWithout()
      const answer = await explain(cluster, asked, { ...options, asksQuorum: true })
      return { answer, local: cluster.outages.localEvidence }
    })
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error
    const { bootstrapServer, cluster: name } = options
    const brokers = statusOf(host, home)
    const paused = brokers.filter(({ state }) => state === 'paused')
    const mend = paused.length > 0 ? ['resume', ...paused.map(({ id }) => `${id}`)] : ['start']
    const check = bootstrapServer === undefined ? mend : ['doctor', bootstrapServer]
    const command = formatCommand(name === undefined ? check : ['clusters'], options)
    const about = { topic: null, group: null, evidence: [], candidates: [], command }
    const local = isLocalCluster(options)
      ? readLocalEvidence({ host, home }, brokers, findHomeOption({ home, machine }))
      : null
    // The files still tell of losses and faults.
    const known = toAnswer({ ...knowNothing(host.clock.now(), asked, []), local }, options)
    const unreachable: ShownFinding = { kind: 'unreachable', text: error.message, ...about }
    return { answer: { ...known, causes: [unreachable, ...known.causes] }, local }
  }
}
