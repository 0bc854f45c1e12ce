import { refused } from '../../../../compat/tool-error.ts'
import { type FilterName, filterNames } from '../../../../inspect/messages/filter-options.ts'
import type { Filter } from '../../../../inspect/messages/filter-tally.ts'
import { recordKey, recordValue } from '../../../../protocol/batch/reader.ts'
import { matchesText } from '../../../../record-json/json-escapes.ts'
import {
  type Condition,
  ConditionError,
  compilePattern,
  type Given,
  parseWhere,
} from '../../../../record-json/where.ts'
import type { Options } from '../../../options/options.ts'
import { refuseRepeats } from '../../../options/repeats.ts'
import { parseBoundary } from '../../../time/moment.ts'
import type { ConsoleConsumerOption } from '../declaration.ts'

/** The filters of the command line, in the order in which they're tested. */
export function parseFilters(
  options: Options<ConsoleConsumerOption>,
  { random, ...given }: Omit<Given, 'name'> & { random: () => number },
): Filter[] {
  const { now } = given
  refuseRepeats(options, ['sample'])
  const parseEach = (option: Filter['option'], parse: (text: string) => Condition): Filter[] =>
    [...new Set(options.all(option))].map((text) => ({
      option,
      values: [text],
      test: parseOrRefuse(() => parse(text)),
    }))
  const keys = options.all('key')
  const parsers: Record<FilterName, (option: FilterName) => Filter[]> = {
    key: (option) => (keys.length === 0 ? [] : [{ option, values: keys, test: matchKeys(keys) }]),
    from: () => parseTimeFilter(options, 'from', now),
    to: () => parseTimeFilter(options, 'to', now),
    grep: (option) => parseEach(option, (source) => grep(source, given)),
    where: (option) => parseEach(option, (text) => parseWhere(text, { ...given, name: '--where' })),
    sample: (option) => parseEach(option, (text) => sample(text, random)),
  }
  return filterNames.flatMap((name) => parsers[name](name))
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

function parseTimeFilter(
  options: Options<ConsoleConsumerOption>,
  option: 'from' | 'to',
  now: number,
): Filter[] {
  const time = parseBoundary(options.text(option), option, now)
  if (time === undefined) return []
  const test: Condition =
    option === 'from'
      ? ({ cursor }) => cursor.timestamp() >= time
      : ({ cursor }) => cursor.timestamp() < time
  return [{ option, values: options.all(option), test }]
}

/** `--key`. Each of several keys is enough. */
export function matchKeys(keys: readonly string[]): Condition {
  const wanted = keys.map((key) => Buffer.from(key))
  return ({ cursor }) => {
    const key = recordKey(cursor)
    return key !== null && wanted.some((bytes) => bytes.equals(key))
  }
}

function grep(source: string, given: Pick<Given, 'guardPattern'>): Condition {
  const pattern = compilePattern(source, `--grep ${source}`, given)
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
