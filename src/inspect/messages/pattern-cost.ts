/**
 * An upper bound for the work of a backtracking regular expression. It may be far too high, which
 * only costs time, but never too low.
 */

/** What a part of a pattern costs from one position, in a text of a given length. */
interface Cost {
  /** In how many ways it can match. What follows is tried after each. */
  readonly ways: number
  readonly steps: number
}

interface Part {
  readonly cost: (length: number) => Cost
  /** The character that every match begins with, if that is known. */
  readonly first: string | null
  /** For a repeated character class: whether the class contains a character. */
  readonly repeats?: (character: string) => boolean
}

const token =
  /\((?:\?(?:[:=!]|<[=!]|<[^>]*>|[a-z-]+:))?|\[(?:\\.|[^\]\\])*\]|\\(?:[pPu]\{[^}]*\}|k<[^>]*>|u[dD][89abAB]..\\u[dD][c-fC-F]..|u....|x..|c.|\d+|.)|./suy
const quantifier = /(?:([*+?])|\{(\d+)(,?)(\d*)\})\??/y
const lengthMax = 2 ** 30
const nestingMax = 100

/** The longest text on which a pattern with only the `u` flag takes at most `stepsMax`. */
export function findSafeLength(source: string, stepsMax: number): number {
  if (source.split('(').length > nestingMax) return -1
  const alternatives = new PatternReader(source).readAlternatives()
  const isAnchored = alternatives.length === 1 && source.startsWith('^')
  const { cost } = joinAlternatives(alternatives)
  const countSteps = (length: number) => cost(length).steps * (isAnchored ? 1 : length + 1)
  let [safe, unsafe] = [-1, lengthMax]
  while (unsafe - safe > 1) {
    const length = Math.floor((safe + unsafe) / 2)
    if (countSteps(length) <= stepsMax) safe = length
    else unsafe = length
  }
  return safe
}

class PatternReader {
  readonly #source: string
  #position = 0

  constructor(source: string) {
    this.#source = source
  }

  /** Reads up to and including the closing parenthesis, or to the end. */
  readAlternatives(): Part[] {
    const alternatives: Part[][] = [[]]
    for (let text = this.#take(token)?.[0]; text && text !== ')'; text = this.#take(token)?.[0]) {
      if (text === '|') alternatives.push([])
      else alternatives.at(-1)!.push(this.#readRepeated(text))
    }
    return alternatives.map(joinSequence)
  }

  #readRepeated(text: string): Part {
    const isBackreference = /^\\[1-9k]/.test(text)
    const part = isBackreference ? backreference : this.#readAtom(text)
    const found = this.#take(quantifier)
    if (found === null) return part
    const [, sign, from, comma, to] = found
    const min = sign === undefined ? Number(from) : sign === '+' ? 1 : 0
    const max = sign === '?' ? 1 : sign || (comma && !to) ? Infinity : Number(to || from)
    const repeated = repeat(part, min, max)
    if (isBackreference || text.startsWith('(')) return repeated
    const members = new RegExp(text, 'u')
    return { ...repeated, repeats: (character) => members.test(character) }
  }

  #readAtom(text: string): Part {
    if (!text.startsWith('(')) {
      const literal = /^(?:\\([^\w])|([^\\[.^$]))$/su.exec(text)
      return { cost: () => ({ ways: 1, steps: 1 }), first: literal?.[1] ?? literal?.[2] ?? null }
    }
    const isLookbehind = /^\(\?<[=!]/.test(text)
    const group = joinAlternatives(this.readAlternatives())
    // A lookbehind runs from right to left, and modifiers change what a character matches.
    if (isLookbehind || /^\(\?[a-z-]/.test(text)) return unbounded
    return /^\(\?[=!]/.test(text) ? { ...group, first: null } : group
  }

  #take(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.#position
    const match = pattern.exec(this.#source)
    this.#position += match?.[0].length ?? 0
    return match
  }
}

const backreference: Part = { cost: (length) => ({ ways: 1, steps: length + 1 }), first: null }
const unbounded: Part = { cost: () => ({ ways: Infinity, steps: Infinity }), first: null }

function joinSequence(parts: readonly Part[]): Part {
  // In `\d+-`, only the longest run of digits can be followed by the hyphen.
  const hasOneWay = parts.map(({ repeats }, index) => {
    const next = parts[index + 1]?.first ?? null
    return repeats !== undefined && next !== null && !repeats(next)
  })
  return {
    first: parts[0]?.first ?? null,
    cost(length) {
      let [ways, steps] = [1, 1]
      for (const [index, part] of parts.entries()) {
        const cost = part.cost(length)
        steps += ways * (cost.steps + cost.ways)
        if (!hasOneWay[index]) ways *= cost.ways
      }
      return { ways, steps }
    },
  }
}

function joinAlternatives(parts: readonly Part[]): Part {
  if (parts.length === 1) return parts[0]!
  const firsts = new Set(parts.map(({ first }) => first))
  const areExclusive = !firsts.has(null) && firsts.size === parts.length
  return {
    first: null,
    cost: (length) =>
      parts
        .map((part) => part.cost(length))
        .reduce((sum, { ways, steps }) => ({
          ways: areExclusive ? Math.max(sum.ways, ways) : sum.ways + ways,
          steps: sum.steps + steps,
        })),
  }
}

function repeat(part: Part, min: number, max: number): Part {
  return {
    first: min > 0 ? part.first : null,
    cost(length) {
      const { ways, steps } = part.cost(length)
      // An optional part is tried once, and then left out.
      if (min === 0 && max === 1) return { ways: ways + 1, steps: steps + 1 }
      // Beyond the minimum, a repetition that consumes nothing ends the loop.
      const count = Math.min(max, min + length)
      const paths = ways ** count
      return { ways: (count - min + 1) * paths, steps: (count + 1) * paths * steps }
    },
  }
}
