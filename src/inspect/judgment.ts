/**
 * The one judgment of whether a cluster can still change its metadata, and the words that every
 * screen has for it. It's pure, so the web UI uses it too.
 */
import { capitalize, joinWords, nameBrokers } from '../base/format.ts'
import { groupBy } from '../base/group-by.ts'
import { formatRemedies, type QuorumOutage } from '../client/quorum-outage.ts'
import type { AbsentBroker } from '../cluster/majority.ts'
import { type ConnectOptions, formatCommand } from './connect-options.ts'
import { type Contact, Unknown } from './tally.ts'

export interface Judgment {
  readonly controllerId: number | Unknown | null
  /** Null if nothing shows one, as when the user may not ask the quorum. */
  readonly outage: QuorumOutage | null
}

export const noQuorumLeader = 'the metadata quorum has no leader'

/** A broker holds a request for the quorum back until there is a leader, so none says "no". */
export const silentQuorum: QuorumOutage = {
  absent: [],
  problem: "the metadata quorum doesn't answer",
  text: "the metadata quorum doesn't answer, so it may have lost its majority",
  commands: [],
}

export const outageEffects =
  "Without a majority, no leader is elected, no topic can change, and writes with acks=all can't complete if an in-sync replica is down."

export const describeBrokerState = ({ id, state }: { id: number; state: string }): string =>
  `broker ${id} is ${state}`

type BrokerStates = readonly { readonly id: number; readonly state: string }[]

/** Such as `brokers 1 and 2 are stopped and broker 3 is paused`. */
export const describeBrokerStates = (brokers: BrokerStates): string =>
  joinWords(
    [...groupBy(brokers, ({ state }) => state)].map(
      ([state, some]) =>
        `${nameBrokers(some.map(({ id }) => id))} ${some.length === 1 ? 'is' : 'are'} ${state}`,
    ),
  )

/**
 * The order matters: a paused broker can't end its cut, and a broker can't finish starting without
 * a majority.
 */
export function listRemedyWords(brokers: BrokerStates): string[][] {
  return (['paused', 'cut off', 'stopped'] as const).flatMap((wanted) => {
    const ids = brokers.flatMap(({ id, state }) => (state === wanted ? String(id) : []))
    if (ids.length === 0) return []
    if (wanted === 'cut off') return [['fail', '--end']]
    return [[wanted === 'paused' ? 'resume' : 'start', ...ids]]
  })
}

export const listRemedies = (absent: readonly AbsentBroker[], target: ConnectOptions): string[] =>
  listRemedyWords(absent).map((words) => formatCommand(words, target))

export function explainLostMajority(
  absent: readonly AbsentBroker[],
  target: ConnectOptions,
): QuorumOutage {
  return {
    absent,
    problem: noQuorumLeader,
    text: `the cluster is down: ${describeBrokerStates(absent)}, so the metadata quorum has lost its majority`,
    commands: listRemedies(absent, target),
  }
}

/** The end of a screen's verdict. */
export const formatOutage = ({ text, commands }: QuorumOutage): string =>
  [`${capitalize(text)}.`, ...formatRemedies(commands)].join(' ')

/** What a leader's answer confirms. During an outage, its in-sync replicas may be outdated. */
export const judgeContact = (contact: Contact, outage: QuorumOutage | null): Contact =>
  outage !== null && contact === 'answered' ? new Unknown('leaderless') : contact
