/** Who is reading a command's output. Each question has its one answer here. */
import type { ToolOption } from '../option-names.ts'
import type { ToolDeclaration } from '../options/declare.ts'
import type { Options } from '../options/options.ts'
import type { Machine } from './machine.ts'

export type Audience = Pick<
  Machine,
  'verb' | 'hasKafkaSyntax' | 'hiddenTerminal' | 'stdout' | 'stderr'
>

/**
 * Whether a tool runs as one of Jackdaw's own commands or short forms, such as `jackdaw produce`.
 * `own-command-rules.ts` lists what that changes.
 */
export const isOwnCommand = ({ verb }: Pick<Machine, 'verb'>): boolean => verb !== undefined

export const hasTerminal = ({ stdout, stderr }: Pick<Machine, 'stdout' | 'stderr'>): boolean =>
  stdout.isTerminal || stderr.isTerminal

/**
 * Whether messages are sentences instead of Java's exceptions. Jackdaw's own commands always print
 * sentences, so this is also true for them in a cron job. For layout, ask `shows` instead.
 */
export const isForPerson = (machine: Audience): boolean =>
  isOwnCommand(machine) || hasTerminal(machine)

/**
 * Whether Apache Kafka's tool could run this command line, and no person reads the output. Such a
 * script gets exactly the output and the exit codes of that tool, even if ours would be better.
 */
export const isKafkaScript = (machine: Audience): boolean =>
  machine.hasKafkaSyntax === true && !isForPerson(machine)

/** `isKafkaScript` for a command line that may not parse. Such a script keeps Kafka's errors. */
export function mayBeKafkaScript(
  { options, commands = [] }: ToolDeclaration,
  machine: Machine,
): boolean {
  const all = [...options, ...commands.flatMap((command) => command.options)]
  const hasAddress = all.some(({ name }) => name === 'bootstrap-server')
  const namesCluster = machine.argv.some((word) => /^--?bootstrap/.test(word))
  return !isForPerson(machine) && (!hasAddress || namesCluster)
}

/** Jackdaw's options that a script for Kafka may have, because they change no result. */
const neutralOptions = ['debug', 'home', 'no-start', 'allow-writes']

const hasOnlyKafkaOptions = ({ ours }: Options): boolean =>
  ours.every((name) => neutralOptions.includes(name))

/** Whether a script's line has none of Jackdaw's options and aliases. It may lack the address. */
export const hasOnlyKafkaWords = (options: Options, machine: Machine): boolean =>
  !isForPerson(machine) && (machine.spellings?.size ?? 0) === 0 && hasOnlyKafkaOptions(options)

const addressOptions = ['bootstrap-server', 'bootstrap-controller'] as const

/** Whether the command line has one of these options, or the tool declares none of them. */
const hasAnyDeclared = (options: Options, names: readonly ToolOption[]): boolean =>
  names.some((name) => options.has(name)) || !names.some((name) => options.declares(name))

/** Tells the machine whether Kafka's tool would accept the options. The runner calls it once. */
export function withSyntax(machine: Machine, options: Options): Machine {
  const hasKafkaSyntax = hasAnyDeclared(options, addressOptions) && hasOnlyKafkaOptions(options)
  return { ...machine, hasKafkaSyntax }
}

type Outputs = Pick<Machine, 'stdout' | 'stderr' | 'hiddenTerminal'>

/**
 * Whether a `kafka-*` launcher runs one of Kafka's command lines at a terminal. A script may well be
 * reading, as in `docker exec -t … | awk`, so the machine's outputs then claim to be pipes.
 */
export const standsInForKafka = ({ hiddenTerminal }: Outputs): boolean =>
  hiddenTerminal !== undefined

/** For errors, and for the rules in `terminal-rules.ts` that remain under Kafka's names. */
export const revealTerminal = <Given extends Outputs>(machine: Given): Given =>
  standsInForKafka(machine)
    ? { ...machine, ...machine.hiddenTerminal, hiddenTerminal: undefined }
    : machine

/** Whether a failure with which Kafka's tool would also exit gets a sentence and a hint. */
export const explainsFailures = (machine: Audience): boolean => isForPerson(revealTerminal(machine))

/** Decides `standsInForKafka`. `parse` returns null unless the tool would run. */
export function hideTerminalIfStandingIn(machine: Machine, parse: () => Options | null): Machine {
  const { commands, env, spellings, stdout, stderr } = machine
  const hasKafkaName = commands.own.startsWith('kafka-') || env.JACKDAW_KAFKA_LAUNCHER === '1'
  const hasOwnWords = isOwnCommand(machine) || (spellings?.size ?? 0) > 0
  const options = hasKafkaName && !hasOwnWords && hasTerminal(machine) ? parse() : null
  if (options === null || !hasOnlyKafkaOptions(options) || !namesSource(options)) return machine
  return {
    ...machine,
    stdout: { ...stdout, isTerminal: false },
    stderr: { ...(stderr.unwrapped ?? stderr), isTerminal: false },
    hiddenTerminal: { stdout, stderr },
  }
}

/** Whether the command line says what to connect to, in any of the ways of Kafka's tools. */
export function namesSource(options: Options): boolean {
  // `producer-perf-test` also takes the address from the client's settings.
  const settings = options.declares('producer-props')
    ? (['producer-props', 'producer.config', 'command-property', 'command-config'] as const)
    : []
  return hasAnyDeclared(options, [...addressOptions, 'broker-list', 'snapshot', ...settings])
}
