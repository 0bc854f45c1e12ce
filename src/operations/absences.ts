/** What a change of the local cluster says about the brokers that are stopped, paused or cut off. */
import { ClusterError, statusOf } from '../cluster/brokers.ts'
import type { LocalCluster } from '../cluster/local-cluster.ts'
import {
  type Absence,
  isMajorityAbsent,
  isMajorityLost,
  listAbsences,
  listAbsent,
} from '../cluster/majority.ts'
import { listDataBrokers } from '../cluster/settings/size.ts'
import { formatCommand, type Suggest } from '../inspect/connect-options.ts'
import { describeBrokerStates, explainLostMajority, listRemedyWords } from '../inspect/judgment.ts'

export const readAbsences = ({ host, home }: LocalCluster): Absence[] =>
  listAbsences(statusOf(host, home))

/** The absent brokers that could hold replicas, except those that the controller has `listed`. */
export function readDataAbsences(local: LocalCluster, listed: readonly number[] = []): Absence[] {
  const absences = readAbsences(local).filter(({ id }) => !listed.includes(id))
  if (absences.length === 0) return absences
  const dataIds = listDataBrokers(local)
  return absences.filter(({ id }) => dataIds.includes(id))
}

/** Such as `"jackdaw resume 1" and then "jackdaw start 2"`. */
export const quoteRemedies = (
  absences: readonly Absence[],
  suggest: Suggest = (words) => formatCommand(words, {}),
): string =>
  listRemedyWords(absences)
    .map((words) => `"${suggest(words)}"`)
    .join(' and then ')

/** Such as `broker 2 is stopped`, with the remedy on a second line. */
export const explainAbsences = (absences: readonly Absence[]): string =>
  `${describeBrokerStates(absences)}\nRun ${quoteRemedies(absences)}.`

/**
 * A quorum without a majority answers no request, so this only reads the brokers' status files.
 * `outcome` is a clause such as `no broker was added`.
 */
export function assertMajority(
  { host, home }: LocalCluster,
  outcome: string,
  suggest?: Suggest,
): void {
  const brokers = statusOf(host, home)
  if (!isMajorityAbsent(brokers)) return
  const absences = listAbsences(brokers)
  const cause = isMajorityLost(brokers)
    ? explainLostMajority(listAbsent(brokers), {}).text
    : `${describeBrokerStates(absences)}, so no majority of the voters is connected`
  throw new ClusterError(`${outcome}, because ${cause}\nRun ${quoteRemedies(absences, suggest)}.`)
}
