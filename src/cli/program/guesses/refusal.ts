/** Tries a suggested command as far as that is possible without a cluster and without effects. */
import { describeError } from '../../../protocol/describe-error.ts'
import { isShorthand } from '../../options/command.ts'
import { respell } from '../../options/words.ts'
import { type Machine, silent } from '../../run/machine.ts'
import { prepareWords } from '../../run/run-tool.ts'
import { findOwnCommand } from '../commands.ts'
import { parseCommand } from '../parse-command.ts'
import { findRoute } from '../route.ts'

/** The error that `jackdaw` would print for these words. Null if it accepts them. */
export async function findRefusal(
  argv: readonly string[],
  machine: Machine,
): Promise<string | null> {
  const stdout = { ...machine.stdout, write() {} }
  const route = await findRoute({ ...silent(machine), stdout, argv })
  let spellings: Machine['spellings']
  try {
    if (route.kind === 'program') {
      const command = findOwnCommand(route.argv[0])
      if (command !== undefined && !isShorthand(command)) parseCommand(command, route.argv.slice(1))
    } else if (route.kind === 'tool') {
      const translated = { ...route.machine, ...route.translate?.() }
      spellings = translated.spellings
      await route.tool.check(await prepareWords(route.tool, translated))
    }
    return null
  } catch (error) {
    return respell(describeError(error), spellings)
  }
}
