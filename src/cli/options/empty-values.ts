/** The errors for a quoted shell variable that is empty, as in `--home "$UNSET"`. */
import { ToolError } from '../../compat/tool-error.ts'

export const emptyVariableHint = 'Is a variable empty?'

/** An empty path must not mean the current directory. */
export const rejectEmptyHome = (): ToolError => new ToolError('--home requires a directory')

/** `kind` is such as `topic`. */
export const rejectEmptyName = (kind: string): ToolError =>
  new ToolError(`the ${kind} name is empty`, { hint: emptyVariableHint })
