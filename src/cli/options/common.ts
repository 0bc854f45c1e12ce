import type { Declarations, OptionDeclaration } from './declare.ts'

export const versionOption = {
  name: 'version',
  description: 'Print the Kafka version that the tool is compatible with.',
  actions: 'all',
} as const satisfies OptionDeclaration

/** The options that all tools have, here and in Kafka. */
export const helpAndVersion = [
  { name: 'help', description: 'Print this help.', actions: 'all' },
  versionOption,
] as const satisfies Declarations

/** `shown` is the argument's name in Kafka's help, which differs between the tools. */
export function bootstrapOption(shown: string) {
  return [
    {
      name: 'bootstrap-server',
      description: 'Comma-separated broker addresses: host:port, or the path of a Unix socket.',
      actions: 'all',
      argument: { type: 'String', name: shown, isList: true },
    },
  ] as const satisfies Declarations
}

/** For tools whose requests a controller can answer, too. */
export function bootstrapControllerOption(shown: string) {
  return [
    {
      name: 'bootstrap-controller',
      description: 'Comma-separated controller addresses, to connect to instead of brokers.',
      actions: 'all',
      argument: { type: 'String', name: shown, isList: true },
    },
  ] as const satisfies Declarations
}

export function commandConfigOption(shown: string, client = 'admin client') {
  return [
    {
      name: 'command-config',
      description: `Properties file for the ${client}.`,
      actions: 'all',
      argument: { type: 'String', name: shown, completes: 'file' },
    },
  ] as const satisfies Declarations
}

/** Options that Jackdaw adds to every tool. */
export const ownOptions = [
  {
    name: 'cluster',
    description:
      'Use the addresses and client settings of this cluster profile (see "jackdaw ' +
      'clusters") instead of --bootstrap-server.',
    actions: 'all',
    argument: { type: 'String', name: 'name', completes: 'cluster' },
    ours: true,
  },
  {
    name: 'allow-writes',
    description: 'Allow changes through a read-only profile.',
    actions: 'all',
    ours: true,
  },
  {
    name: 'home',
    description:
      'Directory of the local cluster, used when there is no --bootstrap-server (or set ' +
      'JACKDAW_HOME).',
    actions: 'all',
    argument: { type: 'String', name: 'directory', completes: 'file' },
    ours: true,
  },
  {
    name: 'no-start',
    description: 'Do not start the local cluster automatically (or set JACKDAW_NO_START=1).',
    actions: 'all',
    ours: true,
  },
  {
    name: 'debug',
    description: 'Print stack traces for errors.',
    actions: 'all',
    ours: true,
  },
] as const satisfies Declarations

export const outputOption = [
  {
    name: 'output',
    description: 'Output format: table, plain (the same text as Kafka’s tool) or json.',
    actions: 'all',
    argument: { type: 'String', name: 'format', oneOf: ['table', 'plain', 'json'] },
    ours: true,
  },
] as const satisfies Declarations

/** For a tool in which only these actions print a result. */
export const outputOptionFor = (...actions: readonly string[]) => ({ ...outputOption[0], actions })

/** For tools without commands. */
export const usualOptions = [...helpAndVersion, ...outputOption, ...ownOptions] as const

/** The release of Apache Kafka that the tools correspond to. */
export const kafkaVersion = '4.4.0'
/** Some of Kafka's tools print the commit after the version. */
export const kafkaCommit = '1156b2752aaa28ea'
