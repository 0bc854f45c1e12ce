import { expect, test } from 'vitest'
import {
  csvRows,
  csvText,
  readLong,
  readShort,
  readTable,
} from '../../../src/cli/groups/reset/csv.ts'
import { describeError } from '../../../src/protocol/describe-error.ts'

test.each([
  { topic: 'orders', text: 'orders,0,5\n', why: 'a plain name' },
  {
    topic: 'a-topic-of-24-characters',
    text: 'a-topic-of-24-characters,0,5\n',
    why: 'the longest text without quotes',
  },
  {
    topic: 'a-topic-of-25-characters-',
    text: '"a-topic-of-25-characters-",0,5\n',
    why: 'Kafka quotes every longer text',
  },
  { topic: 'a b', text: '"a b",0,5\n', why: 'a blank' },
  { topic: 'a,b', text: '"a,b",0,5\n', why: 'a comma' },
  { topic: 'a"b', text: '"a""b",0,5\n', why: 'a quote, which is doubled' },
  {
    topic: 'a_b.c-d',
    text: 'a_b.c-d,0,5\n',
    why: 'the other characters of topic names need no quotes',
  },
])('--export writes $text for $topic: $why', ({ topic, text }) => {
  const plan = [{ group: null, topic, partition: 0, offset: 5n }]
  expect(csvText(plan)).toBe(text)
  expect(readShort(readTable(text), 'g')).toEqual([{ ...plan[0], group: 'g' }])
})

test('--export of several groups begins each row with the group', () => {
  const plan = [{ group: 'g', topic: 't', partition: 1, offset: 2n }]
  expect(csvText(plan)).toBe('g,t,1,2\n')
  expect(readLong(readTable('g,t,1,2\n'))).toEqual(plan)
})

test.each([
  {
    text: 'g,t,0,1\n',
    says: 'Cannot deserialize value of type `int` from String "t": not a valid `int` value',
    why: 'a row with a group',
  },
  {
    text: 't,0,1,2\n',
    says: 'Too many entries: expected at most 3 (value #3 (1 chars) "2")',
    why: 'a row with four columns',
  },
  {
    text: 't,0,99999999999999999999\n',
    says: 'Numeric value (99999999999999999999) out of range of long (-9223372036854775808 - 9223372036854775807)',
    why: 'a row with an offset that is too large',
  },
])('$why is refused as the form for one group', ({ text, says }) => {
  expect(readShort(readTable(text), 'g')).toMatchObject({ exception: { text: says } })
})

test('a row with one column is a topic with partition 0 and offset 0, as in Kafka', () => {
  expect(readShort(readTable('not a csv of offsets\n'), 'g')).toEqual([
    { group: 'g', topic: 'not a csv of offsets', partition: 0, offset: 0n },
  ])
})

test.each([
  {
    text: 'a,b\r\nc,d',
    rows: [
      { cells: ['a', 'b'], line: 1 },
      { cells: ['c', 'd'], line: 2 },
    ],
  },
  {
    text: '"a\nb",c\nd',
    rows: [
      { cells: ['a\nb', 'c'], line: 1 },
      { cells: ['d'], line: 3 },
    ],
  },
  { text: '\n\na\n', rows: [{ cells: ['a'], line: 3 }] },
  { text: 'a,\n', rows: [{ cells: ['a', ''], line: 1 }] },
  { text: 'a,', rows: [{ cells: ['a', ''], line: 1 }] },
  { text: '', rows: [] },
])('%j has the right rows', ({ text, rows }) => {
  expect(csvRows(text)).toEqual({ rows, fault: null })
})

test.each([
  { text: 'orders,0,1\norders,1,0\n', what: 'as Kafka writes it' },
  { text: 'topic,partition,offset\r\norders,0,1\r\norders,1,0\r\n', what: 'with a header row' },
  { text: 'orders;0;1\r\norders;1;0\r\n\r\n', what: 'with semicolons and an empty line' },
  { text: 'sep=;\norders;0;1\norders;1;0', what: 'with Excel’s line for the separator' },
  { text: 'orders\t0\t1\norders\t1\t0\n', what: 'with tabs' },
  { text: '\n\norders,0,1\n  \n,,\norders,1,0\n', what: 'with empty rows' },
  { text: 'orders,0,1,,\norders,1,0,,\n', what: 'with empty columns at the end' },
  { text: 'orders, 0, 1\n orders , 1 , 0\n', what: 'with blanks around the cells' },
  {
    text: 'New-Offset;Lag;Partition;Topic\n1;7;0;orders\n0;;1;orders\n',
    what: 'with named columns in another order and an additional one',
  },
])('a plan can be read $what', ({ text }) => {
  expect(readShort(readTable(text), 'g')).toEqual([
    { group: 'g', topic: 'orders', partition: 0, offset: 1n },
    { group: 'g', topic: 'orders', partition: 1, offset: 0n },
  ])
})

test('a header row may name a column for the group', () => {
  const table = readTable('GROUP,TOPIC,PARTITION,NEW-OFFSET\ng,orders,0,1\n')
  expect(table.form).toBe('long')
  expect(readLong(table)).toEqual([{ group: 'g', topic: 'orders', partition: 0, offset: 1n }])
})

test.each([
  { text: 'g,orders,0,1\n\ng,orders,1,one\n', says: 'line 3: "one" is not an offset' },
  { text: 'g,orders,first,1\n', says: 'line 1: "first" is not a partition number' },
  { text: 'g,orders,0,1,2\n', says: 'line 1: there are 5 columns, so "2" is one too many' },
  {
    text: 'g,orders,0,1\n"g,orders,0,1\n',
    says: 'line 2: a quoted field has no closing quote',
  },
])('at a terminal, an error has its line number: $says', ({ text, says }) => {
  const error = thrownBy(() => readLong(readTable(text)))
  expect(describeError(error)).toBe(says)
})

function thrownBy(act: () => unknown): unknown {
  try {
    act()
  } catch (error) {
    return error
  }
  throw new Error('nothing was thrown')
}
