import { expect, test } from 'vitest'
import { escapeHints, settingFaults } from '../../../src/compat/setting-faults.ts'
import { readerSettingNames } from '../../../src/record-input/reader.ts'

test.each([
  { given: 'parse.key=true', faults: [], why: 'the name and the value are right' },
  { given: 'parse.key= TRUE ', faults: [], why: 'Java reads this as true' },
  {
    given: 'parse.keys=true',
    faults: ['there is no setting parse.keys; did you mean parse.key?'],
    why: 'the name has one letter too many',
  },
  {
    given: 'schema.registry.url=x',
    faults: ['there is no setting schema.registry.url'],
    why: 'a setting of another reader resembles none',
  },
  {
    given: 'parse.key=yes',
    faults: ['parse.key must be true or false, not "yes"'],
    why: 'Java reads this as false',
  },
  { given: 'key.separator=yes', faults: [], why: 'any text can be a separator' },
])('$given: $why', ({ given, faults }) => {
  const [name, value] = given.split('=') as [string, string]
  expect(settingFaults(new Map([[name, value]]), readerSettingNames)).toEqual(faults)
})

test('a separator of a backslash and a letter gets a hint how to type a tab', () => {
  const hints = (value: string) =>
    escapeHints(new Map([['key.separator', value]]), ['key.separator'])
  expect(hints('\\t')).toEqual([
    'key.separator is two characters, a backslash and "t"; for a tab type key.separator=$\'\\t\'',
  ])
  expect(hints('\t')).toEqual([])
  expect(hints(':')).toEqual([])
})
