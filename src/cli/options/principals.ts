import { illegalArgument } from '../../compat/exceptions.ts'
import type { ToolOption } from '../option-names.ts'
import type { Options } from './options.ts'

/**
 * The values of an option for principals, such as `User:alice`, in their order and with repeated
 * ones.
 */
export function principalsOf(options: Options, option: ToolOption): string[] {
  const found = options.all(option).map((each) => each.trim())
  const wrong = found.find((each) => !each.includes(':'))
  if (wrong === undefined) return found
  throw illegalArgument(`expected a string in format principalType:principalName but got ${wrong}`)
}
