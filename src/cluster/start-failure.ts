/** The messages of a failed start. */

import { dirname, join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { joinWords, nameBrokers } from '../base/format.ts'
import { groupBy } from '../base/group-by.ts'
import { plainWord } from '../base/shell-word.ts'
import { terminalText } from '../base/terminal-text.ts'
import { isDiskFull, isQuotaSpent } from '../host/full-disk.ts'
import { ClusterError } from './brokers.ts'
import type { Exit } from './foreground-link.ts'
import { type Home, logPath } from './home.ts'

export interface FailedHome extends Home {
  /** A temporary home is deleted before the user reads the message, so it names no file there. */
  readonly isTemporary?: boolean | undefined
}

/** Of a broker's error, only its message arrives, which contains the system's code. */
export const isFullDisk = (error: unknown): boolean =>
  isDiskFull(error) || /\b(ENOSPC|EDQUOT)\b/.test(String(error))

/** A spent quota is named, because `df` then shows free space. */
export const describeFullDisk = (error: unknown, path: string): string =>
  isQuotaSpent(error) || /\bEDQUOT\b/.test(String(error))
    ? `your quota on the disk of ${path} is spent`
    : `the disk of ${path} is full`

/** Returns any other error as it is. */
export function explainFullDisk(error: unknown, { root, isTemporary }: FailedHome): unknown {
  if (!isFullDisk(error)) return error
  if (isTemporary) {
    return new ClusterError(
      `${describeFullDisk(error, dirname(root))}, and starting requires about 1 MB`,
    )
  }
  return new ClusterError(
    `${describeFullDisk(error, root)}, and starting requires about 1 MB. While no broker is ` +
      `running, you can delete ${join(root, 'logs')}, and the ` +
      `directories of topics that you no longer need from ${join(root, 'data')}`,
  )
}

const reasonPrefix = 'jackdaw broker: '
const quotedLinesMax = 3
const quotedCharactersMax = 500

/** `log` is the output of this start. `exit` is unknown if another process launched the broker. */
export function explainExit(home: FailedHome, id: number, log: string, exit?: Exit): ClusterError {
  const lines = log.trimEnd().split(/\r?\n/)
  const reason = lines.findLast((line) => line.startsWith(reasonPrefix))
  if (reason !== undefined) return new ClusterError(terminalText(reason.slice(reasonPrefix.length)))
  const cause = outsideSignals.includes(exit?.signal ?? '') ? '' : findCause(lines).join(' ')
  const status = exit?.signal ?? (exit?.code && cause === '' ? `code ${exit.code}` : null)
  const ending = `broker ${id} exited${status === null ? '' : ` with ${status}`} during startup`
  return new ClusterError(ending + (cause && `: ${quote(cause)}`) + referToLog(home, id))
}

/** Another process sends these, so the broker's last output isn't their cause. */
const outsideSignals = ['SIGKILL', 'SIGTERM', 'SIGINT', 'SIGHUP']
/** The first line of what Node.js prints for an uncaught error, or when it runs out of memory. */
const errorHeading = /^(FATAL ERROR|\w*(Error|Exception)( \[\w+\])?): /
/** Node.js prints the source line that threw, and underlines it. */
const underline = /^\s*\^+$/
/** The broker's own log entries, stack frames, and the frame of Node's crash reports. */
const noise = /^(\{"level":|\s+at |\s*\d+: |-----|#?\s*$|\(Use `|Node\.js v\d)/

/** The last error's message, or else the last output: a preload may print a complaint and exit. */
function findCause(lines: readonly string[]): string[] {
  const heading = lines.findLastIndex((line) => errorHeading.test(line))
  if (heading < 0) {
    const output = lines.slice(lines.findLastIndex((line) => underline.test(line)) + 1)
    return output.filter((line) => !noise.test(line)).slice(-quotedLinesMax)
  }
  const end = lines.findIndex((line, index) => index > heading && noise.test(line))
  return lines.slice(heading, end < 0 ? undefined : end)
}

const quote = (text: string): string =>
  terminalText(stripVTControlCharacters(text).replace(/\s+/g, ' ').slice(0, quotedCharactersMax))

const referToLog = (home: FailedHome, id: number): string =>
  home.isTemporary ? '' : `; see ${logPath(home, id)}`

/** `log` is the output since the broker last reported progress. */
export function explainSilence(
  home: FailedHome,
  id: number,
  log: string,
  timeoutMs: number,
): ClusterError {
  const lastLine = log.trimEnd().split('\n').at(-1)!
  const evidence =
    home.isTemporary && lastLine !== '' ? `; its log ends with: ${quote(lastLine)}` : ''
  return new ClusterError(
    `broker ${id} did not respond within ${timeoutMs / 1000} s${evidence}${referToLog(home, id)}` +
      explainElections(log, home),
  )
}

/** A healthy start takes one or two. */
const usualEpochsMax = 4

/** Advice to append if a broker's log shows one leader of the quorum after another. */
function explainElections(log: string, { root, isTemporary }: FailedHome): string {
  const epochs = new Set(log.match(/(?<="leaderId":-?\d+,"epoch":)\d+/g))
  if (epochs.size <= usualEpochsMax) return ''
  const place = isTemporary
    ? "with --override, or with a test library's broker settings"
    : `in ${join(root, 'broker-*.properties')}, or with --override`
  return (
    '\nElections of the metadata quorum keep timing out, as they do on a very slow machine. Raise ' +
    'controller.quorum.election.timeout.ms, controller.quorum.fetch.timeout.ms and ' +
    `broker.session.timeout.ms ${place}.`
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
  home: FailedHome,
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
