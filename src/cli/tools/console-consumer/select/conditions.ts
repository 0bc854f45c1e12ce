import { refused } from '../../../../compat/tool-error.ts'
import { recordKey, recordValue } from '../../../../protocol/batch/reader.ts'
import { matchesText } from '../../../../record-json/json-escapes.ts'
import {
  type Condition,
  ConditionError,
  parseWhere,
  regularExpression,
} from '../../../../record-json/where.ts'
import type { Options } from '../../../options/options.ts'
import { parseBoundary } from '../../../time/moment.ts'

/** Combines all conditions of the command line. Null if there are none. */
export function acceptance(
  options: Options,
  { now, random }: { now: number; random: () => number },
): Condition | null {
  const conditions = [
    ...timeConditions(options, now),
    ...options.all('grep').map((text) => parseOrRefuse(() => grep(text))),
    ...options
      .all('where')
      .map((text) => parseOrRefuse(() => parseWhere(text, { now, name: '--where' }))),
    // The sample comes last, so that it is taken from the records that meet the other conditions.
    ...options.all('sample').map((text) => sample(text, random)),
  ]
  if (conditions.length === 0) return null
  return (record) => conditions.every((condition) => condition(record))
}

/** An invalid condition is an error in the command line. */
function parseOrRefuse(parse: () => Condition): Condition {
  try {
    return parse()
  } catch (cause) {
    if (!(cause instanceof ConditionError)) throw cause
    throw refused(cause.message, cause)
  }
}

function timeConditions(options: Options, now: number): Condition[] {
  const from = parseBoundary(options.text('from'), 'from', now)
  const to = parseBoundary(options.text('to'), 'to', now)
  return [
    ...(from === undefined
      ? []
      : ([({ cursor }) => cursor.timestamp() >= from] satisfies Condition[])),
    ...(to === undefined ? [] : ([({ cursor }) => cursor.timestamp() < to] satisfies Condition[])),
  ]
}

/** `--key`. Each of several keys is enough. */
export function matchKeys(keys: readonly string[]): Condition {
  const wanted = keys.map((key) => Buffer.from(key))
  return ({ cursor }) => {
    const key = recordKey(cursor)
    return key !== null && wanted.some((bytes) => bytes.equals(key))
  }
}

function grep(source: string): Condition {
  const pattern = regularExpression(source, `--grep ${source}`)
  const fits = (part: Uint8Array | null) =>
    part !== null &&
    matchesText(pattern, Buffer.from(part.buffer, part.byteOffset, part.length).toString())
  return ({ cursor }) => fits(recordValue(cursor)) || fits(recordKey(cursor))
}

function sample(text: string, random: () => number): Condition {
  const [, percent] = /^(\d+(?:\.\d+)?)%$/.exec(text) ?? []
  const share = percent === undefined ? Number(text) : Number(percent) / 100
  if (!(share > 0 && share <= 1)) {
    throw refused(`--sample must be a fraction such as 0.01 or 1%, not "${text}"`)
  }
  return () => random() < share
}
