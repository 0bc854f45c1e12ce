/** `jackdaw why`: explains why no records arrive. */

import { plainWord } from '../../../base/shell-word.ts'
import { terminalText } from '../../../base/terminal-text.ts'
import { Cluster } from '../../../client/cluster.ts'
import { ClusterError, statusOf } from '../../../cluster/brokers.ts'
import type { Answer } from '../../../inspect/why/cause.ts'
import { causesOf, goodNews } from '../../../inspect/why/causes.ts'
import { readFacts } from '../../../inspect/why/read-facts.ts'
import { type ConnectOptions, withNamedCluster } from '../../connect/cluster.ts'
import { jsonLine } from '../../output/json.ts'
import { colours } from '../../output/table.ts'
import type { Context } from '../../run/context.ts'
import type { Machine } from '../../run/machine.ts'
import { withoutStart } from '../../run/without-start.ts'

/** Long enough to see two commits of a consumer, if the brokers have no history. */
const patienceMs = 12_000

/** Exits with 0 if nothing is wrong, and with 1 if there is a cause. */
export async function why(
  context: Context,
  asked: string | undefined,
  { json = false, ...options }: ConnectOptions & { readonly json?: boolean },
): Promise<number> {
  const { machine } = context
  const { causes, news, possible } = await examine(context, asked ?? null, options)
  if (json) {
    const named = causes.map(({ kind, ...each }) => ({ cause: kind, ...each }))
    machine.stdout.write(jsonLine({ version: 1, asked: asked ?? null, causes: named, possible }))
    return causes.length === 0 ? 0 : 1
  }
  const colour = colours(machine)
  const lines = causes.flatMap((cause, i) =>
    causeLines(cause, { mark: causes.length > 1 ? `${i + 1}. ` : '', machine }),
  )
  if (causes.length === 0) lines.push(colour.green(terminalText(news)))
  if (possible.length > 0) {
    const width = Math.max(...possible.map(({ command }) => command.length))
    lines.push('', 'What no broker can see:')
    for (const { text, command } of possible) {
      lines.push(`   ${colour.cyan(command.padEnd(width))}  ${text}`)
    }
  }
  machine.stdout.write(`${lines.join('\n')}\n`)
  return causes.length === 0 ? 0 : 1
}

export function causeLines(
  { text, evidence, command }: Answer['causes'][number],
  { mark, machine }: { readonly mark: string; readonly machine: Machine },
): string[] {
  const colour = colours(machine)
  return [
    `${mark}${colour.bold(terminalText(text))}`,
    ...evidence.map((each) => `   ${terminalText(each)}`),
    `   ${colour.cyan(command)}`,
  ]
}

/** The one answer of `why`, `doctor`, `top` and `ui`. `options` only shape its commands. */
export async function explain(
  cluster: Cluster,
  asked: string | null,
  options: ConnectOptions & { readonly patienceMs?: number },
): Promise<Answer> {
  const facts = await readFacts(cluster, asked, { patienceMs: options.patienceMs ?? patienceMs })
  const topic = facts.topics.find(({ isInternal }) => !isInternal)?.name ?? null
  return {
    causes: causesOf(facts).map((each) => ({
      ...each,
      command: commandText(each.command, options),
    })),
    news: goodNews(facts),
    possible: asked === null ? [] : possibilities(topic, options),
  }
}

/** Uses connections of its own, because a fetch of the console that waits would delay it. */
export async function explainInConsole(
  { settings }: Cluster,
  asked: string | null,
  options: ConnectOptions,
): Promise<Answer> {
  const cluster = new Cluster({ ...settings, warn: () => {} })
  try {
    return await explain(cluster, asked, options)
  } finally {
    cluster.close()
  }
}

async function examine(
  { machine, host, home }: Context,
  asked: string | null,
  options: ConnectOptions,
): Promise<Answer> {
  try {
    return await withNamedCluster(withoutStart(machine), options, (cluster) =>
      explain(cluster, asked, options),
    )
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error
    const { bootstrapServer, cluster: name } = options
    const paused = statusOf(host, home).filter(({ state }) => state === 'paused')
    const mend = paused.length > 0 ? ['resume', ...paused.map(({ id }) => `${id}`)] : ['start']
    const check = bootstrapServer === undefined ? mend : ['doctor', bootstrapServer]
    const command = commandText(name === undefined ? check : ['clusters'], options)
    const about = { topic: null, group: null, evidence: [], command }
    return {
      causes: [{ kind: 'unreachable', text: error.message, ...about }],
      news: '',
      possible: asked === null ? [] : possibilities(null, options),
    }
  }
}

/** What no broker can see, and the commands that check it. */
function possibilities(topic: string | null, options: ConnectOptions): Answer['possible'] {
  return [
    {
      text: 'a producer or a consumer with the address of another cluster',
      command: 'jackdaw doctor HOST:PORT',
    },
    {
      text: 'a producer that writes to another topic or partition',
      command: commandText(['top'], options),
    },
    ...(topic === null
      ? []
      : [
          {
            text: 'a handler that drops records; here you see whether they arrive',
            command: commandText(['consume', topic], options),
          },
        ]),
  ]
}

/** These verbs do not take the address of a cluster. */
const localVerbs = ['start', 'resume', 'doctor', 'clusters']

/** A command for the same cluster, ready to paste. */
export function commandText(words: readonly string[], options: ConnectOptions): string {
  const { home, cluster, bootstrapServer, commandConfig } = options
  const isLocal = localVerbs.includes(words[0]!)
  const where = Object.entries({
    '--home': home,
    ...(isLocal
      ? {}
      : {
          '--cluster': cluster,
          '--bootstrap-server': bootstrapServer,
          '--command-config': commandConfig,
        }),
  }).flatMap(([name, value]) => (value === undefined ? [] : [name, value]))
  return terminalText(['jackdaw', ...words, ...where].map(plainWord).join(' '))
}
