/** The most likely cause comes first. */
export const kinds = [
  'unreachable',
  'missing',
  // A failed disk leaves its partitions without a leader.
  'disk-full',
  'no-leader',
  'refused',
  'too-few-in-sync',
  'no-coordinator',
  'open-transaction',
  'never-written',
  'fails-on-record',
  'given-up',
  'started-at-end',
  'rebalances',
  'stuck',
  'no-member',
  'no-partition',
  'throttled',
  'too-slow',
  'deleted',
  'behind',
  'not-written',
  'no-group',
] as const

export interface Cause {
  readonly kind: (typeof kinds)[number]
  readonly topic: string | null
  readonly group: string | null
  /** Names the cause in a sentence. */
  readonly text: string
  readonly evidence: readonly string[]
  /** The words after `jackdaw` that mend it, or show more. */
  readonly command: readonly string[]
}

/** In whole seconds, and at least one. */
export const roundedMs = (ms: number): number => Math.max(1, Math.round(ms / 1000)) * 1000

export const alterTopic = (name: string, config: string): string[] => [
  ...['configs', '--alter', '--entity-type', 'topics', '--entity-name', name],
  ...['--add-config', config],
]

/** What `jackdaw why` and the consoles show. The commands are ready to paste. */
export interface Answer {
  readonly causes: readonly (Omit<Cause, 'command'> & { readonly command: string })[]
  /** A sentence for the case that there is no cause. */
  readonly news: string
  /** What no broker can see, and the commands that check it. */
  readonly possible: readonly { readonly text: string; readonly command: string }[]
}
