/** Values inside of JSON, named by paths such as `$.user.id`, `$.tags[0]` or `$["a b"]`. */
import { elementsOf, membersOf, withoutBlanks } from './json-text.ts'

/**
 * A name that needs no quotes in a path, as the source of a regular expression with the `u` flag.
 */
export const bareName = String.raw`[\p{L}\p{M}\p{N}_@-]+`

const wholeBareName = new RegExp(`^${bareName}$`, 'u')
const step = new RegExp(String.raw`\.(${bareName})|\[(\d+)\]|\["([^"]*)"\]|\['([^']*)'\]`, 'uy')

/** The names and indexes on the way to a value. Null if the text is not a path. */
export function pathSteps(path: string): string[] | null {
  const steps: string[] = []
  step.lastIndex = 1
  while (step.lastIndex < path.length) {
    const match = step.exec(path)
    if (match === null) return null
    steps.push(match[1] ?? match[2] ?? match[3] ?? match[4]!)
  }
  return path.startsWith('$') ? steps : null
}

/** The value at the path in parsed JSON. Undefined if there is none. */
export function valueAt(json: unknown, steps: readonly string[]): unknown {
  let at = json
  for (const step of steps) {
    if (typeof at !== 'object' || at === null || !Object.hasOwn(at, step)) return undefined
    at = (at as Record<string, unknown>)[step]
  }
  return at
}

/** The text at the path, which must exist. Like JSON.parse, takes the last of duplicate members. */
export function sourceAt(json: string, steps: readonly string[]): string {
  let text = json.trim()
  for (const step of steps) {
    text = text.startsWith('[')
      ? elementsOf(text)[Number(step)]!
      : membersOf(text).findLast(({ name }) => name === step)!.text
  }
  return text
}

/**
 * Reads the values at these paths as text, with all digits of numbers. Null stands for a value that
 * does not exist, and for everything if the text is not JSON.
 */
export function fieldTexts(json: string, paths: readonly (readonly string[])[]): (string | null)[] {
  let parsed: unknown
  try {
    parsed = JSON.parse(json)
  } catch {
    return paths.map(() => null)
  }
  return paths.map((steps) => {
    const value = valueAt(parsed, steps)
    if (value === undefined) return null
    return typeof value === 'string' ? value : withoutBlanks(sourceAt(json, steps))
  })
}

/** More fields than this are no choice for a reader. */
const fieldsMax = 300
const depthMax = 10

/** The paths of the fields of these objects, without those of other objects and of `[]`. */
export function fieldPaths(texts: Iterable<string>): string[] {
  const paths = new Set<string>()
  const collect = (value: unknown, path: string, depth: number): void => {
    const isObject = typeof value === 'object' && value !== null && !Array.isArray(value)
    const members = isObject ? Object.entries(value) : []
    if (path !== '$' && (members.length === 0 || depth === depthMax)) {
      if (paths.size < fieldsMax) paths.add(path)
      return
    }
    for (const [name, each] of members) {
      // A path cannot name a quotation mark.
      if (name.includes('"')) continue
      collect(each, `${path}${wholeBareName.test(name) ? `.${name}` : `["${name}"]`}`, depth + 1)
    }
  }
  for (const text of texts) {
    try {
      collect(JSON.parse(text), '$', 0)
    } catch {
      // Text that is not JSON has no fields.
    }
  }
  return [...paths]
}
