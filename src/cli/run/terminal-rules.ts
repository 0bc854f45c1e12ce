/**
 * Every way in which a terminal changes what a command does, rather than how it reports it. A
 * terminal may ask a question, refuse a likely mistake, accept more forms or give up sooner.
 * `npm run docs` copies this table to the CLI reference.
 */

import { hasTerminal, isForPerson, revealTerminal, standsInForKafka } from './audience.ts'
import type { Machine } from './machine.ts'

export type Streams = Pick<Machine, 'stdin' | 'stdout' | 'stderr' | 'verb' | 'hiddenTerminal'>

/** What has to be a terminal. `person` also holds for Jackdaw's own commands and short forms. */
export const terminalConditions = {
  stdin: ({ stdin }) => stdin.isTerminal,
  stdout: ({ stdout }) => stdout.isTerminal,
  stderr: ({ stderr }) => stderr.isTerminal,
  output: hasTerminal,
  any: (machine) => machine.stdin.isTerminal || hasTerminal(machine),
  dialogue: (machine) => machine.stdin.isTerminal && hasTerminal(machine),
  prompt: ({ stdin, stderr }) => stdin.isTerminal && stderr.isTerminal,
  screen: ({ stdout, stderr }) => stdout.isTerminal && stderr.isTerminal,
  console: ({ stdin, stdout }) => stdin.isTerminal && stdout.isTerminal,
  person: isForPerson,
} as const satisfies Record<string, (machine: Streams) => boolean>

export type TerminalCondition = keyof typeof terminalConditions

/** The second column says whether a rule remains under Kafka's script names (`standsInForKafka`). */
export const terminalRules = {
  confirmNewName: [
    'stderr',
    'off',
    'Asks before it creates a topic or group whose name looks like a typo',
  ],
  offerStart: [
    'stderr',
    'kept',
    'Offers to start the local cluster if a command names its address and nothing listens there',
  ],
  keepAutoStart: [
    'any',
    'kept',
    '`start --foreground` doesn’t count as a service, so the cluster still starts automatically',
  ],
  offerBrokers: [
    'prompt',
    'kept',
    'Offers to add the local brokers that a replication factor needs',
  ],
  confirmChange: [
    'dialogue',
    'kept',
    'Asks before a destructive change. A script passes `--yes` or `--force` instead.',
  ],
  confirmPattern: [
    'person',
    'kept',
    'Takes `--topic` of `topics --alter` and `--delete` literally if that topic exists, and otherwise treats the pattern as a destructive change',
  ],
  refusePattern: ['person', 'off', 'Refuses such a pattern without `--yes` if it can’t ask'],
  confirmInternalTopic: [
    'dialogue',
    'off',
    'Asks before it deletes an internal topic or adds partitions to one, instead of only warning',
  ],
  previewAclRemoval: [
    'person',
    'kept',
    '`acls --remove` without `--force` shows the matching ACLs first',
  ],
  alterMore: [
    'person',
    'kept',
    '`topics --alter` accepts `--replication-factor`, `--config` and `--delete-config`, and `--config` takes several pairs',
  ],
  refuseStrays: ['person', 'off', 'Refuses arguments that belong to no option'],
  refuseDestructiveStrays: ['person', 'kept', 'Refuses such arguments in a deletion or a reset'],
  refuseEarly: [
    'person',
    'off',
    'Refuses misspelled reader settings, doubtful input, missing topics and other mistakes instead of acting on them',
  ],
  refuseFileName: ['output', 'off', '`produce` refuses a value that is the name of a file'],
  refuseNearMiss: [
    'stdout',
    'off',
    '`consume` refuses a missing topic whose name looks like a typo',
  ],
  acceptMoreForms: [
    'person',
    'kept',
    'Accepts durations such as `7d`, local times, more forms of `--offset` and `--partition`, and a live metadata log',
  ],
  printPretty: [
    'stdout',
    'off',
    '`consume` and `find` default to `--output pretty`, which also shows aborted records, except to a group',
  ],
  printTables: [
    'stdout',
    'off',
    'The tools default to `--output table`, in which `consumer-groups --describe` shows Jackdaw’s lag instead of Kafka’s',
  ],
  readTypedLines: [
    'stdin',
    'kept',
    '`produce` sends each typed line at once, as plain text by default, and refuses one that the terminal may have truncated',
  ],
  giveUpEarly: ['stderr', 'off', 'Waits five seconds for the first broker and for the last commit'],
  listByDefault: [
    'output',
    'off',
    '`topics` and `groups` with an address and no action list instead of failing',
  ],
  greet: ['stdout', 'off', '`jackdaw` without a command prints the overview and succeeds'],
  openConsole: ['console', 'off', '`top` runs until you quit, instead of printing its tables once'],
  checkProfile: [
    'stdout',
    'off',
    '`clusters add` connects to the cluster after saving the profile',
  ],
} as const satisfies Record<
  string,
  readonly [when: TerminalCondition, underKafkaNames: 'kept' | 'off', effect: string]
>

export function applies(rule: keyof typeof terminalRules, machine: Streams): boolean {
  const [when, underKafkaNames] = terminalRules[rule]
  if (underKafkaNames === 'off' && standsInForKafka(machine)) return false
  return terminalConditions[when](revealTerminal(machine))
}
