/** The options that the CLI reference describes once, in its index. */

import { posix } from 'node:path'
import type { Row } from '../src/cli/program/layout.ts'

export const guidesDirectory = posix.relative('docs/reference/cli', 'docs/guides')

/**
 * The flags, their description, and the declared descriptions that it stands for. A command that
 * describes the option differently keeps a row on its own page.
 */
export const commonOptions: readonly (readonly [string, string, RegExp])[] = [
  [
    '--bootstrap-server <addresses>',
    'Connect to these brokers instead of the local cluster: a comma-separated list of `host:port`, or the path of a Unix socket',
    /^(Comma-separated broker addresses: .* socket|Connect to these brokers .* cluster)$/,
  ],
  [
    '--cluster <name>',
    `Use the addresses, client settings and registry of a [profile](${guidesDirectory}/production.md#cluster-profiles)`,
    /^(Use|Connect) .* profile .*"jackdaw clusters"/,
  ],
  [
    '--command-config <file>',
    'Properties file with client settings, such as credentials',
    /^Properties file (for the [a-z ]+|with client settings, such as credentials)$/,
  ],
  ['--allow-writes', 'Allow changes through a read-only profile', /read-only profile$/],
  [
    '--home <directory>',
    'Directory of the local cluster (default: `$JACKDAW_HOME`, or `~/.local/share/jackdaw`)',
    /^Directory of the local cluster/,
  ],
  [
    '--no-start',
    "Don't start the local cluster automatically (or set `JACKDAW_NO_START=1`)",
    /^Do not start the local cluster/,
  ],
  [
    '--registry <url>',
    "URL of the schema registry (default: `$SCHEMA_REGISTRY_URL`, or the local cluster's registry)",
    /^URL of the schema registry \(default: \$SCHEMA_REGISTRY_URL/,
  ],
  [
    '--output <format>',
    "`table`, `plain` (Kafka's text) or `json` for a Kafka tool, and `text` (the default) or `json` for Jackdaw's commands",
    /^Output format: (table, plain \(.*\) or json|text or json \(default: text\))$/,
  ],
  ['--json', 'Print [JSON](../json-output.md)', /^(Print JSON|Same as --output json)$/],
  ['--debug', 'Print stack traces for errors', /stack trace/],
  ['--version', 'Print the Kafka version that the tool is compatible with', /Kafka version/],
  [
    '--help',
    "Print the command's help. With `-h`, Jackdaw's commands, the short forms, `topics`, `console-producer`, `console-consumer` and `consumer-groups` print one screen.",
    /^Print (this help|one screen of help, or all of it)$/,
  ],
]

/** `-b, --bootstrap-server <addresses>` has `-b` and `--bootstrap-server`. */
export const listFlags = (term: string): string[] => term.replace(/ [<[].*/, '').split(', ')

export const isCommonOption = ([term, description]: Row): boolean =>
  commonOptions.some(
    ([flags, , declared]) =>
      listFlags(term).includes(listFlags(flags)[0]!) && declared.test(description),
  )
