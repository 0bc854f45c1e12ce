/** A regular expression of a schema, which comes from a stranger and must not take for ever. */
import { createContext, Script } from 'node:vm'
import { re2 } from '../../../base/re2.ts'
import { LimitError } from '../../format.ts'

interface Matcher {
  occursIn(text: string): boolean
}

export class Pattern {
  readonly source: string
  #matcher: Matcher | undefined

  constructor(source: string) {
    this.source = source
  }

  /** Checks JavaScript's syntax first, because RE2 takes much longer. */
  get isKnown(): boolean {
    return javaScript(this.source) !== undefined || !('fault' in re2(this.source))
  }

  occursIn(text: string): boolean {
    this.#matcher ??= matcherFor(this.source)
    return this.#matcher.occursIn(text)
  }
}

function matcherFor(source: string): Matcher {
  const linear = re2(source)
  if (!('fault' in linear)) return linear
  const pattern = javaScript(source)
  if (pattern !== undefined) return new BacktrackingPattern(pattern)
  // A stored schema can have one that only Java knows, such as `a++`.
  throw new LimitError(`the pattern ${source} is not one of RE2 or JavaScript`)
}

/**
 * The time limits of the attempts to match one text. There are two, because a pause of the process
 * can use up either. Once a text has been too slow, many more may follow, so they get less time.
 */
const timeLimitsMs = { usual: [50, 1000], afterSlowText: [50, 50] }
const cachedTextsMax = 1000
const matching = new Script('pattern.test(text)')

/**
 * RE2 knows neither lookaheads nor references to groups. JavaScript does, but some expressions take
 * years there. A time limit ends them. It costs more than most matches, so results are kept.
 */
class BacktrackingPattern implements Matcher {
  readonly #context: { pattern: RegExp; text: string }
  /** Null for a text that was too slow. */
  readonly #results = new Map<string, boolean | null>()
  #timeLimitsMs = timeLimitsMs.usual

  constructor(pattern: RegExp) {
    this.#context = { pattern, text: '' }
  }

  occursIn(text: string): boolean {
    let result = this.#results.get(text)
    if (result === undefined) {
      result = this.#match(text)
      if (this.#results.size === cachedTextsMax) this.#results.clear()
      this.#results.set(text, result)
    }
    if (result !== null) return result
    throw new LimitError(`the pattern ${this.#context.pattern.source} takes too long`)
  }

  #match(text: string): boolean | null {
    this.#context.text = text
    for (const timeout of this.#timeLimitsMs) {
      try {
        return matching.runInContext(createContext(this.#context), { timeout })
      } catch {
        // The time is up, or the expression has run out of stack.
      }
    }
    this.#timeLimitsMs = timeLimitsMs.afterSlowText
    return null
  }
}

function javaScript(source: string): RegExp | undefined {
  // Java accepts needless backslashes, which JavaScript refuses in Unicode mode.
  for (const flags of ['u', '']) {
    try {
      return new RegExp(source, flags)
    } catch {
      // The next mode may accept it.
    }
  }
  return undefined
}
