/** Tries a suggested command as far as that is possible without a cluster and without effects. */
import { describeError } from '../../../protocol/describe-error.ts'
import { isShorthand } from '../../options/command.ts'
import { respell } from '../../options/words.ts'
import { isOwnCommand } from '../../run/audience.ts'
import { type Machine, mute } from '../../run/machine.ts'
import { prepareWords } from '../../run/run-tool.ts'
import { findOwnCommand } from '../commands.ts'
import { parseCommand } from '../parse-command.ts'
import { findRoute } from '../route.ts'
import type { ToolCall } from './describe-effect.ts'

export interface Trial {
  /** The error that `jackdaw` would print. Null if it accepts the words. */
  readonly refusal: string | null
  /** By the tool's own plan, which includes the settings in files. */
  readonly joinsGroup: boolean
}

export async function tryCommand(argv: readonly string[], machine: Machine): Promise<Trial> {
  const route = await findRoute({ ...mute(machine), argv })
  let spellings: Machine['spellings']
  try {
    if (route.kind === 'program') {
      const command = findOwnCommand(route.argv[0])
      if (command !== undefined && !isShorthand(command)) parseCommand(command, route.argv.slice(1))
    } else if (route.kind === 'tool') {
      const translated = { ...route.machine, ...route.translate?.() }
      spellings = translated.spellings
      const { joinsGroup } = await route.tool.check(await prepareWords(route.tool, translated))
      return { refusal: null, joinsGroup }
    }
    return { refusal: null, joinsGroup: false }
  } catch (error) {
    return { refusal: respell(describeError(error), spellings), joinsGroup: false }
  }
}

/** The tool that the words run, with its options. Null for one of Jackdaw's other commands. */
export async function parseCall(
  argv: readonly string[],
  machine: Machine,
): Promise<ToolCall | null> {
  const route = await findRoute({ ...mute(machine), argv })
  if (route.kind !== 'tool') return null
  const translated = { ...route.machine, ...route.translate?.() }
  const options = route.tool.tryParse(translated)
  const tool = route.tool.declaration.name
  return options && { tool, options, isOwnCommand: isOwnCommand(translated) }
}
