/** How long a client waits, which follows from who is calling. `outages.ts` applies it. */
import { silenceMs } from './health.ts'

export type Caller = keyof typeof policies

export type Policy = {
  /** The client sends the requests of Kafka's client, and has its messages. */
  readonly imitatesKafka: boolean
  /** The client probes quiet brokers, and does without those that are out. */
  readonly skipsOutages: boolean
  /** How long to wait if another broker could take over. */
  readonly failoverMs: number
  /** How long a broker may be out, or a partition leaderless, before a call does without it. */
  readonly outageMs: number
}

/** Kafka notices a dead broker after 9 s with KRaft, and after 18 s with ZooKeeper. */
const failoverMs = 20_000

const policies = {
  /** A command line that Kafka's tool could run. */
  'kafka-script': { imitatesKafka: true, skipsOutages: false, failoverMs: 0 },
  /** A part of Jackdaw that needs whole answers, such as the registry. */
  service: { imitatesKafka: false, skipsOutages: false, failoverMs },
  command: { imitatesKafka: false, skipsOutages: true, failoverMs },
  /** It shows the outage, and its next round finds the new leaders. */
  'live-view': { imitatesKafka: false, skipsOutages: true, failoverMs: 0 },
}

export function choosePolicy(caller: Caller, userTimeoutMs: number): Policy {
  const policy = policies[caller]
  const outageMs = policy.skipsOutages
    ? Math.max(silenceMs, userTimeoutMs)
    : Number.POSITIVE_INFINITY
  return { ...policy, outageMs }
}
