import { capitalize } from '../../base/format.ts'
import { Cluster } from '../../client/cluster.ts'
import type { QuorumOutage } from '../../client/quorum-outage.ts'
import { findOutageDuring } from '../check-quorum.ts'
import type { ConnectOptions } from '../connect-options.ts'
import { formatCommand } from '../connect-options.ts'
import { outageEffects } from '../judgment.ts'
import type { Answer, Finding, ShownFinding } from './cause.ts'
import { diagnose } from './diagnose.ts'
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
  const reading = readFacts(cluster, asked, {
    watchMs: cluster.outages.isWaitingFutile ? 0 : watchMs,
  })
  const [facts, outage] = await Promise.all([
    reading,
    findOutageDuring(cluster, reading, { mustAsk: asksQuorum }),
  ])
  const topic = facts.topics.find(({ isInternal }) => !isInternal)?.name ?? null
  const { causes, notes, news, checked, gaps, limits } = diagnose(facts)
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
    causes: [...(outage === null ? [] : [showOutage(outage, options)]), ...causes.map(show)],
    notes: notes.map(show),
    news,
    checked,
    gaps,
    limits,
    possible: asked === null ? [] : possibilities(topic, options),
  }
}

function showOutage({ text, commands }: QuorumOutage, options: ConnectOptions): ShownFinding {
  const [command = formatCommand(['top'], options), ...later] = commands
  return {
    kind: 'no-majority',
    topic: null,
    group: null,
    text: `${capitalize(text)}.`,
    evidence: [
      outageEffects,
      ...(commands.length === 0 ? ['Check that most of its controllers are running.'] : []),
      ...later.map((next) => `After the command below, run "${next}".`),
    ],
    candidates: [],
    command,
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

/** What no broker can see, and the commands that check it. */
export function possibilities(topic: string | null, options: ConnectOptions): Answer['possible'] {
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
