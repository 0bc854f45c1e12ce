/** What the examples of all formats have in common. */
import { JsonNumber } from './json-value.ts'

/** Types that share others can describe a huge value. Beyond this, optional parts are left out. */
export const exampleValuesMax = 500
/** Beyond this, even the required parts are too many, and there is no example. */
export const requiredValuesMax = 20_000

export const examples = {
  text: 'text',
  one: new JsonNumber('1'),
  fraction: new JsonNumber('1.5'),
  date: '2026-01-31',
  time: '12:00:00',
  timestamp: '2026-01-31T12:00:00Z',
  uuid: '123e4567-e89b-12d3-a456-426614174000',
} as const
