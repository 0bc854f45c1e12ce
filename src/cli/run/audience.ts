/** Who is reading a command's output. Each of the three questions has its one answer here. */
import type { Options } from '../options/options.ts'
import type { Machine } from './machine.ts'

export type Audience = Pick<Machine, 'verb' | 'hasKafkaSyntax' | 'stdout' | 'stderr'>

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

/** Jackdaw's options that a script for Kafka may have, because they change no result. */
const neutralOptions = ['debug', 'home', 'no-start', 'allow-writes']

/** Tells the machine whether Kafka's tool would accept the options. The runner calls it once. */
export function withSyntax(machine: Machine, options: Options): Machine {
  const addresses = (['bootstrap-server', 'bootstrap-controller'] as const).filter((name) =>
    options.declares(name),
  )
  const hasKafkaSyntax =
    (addresses.length === 0 || addresses.some((name) => options.has(name))) &&
    options.ours.every((name) => neutralOptions.includes(name))
  return { ...machine, hasKafkaSyntax }
}
