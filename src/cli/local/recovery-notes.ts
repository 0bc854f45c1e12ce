/** The losses, repairs and awaited brokers that `start`, `status` and `why` print. */
import { joinWords, nameBrokers, plural } from '../../base/format.ts'
import { groupBy } from '../../base/group-by.ts'
import { plainWord } from '../../base/shell-word.ts'
import { terminalText } from '../../base/terminal-text.ts'
import { type BrokerProcess, type BrokerStatus, statusOf } from '../../cluster/brokers.ts'
import { listReports, type Report } from '../../cluster/incidents.ts'
import { takeMachineCrashNote } from '../../cluster/machine-crash.ts'
import { describeQuorumPlan, findQuorumPlan } from '../../cluster/quorum-recovery.ts'
import { abridgeReports } from '../../inspect/findings/reports.ts'
import type { Answers } from '../../inspect/health.ts'
import type { Context } from '../run/context.ts'
import { warnOfExpiringData } from './expiring-data.ts'
import { findHomeOption } from './local-command.ts'

type Local = Pick<Context, 'machine' | 'home'>

/** More topics are only counted. */
const shownMax = 5

function formatCommand({ machine, home }: Local, words: string): string {
  const isUsual = findHomeOption({ home, machine }).home === undefined
  return `jackdaw ${words}${isUsual ? '' : ` --home ${plainWord(home.root)}`}`
}

export function describeReports(local: Local, reports: readonly Report[]): string[] {
  const lines = abridgeReports(reports)
  if (!reports.some(({ kind }) => kind === 'loss')) return lines
  const command = formatCommand(local, 'status --dismiss-losses')
  return [...lines, `to stop reporting these losses, run: ${command}`]
}

/** Null unless a partition with a running replica can't get a leader without a stopped broker. */
export function describeAwaited(
  local: Local,
  brokers: readonly BrokerStatus[],
  answers: Answers | null,
): string | null {
  const isIn = (wanted: BrokerStatus['state']) => (id: number) =>
    brokers.some((broker) => broker.id === id && broker.state === wanted)
  const [isRunning, isStopped] = [isIn('running'), isIn('stopped')]
  // The controller lists a killed broker as in sync until its session expires.
  const stranded = (answers?.topics ?? [])
    .flatMap(({ name, partitions }) =>
      partitions.map(({ isr, replicas }) => ({ name, isr, replicas })),
    )
    .filter(({ isr }) => isr.every(isStopped))
    .filter(({ replicas }) => replicas.some(isRunning) && replicas.some(isStopped))
  const byFate = groupBy(stranded, ({ name }) => answers?.uncleanTopics?.has(name) === true)
  const sentences = [...byFate].map(([isUnclean, partitions]) => {
    const stopped = new Set(partitions.flatMap(({ replicas }) => replicas.filter(isStopped)))
    const ids = [...stopped].sort((a, b) => a - b)
    const count = plural(partitions.length, 'partition')
    const absent = nameBrokers(ids)
    const start = `Run "${formatCommand(local, `start ${ids.join(' ')}`)}"`
    if (isUnclean) {
      const topics = [...new Set(partitions.map(({ name }) => name))]
      const named = topics.length > shownMax ? plural(topics.length, 'topic') : joinWords(topics)
      return (
        `${count} of ${named} will elect a replica that isn't in sync within seconds, because ` +
        `unclean.leader.election.enable is true. Any records that only ${absent} ` +
        `${ids.length === 1 ? 'has' : 'have'} are then lost. ${start} at once to keep them`
      )
    }
    const election = 'leader-election --election-type unclean --all-topic-partitions'
    return (
      `${count} ${partitions.length === 1 ? 'is' : 'are'} waiting for ${absent}, which may have ` +
      `records that the others lack. ${start}, or give up those records with ` +
      `"${formatCommand(local, election)}"`
    )
  })
  return sentences.length === 0 ? null : sentences.join('. ')
}

/** Null unless a broker can't start because no majority can vote, or it finds no leader. */
export function describeLostQuorum(
  { home }: Local,
  brokers: readonly BrokerStatus[],
): string | null {
  const plan = brokers.some(({ state }) => state === 'starting') ? findQuorumPlan(brokers) : null
  if (plan !== null) return describeQuorumPlan(plan, home)
  const waiting = brokers.find(({ brokerProcess }) => brokerProcess?.waiting)
  return waiting ? `broker ${waiting.id} is ${waiting.brokerProcess!.waiting}` : null
}

/** Only asks the cluster if a broker is stopped. */
export async function findAwaited(
  local: Local,
  brokers: readonly BrokerStatus[],
): Promise<string | null> {
  if (!brokers.some(({ state }) => state === 'stopped')) return null
  const { askCluster } = await import('../../inspect/health.ts')
  return describeAwaited(local, brokers, await askCluster(brokers))
}

/** Prints what happened to the data of an existing cluster, and what is about to expire. */
export async function warnAfterRestart(
  context: Pick<Context, 'machine' | 'home' | 'host'>,
  started: readonly BrokerProcess[],
): Promise<void> {
  const { machine, host, home } = context
  const brokers = statusOf(host, home)
  // In this order, so that an election that is no longer awaited has its report.
  const awaited = await findAwaited(context, brokers)
  const lines = describeReports(context, listReports(host.disk, home, brokers))
  const ids = brokers.map(({ id }) => id)
  for (const line of [takeMachineCrashNote(host.disk, home, ids), ...lines, awaited]) {
    if (line !== null) machine.stderr.write(`jackdaw: ${terminalText(line)}\n`)
  }
  await warnOfExpiringData(context, started)
}
