/** The messages of a failed start. */

import { join } from 'node:path'
import { joinWords, nameBrokers } from '../base/format.ts'
import { groupBy } from '../base/group-by.ts'
import { plainWord } from '../base/shell-word.ts'
import { ClusterError } from './brokers.ts'
import type { Home } from './home.ts'

/** The system's error codes for a full disk. A broker's last message also contains them. */
const noSpace = /\b(ENOSPC|EDQUOT)\b/

/** Returns any other error as it is. */
export function explainFullDisk(error: unknown, { root }: Home): unknown {
  if (!noSpace.test(String(error))) return error
  return new ClusterError(
    `the disk of ${root} is full, and starting requires about 1 MB. While no broker is ` +
      `running, you can delete ${join(root, 'logs')}, and the ` +
      `directories of topics that you no longer need from ${join(root, 'data')}`,
  )
}

/** A healthy start takes one or two. */
const usualEpochsMax = 4

/** Advice to append if a broker's log shows one leader of the quorum after another. */
export function explainElections(log: string, { root }: Home): string {
  const epochs = new Set(log.match(/(?<="leaderId":-?\d+,"epoch":)\d+/g))
  if (epochs.size <= usualEpochsMax) return ''
  return (
    '\nElections of the metadata quorum keep timing out, as they do on a very slow machine. Raise ' +
    'controller.quorum.election.timeout.ms, controller.quorum.fetch.timeout.ms and ' +
    `broker.session.timeout.ms in ${join(root, 'broker-*.properties')}, or with --override.`
  )
}

export interface BrokerFailure {
  readonly id: number
  readonly error: unknown
}

/** Names the brokers that failed, and those that the start leaves running. */
export function explainFailures(
  failures: readonly BrokerFailure[],
  leftRunning: readonly number[],
  home: Home,
  advice: string | null = null,
): ClusterError {
  const byReason = groupBy(
    failures.toSorted((a, b) => a.id - b.id),
    ({ error }) => (explainFullDisk(error, home) as Error).message,
  )
  const lines = [...byReason].map(([reason, failed]) => {
    const ids = failed.map(({ id }) => id)
    const subject = nameBrokers(ids)
    return reason.startsWith(`${subject} `) ? reason : `${subject}: ${reason}`
  })
  if (advice !== null) lines.push(advice)
  if (leftRunning.length > 0) {
    const ids = formatIds(leftRunning)
    const [subject, object] =
      leftRunning.length === 1 ? [`Broker ${ids} is`, 'it'] : [`Brokers ${ids} are`, 'them']
    const stop = `jackdaw stop ${leftRunning.join(' ')} --home ${plainWord(home.root)}`
    lines.push(`${subject} still running. To stop ${object}, run "${stop}".`)
  }
  // Advice that several brokers share appears once, after the last of them.
  const all = lines.join('\n').split('\n')
  const distinct = all.filter((line, index) => all.lastIndexOf(line) === index)
  return new ClusterError(distinct.join('\n'), { cause: failures[0]?.error })
}

const formatIds = (ids: readonly number[]): string => joinWords(ids.map(String))
