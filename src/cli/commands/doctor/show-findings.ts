/** Turns the findings about a cluster into the lines and the verdict of `doctor`. */
import type { Cluster } from '../../../client/cluster.ts'
import { listLeaderless } from '../../../client/unavailable.ts'
import type { Evidence } from '../../../inspect/findings/evidence.ts'
import {
  type ClusterFinding,
  describeFaultCount,
  isFailure,
  judge,
  sortWorstFirst,
  toView,
} from '../../../inspect/findings/finding.ts'
import { abridgeReports } from '../../../inspect/findings/reports.ts'
import type { Finding } from '../../connect/reachability.ts'

export function toChecks(
  findings: readonly ClusterFinding[],
  evidence: Evidence,
  client: Cluster | undefined,
): Finding[] {
  const outage = evidence.quorum?.outage
  // The lost majority names its brokers, and comes last because it explains the rest.
  const isOfOutage = ({ kind, brokerId }: ClusterFinding) =>
    kind === 'absent-broker' && outage?.absent.some(({ id }) => id === brokerId)
  const rank = ({ kind }: ClusterFinding) => Number(kind === 'no-majority')
  return findings
    .filter((finding) => !isOfOutage(finding))
    .sort((a, b) => rank(a) - rank(b))
    .map((finding): Finding => {
      const { commands } = toView(finding, evidence.local?.target ?? {})
      const steps = commands.map((command) => `run "${command}"`).join(', then ')
      const advice = steps || explain(finding, client)
      return {
        verdict: isFailure(finding) ? 'bad' : 'good',
        isWarning: !isFailure(finding) && (finding.severity !== 'note' || commands.length > 0),
        text: finding.kind === 'no-majority' && outage ? outage.text : finding.text,
        ...(advice !== undefined && { advice }),
      }
    })
}

function explain(
  { kind, reports }: ClusterFinding,
  client: Cluster | undefined,
): string | undefined {
  if (reports !== undefined) return abridgeReports(reports).join('; ')
  if (kind === 'no-majority') return 'check that most of its controllers are running'
  if (kind === 'absent-broker')
    return 'it is registered, but is not running or cannot reach the controller'
  const [first, ...others] = kind === 'no-leader' && client ? listLeaderless(client.cache) : []
  return first && `${first.message}${others.length > 0 ? ` (and ${others.length} more)` : ''}`
}

/** For a cluster that has failed no check. */
export function describeUsability(findings: readonly ClusterFinding[], hasDrifted = false): string {
  const { isAllClear, problems, faults } = judge(findings)
  if (isAllClear && findings.some(({ kind }) => kind === 'unfinished-addition'))
    return 'Clients can connect to this cluster, but adding a broker is unfinished.'
  if (isAllClear && hasDrifted)
    return 'Clients can connect to this cluster, but its settings need correcting.'
  if (isAllClear) return 'Clients can use this cluster.'
  const reservation = sortWorstFirst(problems)[0]?.text ?? describeFaultCount(faults.length)
  return `Clients can connect to this cluster, but ${reservation}.`
}
