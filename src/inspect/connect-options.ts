/** How the user selected the cluster, and how a suggested command selects the same one. */
import { plainWord } from '../base/shell-word.ts'
import { terminalText } from '../base/terminal-text.ts'

export interface ConnectOptions {
  readonly home?: string
  readonly cluster?: string
  readonly allowWrites?: boolean
  readonly bootstrapServer?: string
  readonly bootstrapController?: string
  readonly commandConfig?: string
}

export const isLocalCluster = (options: ConnectOptions): boolean =>
  (options.cluster ?? options.bootstrapServer ?? options.bootstrapController) === undefined

export type Suggest = (words: readonly string[]) => string

/** These commands take no address. */
const localCommands = 'start status restart resume fail broker doctor clusters'.split(' ')
/** Like Kafka's, these tools only accept an address before their subcommand. */
const toolsWithSubcommands = ['transactions', 'features', 'metadata-quorum']

/**
 * A command for the same cluster, ready to paste. `words` begins with the name of a command or
 * tool, and `nameOf` spells it. `--allow-writes` is never repeated, so that pasting advice can't
 * change a read-only profile's cluster.
 */
export function formatCommand(
  [name = '', ...words]: readonly string[],
  { home, cluster, bootstrapServer, bootstrapController, commandConfig }: ConnectOptions,
  nameOf = (command: string): string => `jackdaw ${command}`,
): string {
  const remote = {
    // Kafka's `acls` has a --cluster of its own.
    [name === 'acls' ? '--profile' : '--cluster']: cluster,
    '--bootstrap-server': bootstrapServer,
    '--bootstrap-controller': bootstrapController,
    '--command-config': commandConfig,
  }
  const where = Object.entries({
    '--home': home,
    ...(localCommands.includes(name) ? {} : remote),
  }).flatMap(([option, value]) => (value === undefined ? [] : [option, value]))
  const end = words.includes('--') ? words.indexOf('--') : words.length
  const all = words.toSpliced(toolsWithSubcommands.includes(name) ? 0 : end, 0, ...where)
  return terminalText([nameOf(name), ...all.map(plainWord)].join(' '))
}
