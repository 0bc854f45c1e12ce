/**
 * The tools and brokers of Apache Kafka and Jackdaw by name, for runs such as "Apache's tools
 * against Jackdaw's broker".
 */

import { startApacheKafka } from './apache-cluster.ts'
import { apache, apacheCommand, apacheTools } from './apache-tools.ts'
import { isBuilt, jackdawCommand, noCluster, startJackdaw } from './jackdaw-cluster.ts'
import { isKnownToDiffer } from './known-differences.ts'
import type { Available } from './project.ts'
import type { Tools } from './replay-transcript.ts'
import { type OwnedCluster, type Scenario, type Stage, toolsOfTranscript } from './scenarios.ts'
import { apacheStreamsApp, ownStreamsApp, streamsApp } from './streams-app.ts'

export const makers = ['apache', 'jackdaw'] as const
export type Maker = (typeof makers)[number]

/** The tools of a maker, or the reason why they are missing. */
export function toolsOf(maker: Maker): Available<Tools> {
  if (maker === 'jackdaw') {
    if (!isBuilt('topics')) return { ok: false, reason: 'not built yet: npm run build' }
    return { ok: true, value: ownTools }
  }
  const had = apache()
  return had.ok ? { ok: true, value: theirTools } : had
}

const ownTools: Tools = (tool, args) =>
  tool === streamsApp ? ownStreamsApp(args) : jackdawCommand(tool, args, noCluster)

const theirTools: Tools = (tool, args) =>
  tool === streamsApp ? apacheStreamsApp(args) : apacheCommand(tool, args)

/** Whether a scenario can run: there are enough brokers and all its tools. */
export function isPlayable({ transcript }: Scenario, tools: Maker, broker: Maker): boolean {
  const has = (tool: string) => {
    if (tool === streamsApp) return tools === 'jackdaw' || apacheStreamsApp([]) !== null
    return tools === 'apache' ? apacheTools.includes(tool) : isBuilt(tool.replace(/^kafka-/, ''))
  }
  return transcript.cluster <= brokersMax[broker] && toolsOfTranscript(transcript).every(has)
}

/**
 * The scenario with the expectations for these makers. Jackdaw gives the answer after `@jackdaw`
 * where there is one. Apache's tools print sets in the order of Java's hashes, which changes with
 * every run, and on a slow machine they time out before their first request.
 */
export function asAnsweredBy(
  makers: { readonly tools: Maker; readonly broker: Maker },
  { name, transcript }: Scenario,
): Scenario {
  const steps = transcript.steps.map((step) => {
    if (!('expected' in step)) return step
    const { jackdaw } = step.expected
    const answer = jackdaw && makers[jackdaw.part] === 'jackdaw' ? jackdaw : step.expected
    if (makers.tools === 'jackdaw') return { ...step, expected: answer }
    const { stdout, stderr } = answer
    const expected = {
      ...answer,
      stdout: stdout.map(howeverTimedOut),
      stderr: stderr.map(inAnyOrder),
    }
    return { ...step, expected }
  })
  return { name, transcript: { ...transcript, steps } }
}

/** Whether docs/reference/differences.md names a difference for this combination. */
export function isToDiffer({ name }: Scenario, broker: Maker): boolean {
  return broker === 'jackdaw' && isKnownToDiffer(name)
}

const inAnyOrder = (line: string) =>
  line.replace(/"\[(\[[\w-]+\](?:, \[[\w-]+\])+)\]"/, '"[<any-order:$1>]"')

// If the call has not found a broker before its timeout, the message has another end.
const howeverTimedOut = (line: string) =>
  line.replace(/(TimeoutException: )Call\(callName=.*$/, '$1<any>')

/** The size of the largest cluster that a maker can start. */
const brokersMax: Record<Maker, number> = { apache: 3, jackdaw: 9 }

/** A function that starts clusters of a maker, or the reason why it is missing. */
export function clustersOf(maker: Maker): Available<(stage: Stage) => Promise<OwnedCluster>> {
  if (maker === 'jackdaw') {
    if (!isBuilt('jackdaw')) return { ok: false, reason: 'not built yet: npm run build' }
    return { ok: true, value: jackdawCluster }
  }
  const had = apache()
  return had.ok ? { ok: true, value: apacheCluster } : had
}

// The settings with which the transcripts were recorded (see their README).
const recordedWith = { 'num.partitions': 1, 'group.initial.rebalance.delay.ms': 0 }

// Kafka's default. A local Jackdaw cluster checks every five seconds, and a leader might change
// during a session.
const asSlowAsKafka = { 'leader.imbalance.check.interval.seconds': 300 }

async function jackdawCluster({ cluster: brokers, config }: Stage): Promise<OwnedCluster> {
  const cluster = await startJackdaw({
    brokers,
    config: {
      ...recordedWith,
      ...asSlowAsKafka,
      'jackdaw.voters': staticVoters(brokers),
      ...config,
    },
  })
  const { bootstrap, startBroker, stopBroker, stop } = cluster
  return { bootstrap, startBroker, stopBroker, close: stop }
}

async function apacheCluster({ cluster: brokers, config }: Stage): Promise<OwnedCluster> {
  const cluster = await startApacheKafka({
    nodes: brokers === 1 ? 1 : 3,
    config: { ...recordedWith, ...config },
    // The feature levels of a new Jackdaw cluster.
    format: ['--release-version', '4.3'],
  })
  return { ...cluster, close: cluster.stop, isReadLate: true }
}

/** The sessions were recorded with static voters (kraft.version 0). */
const staticVoters = (brokers: number): string =>
  Array.from({ length: brokers }, (_, index) => index + 1).join(',')
