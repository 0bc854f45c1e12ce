/** Completes a command line. The caller looks up topics and groups. */
import type { OptionDeclaration, ToolDeclaration } from '../options/declare.ts'

export type Candidate = { readonly text: string; readonly description?: string }

/** Candidates that are known, or the kind of names to look up. */
export type Candidates =
  | { readonly kind: 'words'; readonly words: readonly Candidate[] }
  | { readonly kind: 'topic' | 'group' | 'cluster' | 'file'; readonly prefix?: string }

// Options that may be repeated. For all others, Kafka's parser takes the last value or refuses a
// second one.
const repeatable = /(-property|^property|^config|^where|^grep|^header)$/

/** `words` are the words after the command. The last one is being typed and may be empty. */
export function candidatesOf(tool: ToolDeclaration, words: readonly string[]): Candidates {
  const current = words.at(-1) ?? ''
  const joined = /^--([\w.-]+)=/.exec(current)?.[1]
  if (joined !== undefined) {
    const found = argumentOf(optionNamed(tool, joined))
    return prefixed(found, `--${joined}=`)
  }
  const before = optionNamed(tool, /^--?([\w.-]+)$/.exec(words.at(-2) ?? '')?.[1])
  const isArgument = before?.argument !== undefined && !before.argument.optional
  if (isArgument) return argumentOf(before)
  const given = new Set(words.slice(0, -1).flatMap((word) => /^--([\w.-]+)/.exec(word)?.[1] ?? []))
  const options = tool.options
    .filter(({ deprecated }) => deprecated === undefined)
    .filter(({ name }) => !given.has(name) || repeatable.test(name))
    .map(({ name, description }) => ({ text: `--${name}`, description }))
  const own = before === undefined ? { kind: 'words' as const, words: [] } : argumentOf(before)
  return { kind: 'words', words: [...(own.kind === 'words' ? own.words : []), ...options] }
}

function optionNamed(
  tool: ToolDeclaration,
  name: string | undefined,
): OptionDeclaration | undefined {
  return tool.options.find((option) => option.name === name)
}

function argumentOf(option: OptionDeclaration | undefined): Candidates {
  const { completes, oneOf = [] } = option?.argument ?? {}
  if (completes !== undefined) return { kind: completes }
  return { kind: 'words', words: oneOf.map((text) => ({ text })) }
}

/** In `--topic=or` the whole text is one word, so each candidate must begin with `--topic=`. */
function prefixed(found: Candidates, prefix: string): Candidates {
  if (found.kind !== 'words') return { ...found, prefix }
  const words = found.words.map((each) => ({ ...each, text: `${prefix}${each.text}` }))
  return { kind: 'words', words }
}

/** The candidates that begin with the word, sorted and without duplicates. */
export function fitting(candidates: readonly Candidate[], word: string): Candidate[] {
  const found = new Map(
    candidates.filter(({ text }) => text.startsWith(word)).map((each) => [each.text, each]),
  )
  return [...found.values()].sort((a, b) => (a.text < b.text ? -1 : 1))
}
