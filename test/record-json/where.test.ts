import { describe, expect, test } from 'vitest'
import { RecordCursor } from '../../src/protocol/batch/cursor.ts'
import { encodeBatch } from '../../src/protocol/batch/encode.ts'
import { parseWhere } from '../../src/record-json/where.ts'

const given = { now: 1700000060000, name: '--where' }

function holds(condition: string, parts: { key?: string; value?: string | null } = {}): boolean {
  const bytes = (text: string | null | undefined) => (text == null ? null : Buffer.from(text))
  const record = {
    key: bytes(parts.key),
    value: bytes(parts.value),
    timestamp: 1700000000000n,
    headers: [
      { key: 'trace', value: Buffer.from('a') },
      { key: 'trace', value: Buffer.from('b') },
      { key: 'empty', value: null },
    ],
  }
  const cursor = new RecordCursor().open(encodeBatch({ baseOffset: 7n }, [record]), 0)
  expect(cursor.next()).toBe(true)
  return parseWhere(condition, given)({ topic: 't', partition: 2, leaderEpoch: 0, cursor })
}

const json = '{"n":5,"s":"10","t":true,"z":null,"o":{"a b":[1,{"c":"x"}]}}'

/** Numbers that a double would round. */
const big = '{"id":9007199254740993,"ids":[1,9007199254740995]}'

describe('conditions that a record meets', () => {
  test.each([
    { condition: 'key=k', key: 'k' },
    { condition: 'key = "k"', key: 'k' },
    { condition: 'key', key: '' },
    { condition: 'value=a=b', value: 'a=b' },
    { condition: 'value~^a.c$', value: 'abc' },
    { condition: 'value!~z', value: 'abc' },
    { condition: 'value!=x', value: null },
    { condition: 'value>9', value: '10' },
    { condition: 'value<b', value: 'a' },
    { condition: 'partition=2' },
    { condition: 'partition<10' },
    { condition: 'offset>=7' },
    { condition: 'timestamp<1700000000001' },
    { condition: 'timestamp>=2023-11-14T22:13:20Z' },
    { condition: 'timestamp>2m' },
    { condition: 'timestamp<30s' },
    { condition: 'header.trace=b' },
    { condition: 'headers.trace~[a]' },
    { condition: 'header.none!=b' },
    { condition: '$.n=5.0', value: json },
    { condition: '$.n<10', value: json },
    { condition: '$.s>9', value: json },
    { condition: '$.t=true', value: json },
    { condition: '$.z=null', value: json },
    { condition: '$.o["a b"][1].c=x', value: json },
    { condition: '$.o["a b"][0]=1', value: json },
    { condition: '$.missing!=1', value: json },
    { condition: '$.n!=1', value: 'no json' },
    { condition: '$~"n":5', value: json },
    { condition: '$.id=9007199254740993', value: big },
    { condition: '$.id>9007199254740992', value: big },
    { condition: '$.ids[1]=9007199254740995', value: big },
    { condition: '$.ids~995', value: big },
  ])('$condition is met', ({ condition, ...parts }) => {
    expect(holds(condition, parts)).toBe(true)
  })
})

describe('conditions that a record does not meet', () => {
  test.each([
    { condition: 'key=k' },
    { condition: 'key' },
    { condition: 'value~b', value: null },
    { condition: 'header.trace!=b' },
    { condition: 'header.empty' },
    { condition: 'header.none' },
    { condition: '$.z', value: json },
    { condition: '$.missing<1', value: json },
    { condition: '$.n=5', value: 'no json' },
    { condition: '$.constructor', value: json },
    { condition: '$.id=9007199254740992', value: big },
    { condition: '$.id<9007199254740994', value: '{"id":9007199254740994}' },
  ])('$condition is not met', ({ condition, ...parts }) => {
    expect(holds(condition, parts)).toBe(false)
  })
})

test.each(['', 'status=3', '=3', '$.a..b=1', '$.a[x]'])('%j is refused as a condition', (text) => {
  expect(() => parseWhere(text, given)).toThrow(/^--where takes/)
})

test.each(['offset>1,000', 'partition=p1'])('%s is refused instead of compared as text', (text) => {
  expect(() => parseWhere(text, given)).toThrow('takes a number')
})

test('a field without $. is refused with the condition that was meant', () => {
  const refused = () => parseWhere('orderId = order-17', given)
  expect(refused).toThrow(/; did you mean "\$\.orderId=order-17"\?$/)
})

test('an invalid regular expression is reported with its position', () => {
  expect(() => parseWhere('value~(', given)).toThrow(/\(in "value~\("\)$/)
})
