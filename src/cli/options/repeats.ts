/** An option that takes one value refuses two, because using either would ignore the other. */
import { ToolError } from '../../compat/tool-error.ts'
import type { ToolOption } from '../option-names.ts'
import type { Options } from './options.ts'

export const describeRepeat = (option: string): string =>
  `${option} takes one value, but was given different ones`

/** `Options` refuses a second value of any other option that takes one, when it's read. */
export function refuseRepeats(options: Options, names: readonly ToolOption[]): void {
  const repeated = names.find((name) => new Set(options.all(name)).size > 1)
  if (repeated !== undefined) throw new ToolError(describeRepeat(`--${repeated}`))
}
