/** The query of the message browser, as the address of the page holds it. */

import { formatNames } from '../../base/format-names.ts'
import type { MessageQuery, SearchStart } from '../../inspect/messages/types.ts'
import type { FormatChoice } from '../api.ts'

/** A search ends after so many matches, and the reader can ask for more. */
const foundMax = 500
/** Nobody reads more in a moment. The others are counted. */
const liveMax = 5000

export const starts = ['newest', 'oldest', 'live', 'time', 'offset'] as const
export type Start = (typeof starts)[number]

/** `from` is `oldest`, `live`, `time:2026-11-25T09:00:00` or `offset:1000`. */
export function startOf(values: URLSearchParams): { start: Start; value: string } {
  const [name = '', ...value] = (values.get('from') ?? '').split(':')
  return { start: starts.find((each) => each === name) ?? 'newest', value: value.join(':') }
}

export function messageQuery(topic: string, values: URLSearchParams): MessageQuery {
  const { start, value } = startOf(values)
  const partition = values.get('partition')
  const since = start === 'time' ? timeOf(value) : null
  const until = start === 'time' ? timeOf(values.get('until') ?? '') : null
  const [key, where] = [values.get('key') ?? '', values.get('where') ?? '']
  return {
    topic,
    from: searchStart(start, value),
    limit: start === 'live' ? liveMax : foundMax,
    filter: {
      text: values.get('filter') ?? '',
      ignoresCase: true,
      ...(key === '' ? {} : { key }),
      ...(where === '' ? {} : { where: [where] }),
    },
    ...(partition === null ? {} : { partitions: [Number(partition)] }),
    ...(since === null ? {} : { since }),
    ...(until === null ? {} : { until, allowsUnorderedTimes: values.has('unordered') }),
  }
}

export function parseFormatChoice(values: URLSearchParams): FormatChoice {
  const find = (parameter: string) => formatNames.find((name) => name === values.get(parameter))
  return { keyFormat: find('keyFormat'), valueFormat: find('valueFormat') }
}

function searchStart(start: Start, value: string): SearchStart {
  if (start === 'offset') return { offset: /^\d+$/.test(value) ? BigInt(value) : 0n }
  if (start === 'time') return { time: timeOf(value) ?? 0 }
  return start
}

/** In the time zone of the browser, as a field for a time has it. */
function timeOf(text: string): number | null {
  const time = Date.parse(text)
  return Number.isNaN(time) ? null : time
}

export const isFiltered = ({ from, filter, partitions, until }: MessageQuery): boolean =>
  typeof from === 'object' ||
  partitions !== undefined ||
  until !== undefined ||
  filter?.text !== '' ||
  filter.key !== undefined ||
  filter.where !== undefined
