/**
 * Every way in which a terminal changes what a command does, rather than how it reports it. A
 * terminal may ask a question, refuse a likely mistake, accept more forms or give up sooner.
 * `npm run docs` copies this table to the CLI reference.
 */

import { hasTerminal, isForPerson } from './audience.ts'
import type { Machine } from './machine.ts'

export type Streams = Pick<Machine, 'stdin' | 'stdout' | 'stderr' | 'verb'>

/** What has to be a terminal. `person` also holds for Jackdaw's own commands and short forms. */
export const terminalConditions = {
  stdin: ({ stdin }) => stdin.isTerminal,
  stdout: ({ stdout }) => stdout.isTerminal,
  stderr: ({ stderr }) => stderr.isTerminal,
  output: hasTerminal,
  dialogue: (machine) => machine.stdin.isTerminal && hasTerminal(machine),
  prompt: ({ stdin, stderr }) => stdin.isTerminal && stderr.isTerminal,
  screen: ({ stdout, stderr }) => stdout.isTerminal && stderr.isTerminal,
  console: ({ stdin, stdout }) => stdin.isTerminal && stdout.isTerminal,
  person: isForPerson,
} as const satisfies Record<string, (machine: Streams) => boolean>

export type TerminalCondition = keyof typeof terminalConditions

export const terminalRules = {
  confirmNewName: [
    'stderr',
    'Asks before it creates a topic or group whose name looks like a typo',
  ],
  offerStart: [
    'stderr',
    'Offers to start the local cluster if a command names its address and nothing listens there',
  ],
  offerBrokers: ['prompt', 'Offers to add the local brokers that a replication factor needs'],
  confirmChange: [
    'dialogue',
    'Asks before a destructive change. A script passes `--yes` or `--force` instead.',
  ],
  confirmPattern: [
    'person',
    'Takes `--topic` of `topics --alter` and `--delete` literally, and needs confirmation for a pattern',
  ],
  alterMore: [
    'person',
    '`topics --alter` accepts `--replication-factor`, `--config` and `--delete-config`, and `--config` takes several pairs',
  ],
  refuseStrays: ['person', 'Refuses arguments that belong to no option'],
  refuseEarly: [
    'person',
    'Refuses misspelled reader settings, missing topics and other mistakes before it changes anything',
  ],
  refuseFileName: ['output', '`produce` refuses a value that is the name of a file'],
  refuseDoubtfulInput: [
    'stderr',
    '`produce` refuses input that it would probably misread, unless it has begun to send',
  ],
  refuseNearMiss: ['stdout', '`consume` refuses a missing topic whose name looks like a typo'],
  acceptMoreForms: [
    'person',
    'Accepts durations such as `7d`, local times, more forms of `--offset` and `--partition`, and a live metadata log',
  ],
  printPretty: [
    'stdout',
    '`consume` and `find` default to `--output pretty`, which also shows aborted records, except to a group',
  ],
  printTables: [
    'stdout',
    'The tools default to `--output table`, in which `consumer-groups --describe` shows Jackdaw’s lag instead of Kafka’s',
  ],
  readTypedLines: ['stdin', '`produce` sends each typed line at once, as plain text by default'],
  giveUpEarly: ['stderr', 'Waits five seconds for the first broker and for the last commit'],
  listByDefault: [
    'output',
    '`topics` and `groups` with an address and no action list instead of failing',
  ],
  greet: ['stdout', '`jackdaw` without a command prints the overview and succeeds'],
  openConsole: ['console', '`top` runs until you quit, instead of printing its tables once'],
  checkProfile: ['stdout', '`clusters add` connects to the cluster after saving the profile'],
} as const satisfies Record<string, readonly [when: TerminalCondition, effect: string]>

export const applies = (rule: keyof typeof terminalRules, machine: Streams): boolean =>
  terminalConditions[terminalRules[rule][0]](machine)
