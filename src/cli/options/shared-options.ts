/** Options that several of Jackdaw's own commands have. */
import { formatNames } from '../../base/format-names.ts'
import { defaultHomeText } from '../../host/default-home.ts'
import type { CommandOption } from './command.ts'

export const debugOption = {
  flags: '--debug',
  description: 'Print the stack trace of errors',
} as const satisfies CommandOption

const homeOption = {
  flags: '--home <directory>',
  description: 'Directory of the local cluster',
  default: `$JACKDAW_HOME, or ${defaultHomeText}`,
  completes: 'file',
} as const satisfies CommandOption

/** For commands that only work with the local cluster. */
export const localOptions = [homeOption, debugOption] as const satisfies readonly CommandOption[]

/** `program.ts` applies it, by setting the variable. */
export const noStartOption = {
  flags: '--no-start',
  description: "Don't start the local cluster automatically (or set JACKDAW_NO_START=1)",
} as const satisfies CommandOption

export const allowWritesOption = {
  flags: '--allow-writes',
  description: 'Allow changes through a read-only profile',
} as const satisfies CommandOption

/** For a cluster in a private network. */
export const routeOptions = [
  { flags: '--ssh <destination>', description: "Connect through this host with the system's ssh" },
  {
    flags: '--proxy <url>',
    description: 'Connect through a proxy: socks5://HOST:PORT or http://HOST:PORT',
  },
  {
    flags: '--connect-to <advertised=actual>',
    description: 'Connect to another HOST:PORT than the advertised one, such as a forwarded port',
    repeatable: true,
  },
] as const satisfies readonly CommandOption[]

/** For commands that work with any cluster. */
export const connectOptions = [
  {
    flags: '--bootstrap-server <addresses>',
    aliases: ['-b'],
    description: 'Connect to these brokers instead of the local cluster',
  },
  {
    flags: '--cluster <name>',
    description: 'Connect with a profile from "jackdaw clusters"',
    completes: 'cluster',
    conflicts: ['--bootstrap-server', '--home'],
  },
  allowWritesOption,
  {
    flags: '--command-config <file>',
    description: 'Properties file with client settings, such as credentials',
    completes: 'file',
  },
  noStartOption,
  ...localOptions,
] as const satisfies readonly CommandOption[]

/** `program.ts` reduces both to the value `json`. */
export const jsonOptions = [
  { flags: '--json', description: 'Print JSON' },
  {
    flags: '--output <format>',
    description: 'Output format: text or json',
    default: 'text',
    completes: ['text', 'json'],
    conflicts: ['--json'],
  },
] as const satisfies readonly CommandOption[]

export const recordFormatOption = {
  flags: '--output <format>',
  description: 'Record format: pretty, jsonl or objects',
  default: 'pretty at a terminal, otherwise jsonl',
  completes: ['pretty', 'jsonl', 'objects'],
} as const satisfies CommandOption

export const decodingRegistryOption = {
  flags: '--registry <url>',
  description:
    'Schema registry to decode records with. Without it, jsonl and objects print the raw bytes.',
} as const satisfies CommandOption

export const formatOptions = [
  {
    flags: '--key-format <format>',
    aliases: ['--key-deserializer', '--key-schema'],
    description: `Decode keys as ${formatNames.join(', ')}, or with a schema file`,
    completes: 'file',
  },
  {
    flags: '--value-format <format>',
    aliases: ['--value-deserializer', '--schema'],
    description: 'Decode values with one of the formats of --key-format',
    completes: 'file',
  },
  {
    flags: '--message <name>',
    description: 'Protobuf message of the values',
    default: 'the first one in the file',
    needs: ['--value-format'],
  },
  {
    flags: '--key-message <name>',
    description: 'Protobuf message of the keys',
    needs: ['--key-format'],
  },
] as const satisfies readonly CommandOption[]

export const overrideOption = {
  flags: '--override <name=value>',
  description: 'Override a broker config until the broker stops',
  repeatable: true,
} as const satisfies CommandOption

export const timeRangeOptions = [
  {
    flags: '--from <time>',
    aliases: ['--since'],
    description: 'Only records at or after this time, such as 2026-11-25T09:00 or 15m (ago)',
  },
  { flags: '--to <time>', aliases: ['--until'], description: 'Only records before this time' },
] as const satisfies readonly CommandOption[]

export const envOption = {
  flags: '--env <name[=text]>',
  description:
    'Set another environment variable to the address, or to the text with {address} replaced',
  repeatable: true,
} as const satisfies CommandOption
