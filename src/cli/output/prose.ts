/** Wraps sentences for a terminal. A line only breaks between words, and never in a command. */
import type { Output } from '../../host/stdio.ts'
import { widthOf } from './characters.ts'

/** Unlimited in a pipe. */
export const getWidth = (output: Output): number =>
  output.isTerminal ? output.columns() : Number.POSITIVE_INFINITY

/** A command in quotes may have shell quotes of its own, with anything between them. */
const quoted = /"jackdaw(?:'[^']*'|[^"'])*"|"[^"]*"|`[^`]*`/.source
/** A command without quotes follows a colon or begins a line, and takes the rest of that line. */
const bareCommand = String.raw`(?<=^ *|: )jackdaw(?:-[\w-]+)? (?!(?:[a-z][\w-]* )?[a-z][\w-]*: ).*`
/** A suggestion may be a pipeline that begins with another program. */
const suggestion = '(?<=^Try: ).*'
const word = new RegExp(` *(?:${suggestion}|${bareCommand}|(?:${quoted}|[^ ])+)`, 'g')

const sequence = /\x1b\[[\d;]*[A-Za-z]/g

const measure = (text: string): number => widthOf(text.replace(sequence, ''))

/**
 * Breaks one line into several, which keep its indentation. A word that is too long, such as a name
 * or a command, gets a line of its own. `hanging` indents all lines but the first further.
 */
export function wrapProse(text: string, width: number, hanging = 0): string[] {
  // No character is wider than two cells.
  if (text.length * 2 <= width || measure(text) <= width) return [text]
  const margin = ' '.repeat(text.length - text.trimStart().length + hanging)
  const words = Array.from(text.matchAll(word), ([whole]) => whole)
  const filled = fill(words, width, margin)
  // Sentences read better unbroken, unless that takes another line.
  const bySentence = fill(joinSentences(words, width - margin.length), width, margin)
  const lines = bySentence.length <= filled.length ? bySentence : filled
  // A prompt ends with a space.
  return lines.with(-1, lines.at(-1)! + text.slice(text.trimEnd().length))
}

/** Each piece begins with the spaces before it. */
function fill(pieces: readonly string[], width: number, margin: string): string[] {
  const lines: string[] = []
  let [line, taken] = ['', 0]
  for (const piece of pieces) {
    const size = measure(piece)
    if (line === '' || taken + size <= width) {
      line += piece
      taken += size
    } else {
      lines.push(line)
      line = margin + piece.trimStart()
      taken = measure(line)
    }
  }
  return [...lines, line]
}

/** Makes one piece of each sentence that fits a line. */
function joinSentences(words: readonly string[], width: number): string[] {
  const sentences: string[][] = [[]]
  for (const piece of words) {
    sentences.at(-1)!.push(piece)
    if (/[.?;]$/.test(piece)) sentences.push([])
  }
  return sentences.flatMap((pieces) => {
    const sentence = pieces.join('')
    return sentence !== '' && measure(sentence.trimStart()) <= width ? [sentence] : pieces
  })
}

/**
 * Continues a command that is too long on further lines, after backslashes, so that it can still
 * be pasted into a shell. The lines keep its indentation.
 */
export function wrapCommand(text: string, width: number): string[] {
  if (measure(text) <= width) return [text]
  const indent = text.slice(0, text.length - text.trimStart().length)
  const margin = `${indent}  `
  const room = width - ' \\'.length
  const [first, ...phrases] = splitPhrases(text, room - margin.length)
  const lines = fill([indent + first, ...phrases.map((phrase) => ` ${phrase}`)], room, margin)
  return lines.map((line, index) => (index < lines.length - 1 ? `${line} \\` : line))
}

/** Keeps quoted text together, and an option with its value if they fit on one line. */
function splitPhrases(command: string, width: number): string[] {
  const phrases: string[] = []
  for (const [part] of command.matchAll(/(?:\\.|\$'(?:\\.|[^'])*'|'[^']*'|"[^"]*"|\S)+/g)) {
    const longer = `${phrases.at(-1)} ${part}`
    const isStart = phrases.length === 0 || /^(--|[|&])/.test(part)
    if (isStart || measure(longer) > width) phrases.push(part)
    else phrases[phrases.length - 1] = longer
  }
  return phrases
}

/** Wraps each line of a text. An indented line is a command or a listing, and stays whole. */
export const wrapLines = (text: string, width: number): string =>
  text.replace(/^(?! ).+/gm, (line) => wrapProse(line, width).join('\n'))
