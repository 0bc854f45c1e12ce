import { Cluster } from '../../client/cluster.ts'
import { findOutageDuring } from '../check-quorum.ts'
import type { ConnectOptions } from '../connect-options.ts'
import { formatCommand } from '../connect-options.ts'
import type { Answer, Finding, ShownFinding } from './cause.ts'
import { diagnose } from './diagnose.ts'
import type { Facts } from './facts.ts'
import { readFacts } from './read-facts.ts'

/** Long enough to see two commits of a consumer, if the brokers have no history. */
const defaultWatchMs = 12_000

/** The one answer of `why`, `doctor`, `top` and `ui`. `options` only shape its commands. */
export async function explain(
  cluster: Cluster,
  asked: string | null,
  options: ConnectOptions & {
    readonly watchMs?: number
    /** Whether to ask the quorum without a sign of trouble. A broker may log it as a denial. */
    readonly asksQuorum?: boolean
  },
): Promise<Answer> {
  const { watchMs = defaultWatchMs, asksQuorum = false } = options
  await cluster.outages.beginReport()
  await cluster.outages.readLocalEvidence()
  const reading = readFacts(cluster, asked, {
    watchMs: cluster.outages.isWaitingFutile ? 0 : watchMs,
  })
  const [facts, outage] = await Promise.all([
    reading,
    findOutageDuring(cluster, reading, { mustAsk: asksQuorum }),
  ])
  // Watching the groups can take longer than a fault lasts.
  const local = await cluster.outages.readLocalEvidence()
  return toAnswer({ ...facts, outage, local }, options)
}

export function toAnswer(facts: Facts, options: ConnectOptions): Answer {
  const topic = facts.topics.find(({ isInternal }) => !isInternal)?.name ?? null
  const { faults, causes, notes, news, checked, gaps, limits } = diagnose(facts)
  const show = ({
    kind,
    topic,
    group,
    stage,
    text,
    evidence,
    candidates = [],
    command,
  }: Finding): ShownFinding => ({
    ...{ kind, topic, group, ...(stage && { stage }), text, evidence },
    candidates: candidates.map(({ text, check }) => ({
      text,
      check: typeof check === 'string' ? check : `Run "${formatCommand(check, options)}".`,
    })),
    command: formatCommand(command, options),
  })
  return {
    faults: faults.map(show),
    causes: causes.map(show),
    notes: notes.map(show),
    news,
    checked,
    gaps,
    limits,
    possible: facts.asked === null ? [] : possibilities(topic, options),
  }
}

/** Uses connections of its own, because a fetch of the console that waits would delay it. */
export async function explainInConsole(
  { settings }: Cluster,
  asked: string | null,
  options: ConnectOptions,
): Promise<Answer> {
  const cluster = new Cluster({ ...settings, warn: () => {} })
  cluster.details.doWithout()
  try {
    return await explain(cluster, asked, options)
  } finally {
    cluster.close()
  }
}

/** What no broker can see, and the commands that check it. */
function possibilities(topic: string | null, options: ConnectOptions): Answer['possible'] {
  return [
    {
      text: 'a producer or consumer that is connected to a different cluster',
      command: 'jackdaw doctor HOST:PORT',
    },
    {
      text: 'a producer that writes to a different topic or partition',
      command: formatCommand(['top'], options),
    },
    ...(topic === null
      ? []
      : [
          {
            text: 'a handler that drops records; check whether they reach the topic',
            command: formatCommand(['consume', topic], options),
          },
        ]),
  ]
}
