/** What else can keep records from arriving. Clients can use the cluster, so it is no failure. */

import { compareNames } from '../../../base/compare-names.ts'
import { exactText } from '../../../base/format.ts'
import { groupBy } from '../../../base/group-by.ts'
import type { Cluster } from '../../../client/cluster.ts'
import { describeMissingDetail } from '../../../client/details.ts'
import { type ConnectOptions, formatCommand } from '../../../inspect/connect-options.ts'
import { findWarning } from '../../../inspect/why/advice.ts'
import type { ShownFinding } from '../../../inspect/why/cause.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { causeLines } from '../../output/cause-lines.ts'
import { shows } from '../../output/display.ts'
import { formatFinding } from '../../output/findings.ts'
import { formatNotes } from '../../output/table.ts'
import type { Machine } from '../../run/machine.ts'

/** A diagnosis reads every partition and group, which takes too long beyond this. */
const diagnosedPartitionsMax = 2000
const shownCausesMax = 3

export async function describeCauses(
  machine: Machine,
  cluster: Cluster,
  options: ConnectOptions,
): Promise<string> {
  const why = formatCommand(['why'], options)
  const format = (summary: Summary) =>
    formatFinding({ verdict: 'good', isWarning: true, ...summary }, machine)
  const warn = (text: string) => format({ text })
  try {
    const count = [...cluster.cache.topics.values()].reduce(
      (sum, { partitions }) => sum + partitions.length,
      0,
    )
    if (count > diagnosedPartitionsMax)
      return formatNotes([`To check the topics and groups too, run "${why}".`], machine)
    const { explain } = await import('../../../inspect/why/explain.ts')
    const since = machine.clock.monotonic()
    const named = cluster.details.listUnanswered().map(({ detail }) => detail)
    const answer = await explain(cluster, null, { ...options, watchMs: 0 })
    const unknown = cluster.details
      .listUnanswered(since)
      .filter(({ detail }) => !named.includes(detail))
      .map((missing) => warn(describeMissingDetail(missing)))
      .join('')
    // A loss already has its line, as the only finding about the cluster that is a cause here.
    const causes = answer.causes.filter(({ kind }) => kind !== 'data-lost')
    if (shows('layout', machine)) return unknown + summarize(causes, why).map(format).join('')
    const lines = causes
      .slice(0, shownCausesMax)
      .flatMap((cause) => causeLines(cause, { mark: '!! ', machine }))
    const more = causes.length - shownCausesMax
    return (
      unknown +
      lines.map((line) => `${line}\n`).join('') +
      (more > 0 ? warn(`and ${more} more; to see all, run "${why}"`) : '')
    )
  } catch (error) {
    if (error instanceof KafkaError)
      return warn(`topics and groups weren't checked: ${error.message}`)
    throw error
  } finally {
    cluster.close()
  }
}

type Summary = { readonly text: string; readonly advice?: string; readonly command?: string }

/** A sentence for each kind of cause. A command never comes without its warning. */
function summarize(causes: readonly ShownFinding[], why: string): Summary[] {
  return [...groupBy(causes, ({ kind }) => kind).values()].map((alike) => {
    const [first, ...others] = alike.sort((a, b) => compareNames(a.text, b.text))
    const { text, command } = first!
    if (others.length > 0) {
      const more = `There ${others.length === 1 ? 'is' : 'are'} ${exactText(others.length)} more like it.`
      return { text: `${text} ${more} Run "${why}".` }
    }
    const advice = findWarning(first!)
    return advice === undefined ? { text: `${text} Run "${command}".` } : { text, advice, command }
  })
}
