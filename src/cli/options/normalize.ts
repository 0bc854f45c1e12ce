import { isJavaInteger, isJavaLong } from '../../compat/java/numbers.ts'
import type { Declarations, OptionDeclaration } from './declare.ts'

export type Normalized = {
  readonly words: readonly string[]
  /** Words that belong to no option. Kafka's tools ignore them. */
  readonly operands: readonly string[]
  /** Where operands are, and flags with a value such as `--list=x`, which Kafka's tools ignore. */
  readonly ignored: readonly number[]
  /** Where the `--` that ends the options is. Without one, the number of words. */
  readonly end: number
  /** The first word that looks like an option but is not declared. */
  readonly unknown?: string
  /** The same word as it was typed, without a value. */
  readonly unknownAsTyped?: string
}

/**
 * Rewrites each option as `--name` or `--name=value`, as jopt-simple, Kafka's parser, reads it:
 *
 * - A long name may have one dash, and cannot be shortened.
 * - A required argument is the next word, whatever it is. An optional one is the next word unless
 *   that looks like an option.
 * - The value of a flag and words that belong to no option are ignored. `--` ends the options.
 *
 * It stops at the first error, because jopt-simple reports no other.
 */
export function normalize(argv: readonly string[], declarations: Declarations): Normalized {
  const known = new Map(declarations.map((each) => [each.name, each]))
  const words: string[] = []
  const operands: string[] = []
  const ignored: number[] = []
  for (let i = 0; i < argv.length; i++) {
    const word = argv[i]!
    if (word === '--') {
      for (let rest = i + 1; rest < argv.length; rest++) ignored.push(rest)
      return { words, operands: [...operands, ...argv.slice(i + 1)], ignored, end: i }
    }
    if (!looksLikeOption(word)) {
      ignored.push(i)
      operands.push(word)
      continue
    }
    const { name, value } = splitOption(word)
    const declaration = known.get(name)
    if (declaration === undefined) {
      // After a single dash, jopt-simple reads the word letter by letter and reports the first
      // letter.
      const unknown = word.startsWith('--') ? name : ([...name][0] ?? '')
      const unknownAsTyped = word.split('=')[0]!
      return { words, operands, ignored, end: argv.length, unknown, unknownAsTyped }
    }
    if (declaration.argument === undefined && value !== undefined) ignored.push(i)
    const rest = argv.slice(i + 1)
    const taken = argumentOf(declaration, value, rest)
    i += taken.words
    words.push(taken.value === undefined ? `--${name}` : `--${name}=${taken.value}`)
  }
  return { words, operands, ignored, end: argv.length }
}

export function looksLikeOption(word: string): boolean {
  return word.startsWith('-') && word !== '-'
}

export function splitOption(word: string): { name: string; value: string | undefined } {
  const text = word.slice(word.startsWith('--') ? 2 : 1)
  const equals = text.indexOf('=')
  if (equals < 0) return { name: text, value: undefined }
  return { name: text.slice(0, equals), value: text.slice(equals + 1) }
}

type Taken = { value: string | undefined; words: number }

function argumentOf(
  { argument }: OptionDeclaration,
  value: string | undefined,
  rest: readonly string[],
): Taken {
  const none = { value: undefined, words: 0 }
  if (argument === undefined) return none
  if (value !== undefined) return { value, words: 0 }
  const next = rest[0]
  if (next === undefined) return none
  const isTaken = !argument.optional || isOptionalArgument(argument, next)
  return isTaken ? { value: next, words: 1 } : none
}

// For a numeric option, a negative number is an argument, and a word that is not a number is not.
function isOptionalArgument({ type }: { type: string }, word: string): boolean {
  switch (type) {
    case 'Integer':
      return isJavaInteger(word)
    case 'Long':
      return isJavaLong(word)
    default:
      return !looksLikeOption(word)
  }
}
