import { exceptionOf, isException } from '../../../compat/exceptions.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { fault } from '../../options/argparse.ts'
import type { ToolDeclaration } from '../../options/declare.ts'
import { readProperties } from './file.ts'

/**
 * Reads a file whose name is an argument. Kafka's tool reports an unreadable file as an invalid
 * argument, but not invalid content.
 */
export function readArgumentFile(file: string, tool: ToolDeclaration): Map<string, string> {
  try {
    return readProperties(file)
  } catch (error) {
    const isOfContent = exceptionOf(error) === 'java.lang.IllegalArgumentException'
    if (!isException(error) || isOfContent) throw error
    const { output, hint } = fault(tool, error.exception.text ?? '')
    throw new ToolError(error.message, { output, hint, cause: error })
  }
}
