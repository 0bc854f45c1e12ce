import { AdvisedError } from '../record-json/advised-error.ts'
import { isJson } from '../record-json/json-text.ts'
import { AdvisedInputError } from './input-error.ts'

const preambleLinesMax = 50
const comment = /^(\/\/|\/\*|#|--|<!--|```|~~~)|(\*\/|-->)$/
const jsonStart = /^(\[\s*)*\{\s*"|^\[\s*([\n\r]\s*["\d[-]|["\d-].*,[ \t]*[\n\r])/
const leadingComment = /^\s*(\/\*.*?\*\/|<!--.*?-->)[ \t]*(?=[[{])/
const closingFence = /(```|~~~)\s*$/
const jsonLine = /^[[\]{},\s]*"(?!"")|^[-+\d.e,\s[\]{}]+$|^(true|false|null),?$/
const unfinishedCode = /[[({,=]$/

/**
 * Throws if the text is a JSON document behind a comment, a title or a Markdown fence. As plain
 * text, each of its lines would become a record. A log, source code or an article that merely
 * contains JSON passes.
 */
export function refuseJsonAfterText(input: string, isComplete: boolean): void {
  // A comment that shares its line with the JSON is treated as if it had the line before.
  const text = input.replace(leadingComment, '$&\n')
  const lines = text.split(/\r\n|\r|\n/, preambleLinesMax).map((line) => line.trim())
  const index = lines.findIndex((line) => /^[[{]/.test(line))
  if (index < 1) return
  const line = lines[index]!
  const rest = text.slice(/(?<=[\n\r])[ \t]*[[{]/.exec(text)?.index ?? text.length).trim()
  if (!jsonStart.test(rest)) return
  const isDocument = isComplete && isJson(rest.replace(closingFence, ''))
  const followsComment = comment.test(lines.slice(0, index).findLast((before) => before !== '')!)
  // An object on a line of its own stays whole as a line of text.
  const isSplit = isJson(line)
    ? line.startsWith('[') && followsComment && isDocument
    : isDocument || (followsComment && isMainContent(lines.slice(0, index), rest))
  if (!isSplit) return
  throw new AdvisedInputError(
    new AdvisedError(
      `Line ${text === input ? index + 1 : index} starts a JSON document, but the input starts with text. Remove the lines around the JSON`,
      ', or use --input plain to write each line as it is',
    ),
  )
}

/** Whether the JSON that starts `rest` has little text around it, and is no part of an expression. */
function isMainContent(before: readonly string[], rest: string): boolean {
  const isContent = (line: string) => line !== '' && !comment.test(line)
  const preamble = before.filter(isContent)
  if (unfinishedCode.test(preamble.at(-1) ?? '')) return false
  const lines = rest
    .split(/[\n\r]/)
    .map((line) => line.trim())
    .filter(isContent)
  const jsonCount = lines.filter((line) => jsonLine.test(line)).length
  return preamble.length + lines.length - jsonCount <= Math.min(jsonCount, preambleLinesMax)
}
