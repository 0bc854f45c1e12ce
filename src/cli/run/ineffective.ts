/** Reports the options that have no effect on a tool's action. Kafka's tools ignore them. */
import { ToolError, tryHelp } from '../../compat/tool-error.ts'
import { isUsedBy, type OptionDeclaration, type ToolDeclaration } from '../options/declare.ts'
import { respell } from '../options/words.ts'
import { isKafkaScript } from './audience.ts'
import type { LazyInvocation } from './invocation.ts'
import { follows } from './own-command-rules.ts'

/**
 * Warns about each such option, or throws if going on would change more than the user asked for.
 * A script written for Kafka's tool is left alone, unless it has asked for a dry run.
 */
export function reportIneffective(
  { actions = [], options: declarations }: ToolDeclaration,
  { options, command, machine, presentation }: LazyInvocation,
): void {
  const chosen =
    command === null ? actions.filter((name) => options.given.includes(name)) : [command]
  if (chosen.length === 0) return
  const spell = (name: string) => respell(`--${name}`, machine.spellings)
  const action = command ?? spell(chosen[0]!)
  const given = declarations.filter(({ name }) => options.given.includes(name))
  const isUsed = (option: OptionDeclaration) => chosen.some((name) => isUsedBy(option, name))
  const isChosen = (names: readonly string[] = []) => chosen.some((name) => names.includes(name))
  const unsafe = given.find(
    ({ name, unsafeWith, mistakenWith }) =>
      (isChosen(unsafeWith) && (name === 'dry-run' || !isKafkaScript(machine))) ||
      (isChosen(mistakenWith) && follows('refuseMistaken', machine)),
  )
  if (unsafe !== undefined) {
    const problem = `${action} doesn't support ${spell(unsafe.name)}, so nothing was changed`
    throw new ToolError(problem, { hint: tryHelp })
  }
  if (isKafkaScript(machine)) return
  for (const option of given) {
    const other = given.find((rival) => option.overriddenBy?.includes(rival.name) && isUsed(rival))
    if (!isUsed(option)) presentation.warn(`${spell(option.name)} has no effect on ${action}`)
    else if (other !== undefined) {
      presentation.warn(`${spell(option.name)} has no effect together with ${spell(other.name)}`)
    }
  }
}
