/** What a tool does about an option that has swallowed the next one. */
import { findServer } from '../connect/server.ts'
import { emptyVariableHint } from '../options/empty-values.ts'
import { normalize } from '../options/normalize.ts'
import type { Options } from '../options/options.ts'
import {
  adviseSwallowed,
  describeSwallowed,
  isSafeguard,
  rejectSwallowed,
  type Swallowed,
} from '../options/swallowed.ts'
import { hasOnlyKafkaWords } from './audience.ts'
import { commandName, type Machine, mute } from './machine.ts'
import type { Tool } from './tool.ts'

/**
 * Throws if the line has lost an option that chooses the cluster or prevents a change. A line that
 * Kafka's tool accepts stays accepted, and a script keeps the errors of that tool.
 */
export async function refuseLostSafeguard(
  all: readonly Swallowed[],
  tool: Tool,
  machine: Machine,
): Promise<void> {
  const lost = all.filter(({ next }) => isSafeguard(next))
  const options = lost.length === 0 ? null : tool.tryParse(mute(machine))
  // A line that doesn't parse, or asks for help, changes nothing.
  if (options === null) return
  if (hasOnlyKafkaWords(options, machine)) {
    if (!needsAddress(tool, options, lost)) return
    if (lost.every(({ next }) => isKafkas(next.name))) {
      if ((await findServer(options, machine).catch(() => null))?.kind === 'none') return
      await tool.check(machine)
    }
  }
  throw rejectSwallowed(lost[0]!)
}

const isKafkas = (name: string): boolean =>
  !['--cluster', '--profile', '--home', '--registry'].includes(name)

/** Whether the line lacks an address that Kafka's tool requires, or that its author gave. */
function needsAddress(
  { declaration }: Tool,
  options: Options,
  lost: readonly Swallowed[],
): boolean {
  const find = (name: string) => declaration.options.find((option) => option.name === name)
  const address = find('bootstrap-server') ?? find('broker-list')
  if (address === undefined || options.has('validate-regex')) return false
  if (options.given.some((name) => name === address.name || name === 'bootstrap-controller'))
    return false
  return address.default === undefined || lost.some(({ next }) => next.value === 'required')
}

/**
 * The text that replaces an error's message, if the command line is invalid and the swallowed option
 * is the likely cause. `check` throws unless the line is valid.
 */
export async function explainMissingValue(
  swallowed: Swallowed,
  { declaration }: Tool,
  machine: Machine,
  check: () => Promise<unknown>,
): Promise<string | null> {
  const { argv, spellings } = machine
  const { unknownAsTyped = swallowed.word } = normalize(argv, declaration.options)
  const hasUnknown = declaration.commands === undefined && unknownAsTyped !== swallowed.word
  const isNumber = declaration.options.some(
    ({ name, argument }) => `--${name}` === swallowed.option.name && argument?.type !== 'String',
  )
  const isInvalid = () =>
    check().then(
      () => false,
      () => true,
    )
  if (hasUnknown || !(isNumber || (await isInvalid()))) return null
  const word = spellings?.get(swallowed.word)?.match(/^-.*/)?.[0] ?? swallowed.word
  const sentence = describeSwallowed({ ...swallowed, word })
  const hint = isNumber ? emptyVariableHint : adviseSwallowed(swallowed)
  return `${commandName(declaration.name, machine)}: ${sentence}\n${hint}\n`
}
