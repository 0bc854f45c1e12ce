/** Names of a record's fields, as in `--where`: `$.lines[0].sku`, `key` and `header.trace`. */
import { joinWords } from '../base/format.ts'
import { parseJsonOrNull } from '../base/or-null.ts'
import { UserError } from '../base/user-error.ts'

/** A member's name, or an index. The first step is a part of the record, such as `value`. */
export type Step = string | number

/** Null matches every step. It's written `[*]`. */
export type Pattern = readonly (Step | null)[]

export function formatPath([part, ...steps]: Pattern): string {
  const simpleName = part === 'headers' || part === 'topic' ? /^[\w.:-]+$/ : /^[\w-]+$/
  let path = part === 'value' ? '$' : part === 'headers' ? 'header' : `${part}`
  for (const step of steps) {
    if (typeof step !== 'string') path += `[${step ?? '*'}]`
    else path += simpleName.test(step) ? `.${step}` : `[${JSON.stringify(step)}]`
  }
  return path
}

/** Lists the first `max` paths, and counts the rest. */
export function joinPaths(paths: readonly string[], max: number): string {
  const more = paths.length > max ? [`${paths.length - max} more`] : []
  return joinWords([...paths.slice(0, max), ...more])
}

/** Null if the text isn't a path. */
export function readPath(path: string): Pattern | null {
  const [start] = /^(\$|value|keySchema|key|schema|headers?)/.exec(path) ?? []
  if (start === undefined) return null
  const isHeader = start.startsWith('header')
  const steps: (Step | null)[] = [start === '$' ? 'value' : isHeader ? 'headers' : start]
  const name = isHeader ? '[^[]+' : '[^.[]+'
  const step = new RegExp(
    `\\.\\*|\\[\\*\\]|\\.(${name})|\\[(\\d+)\\]|\\[("(?:[^"\\\\]|\\\\.)*")\\]`,
    'y',
  )
  step.lastIndex = start.length
  while (step.lastIndex < path.length) {
    const match = step.exec(path)
    if (match === null) return null
    const [, plain, index, quoted] = match
    const key = quoted ? parseJsonOrNull<string>(quoted) : undefined
    if (key === null) return null
    steps.push(plain ?? (index ? Number(index) : (key ?? null)))
  }
  return steps
}

/** A field, or what else a snapshot has: `partition`, `order`, `topic` and `topic.NAME`. */
export function readSnapshotPath(path: string): Pattern | null {
  if (['partition', 'order', 'topic'].includes(path)) return [path]
  const topic = /^topic\.([\w.-]+)$/.exec(path)?.[1]
  return topic === undefined ? readPath(path) : ['topic', topic]
}

export function parsePathOption(option: string, path: string): Pattern {
  const pattern = readPath(path)
  if (pattern !== null) return pattern
  throw new UserError(
    `${option} must be a path such as '$.order.id', '$.lines[*].sku', key or header.trace, not "${path}"`,
  )
}

/** Whether the steps lead to the pattern's field, or into it. */
export const isWithin = (steps: Pattern, pattern: Pattern): boolean =>
  pattern.length <= steps.length && pattern.every((step, i) => step === null || step === steps[i])

/** The same field in every element of an array. */
export const generalize = (steps: Pattern): Pattern =>
  steps.map((step) => (typeof step === 'number' ? null : step))
