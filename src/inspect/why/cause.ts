import { countText, timeText } from '../../base/format.ts'
import { memberReasons } from '../../protocol/reasons.ts'
import type { Gap } from './facts.ts'

/** The most likely cause comes first. */
export const kinds = [
  'unreachable',
  'fault',
  'no-majority',
  'cut-off',
  'data-lost',
  'recovery',
  'other-build',
  'expiring',
  'advertised-address',
  'missing',
  // A failed disk leaves its partitions without a leader.
  'disk-full',
  'no-leader',
  'refused',
  'too-few-in-sync',
  'no-coordinator',
  'open-transaction',
  'aborted',
  'never-written',
  'offset-out-of-range',
  'poll-timeout',
  'fails-on-record',
  'no-dead-letters',
  'rewound',
  'read-twice',
  'given-up',
  'started-at-end',
  'rebalances',
  'stuck',
  'no-commits',
  'no-member',
  'no-partition',
  'throttled',
  'too-slow',
  'deleted',
  'expired',
  'unsubscribed',
  'behind',
  'moving',
  'not-written',
  'no-group',
] as const

export type Kind = (typeof kinds)[number]

/**
 * How far records get. The first three are a producer's, and the others a group's. A stage is an
 * observation, so it holds whatever the reason is.
 */
export type Stage =
  | 'not-sent'
  | 'write-rejected'
  | 'aborted'
  | 'no-leader'
  | 'not-readable'
  | 'no-member'
  | 'no-owner'
  | 'requests-fail'
  | 'not-fetched'
  | 'not-committed'
  | 'behind'
  | 'keeping-up'
  | 'read-twice'

/** An explanation that the evidence allows but doesn't prove. */
export interface Candidate {
  readonly text: string
  /** How to tell whether this is the one: a sentence, or the words of a command to run. */
  readonly check: string | readonly string[]
}

export interface Finding {
  readonly kind: Kind
  readonly topic: string | null
  readonly group: string | null
  /** Absent if the finding isn't about waiting records or a producer's writes. */
  readonly stage?: Stage
  /** All topics that it affects, if there may be several. */
  readonly topics?: readonly string[]
  /** States only what the evidence establishes. */
  readonly text: string
  /** What was seen. */
  readonly evidence: readonly string[]
  /** The possible reasons, most likely first. Absent if `text` already gives the reason. */
  readonly candidates?: readonly Candidate[]
  /** The words after `jackdaw` that fix it, or show more. */
  readonly command: readonly string[]
  /** A healthy system can look the same, so it doesn't affect the exit code. */
  readonly isNote?: boolean
  /** A note that rules out "No problems found", although others of its kind don't. */
  readonly leavesDoubt?: boolean
}

export type ShownFinding = Omit<
  Finding,
  'command' | 'candidates' | 'isNote' | 'leavesDoubt' | 'topics'
> & {
  readonly candidates: readonly { readonly text: string; readonly check: string }[]
  /** Ready to paste. */
  readonly command: string
}

/** What `jackdaw why`, `top` and the web UI show. */
export interface Answer {
  /** The injected faults that can affect what was asked about. They come before the causes. */
  readonly faults: readonly ShownFinding[]
  readonly causes: readonly ShownFinding[]
  readonly notes: readonly ShownFinding[]
  /** A sentence for the case that there is no cause. */
  readonly news: string
  /** With an all-clear, a sentence that says what was checked. */
  readonly checked?: string | undefined
  /** What may hide a cause. If there is any, `news` says that the diagnosis is incomplete. */
  readonly gaps: readonly Gap[]
  /** What couldn't be checked on this cluster. */
  readonly limits: readonly string[]
  /** What no broker can see, and the commands that check it. */
  readonly possible: readonly { readonly text: string; readonly command: string }[]
}

/** In whole seconds, and at least one. */
export const secondsText = (ms: number): string =>
  timeText(Math.max(1, Math.round(ms / 1000)) * 1000)

export const recordsText = (count: number | bigint): string =>
  `${countText(count)} ${Number(count) === 1 ? 'record' : 'records'}`

/** Starts a sentence. `isBound`: it's a count of offsets, some of which may have no record. */
export const waitText = (count: number | bigint, where = '', isBound = false): string =>
  `${isBound && count > 1 ? 'Up to ' : ''}${recordsText(count)}${where} ${Number(count) === 1 ? 'is' : 'are'} waiting`

/** Takes the count out of the sentences that `waitText` starts, for a page that has a newer one. */
export const omitWaitCount = (text: string): string =>
  text.replace(
    /(?:Up to |At least )?[\d,.]+[a-zA-Z]? records?( in [^;]*?)? (is|are|may be) waiting/,
    (_, where = '', verb) => `Records${where} ${verb === 'is' ? 'are' : verb} waiting`,
  )

const numberWords = ['three', 'four', 'five', 'six', 'seven', 'eight', 'nine']

/** Small numbers are words, because they often follow an offset. */
export const timesText = (count: number): string =>
  count === 1
    ? 'once'
    : count === 2
      ? 'twice'
      : `${numberWords[count - 3] ?? countText(count)} times`

/** The broker sees only that the connections have closed, which a thread's end also causes. */
export const removalText = (reason: string): string =>
  reason === memberReasons.processExited ? 'it closed its connections without leaving' : reason

export const describeTopicConfigs = (name: string): string[] => [
  ...['configs', '--describe', '--entity-type', 'topics', '--entity-name', name],
]

export const alterTopic = (name: string, config: string): string[] => [
  ...['configs', '--alter', '--entity-type', 'topics', '--entity-name', name],
  ...['--add-config', config],
]

export const kcatAdvice = 'To tell them apart, give the application a client.id.'
