/**
 * Keeps a finding's command safe to paste. A healthy system can produce a note, so a note's command
 * only reads. A cause may suggest a change, and says what that would destroy.
 */
import type { Finding } from './cause.ts'

const readingCommands = 'why lag top find consume get-offsets logs doctor status'.split(' ')
const readingActions = ['--describe', '--list', 'describe', 'list', 'archived', 'deliveries']

/** A command counts as a change unless it's known to read. */
export const isReading = ([name = '', action = '']: readonly string[]): boolean =>
  readingCommands.includes(name) || readingActions.includes(action)

/** Warnings for irreversible commands, keyed by command and action, or by the action alone. */
const losses: Readonly<Record<string, string>> = {
  forceTerminateTransaction:
    'The command below aborts the transaction, which discards its records, and fences its producer, which may crash.',
  abort: 'The command below aborts the transaction, which discards its records.',
  '--reset-offsets':
    "The command below overwrites the group's offsets in those partitions. If it moves one back, records that the group has processed are delivered again.",
  '--delete-offsets':
    'The command below deletes those offsets, so the group loses its position in the topic.',
  'topics --alter':
    "The command below can't be undone, and sends existing keys to other partitions, which breaks their order.",
  'features upgrade': "The command below upgrades the cluster's features, which may be permanent.",
}

const warnings = new Set(Object.values(losses))

/** The line of a finding's evidence that says what its command would destroy. */
export const findWarning = ({ evidence }: Pick<Finding, 'evidence'>): string | undefined =>
  evidence.find((line) => warnings.has(line))

/** Shows what the change would have applied to. */
function findReadingCommand({ command: [name], topic, group }: Finding): string[] {
  if (name === 'transactions') return [name, 'list']
  if (name === 'acls') return [name, '--list']
  if (name === 'topics') return [name, '--list']
  if (name === 'configs') {
    const entity = topic === null ? ['clients'] : ['topics', '--entity-name', topic]
    return [name, '--describe', '--entity-type', ...entity]
  }
  return group === null ? ['top'] : ['lag', group]
}

export function withSafeAdvice(finding: Finding): Finding {
  const { command, evidence, isNote } = finding
  if (isReading(command)) return finding
  if (isNote) return { ...finding, command: findReadingCommand(finding) }
  const [name, action = ''] = command
  const loss = losses[`${name} ${action}`] ?? losses[action]
  if (loss === undefined) return finding
  // A last line that ends with a colon introduces the command.
  const index = evidence.length - (evidence.at(-1)?.endsWith(':') ? 1 : 0)
  return { ...finding, evidence: evidence.toSpliced(index, 0, loss) }
}
