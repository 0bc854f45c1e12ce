import { describe, expect, test } from 'vitest'
import { filterOf } from '../../src/inspect/messages/filter-text.ts'
import { RecordCursor } from '../../src/protocol/batch/cursor.ts'
import { encodeBatch } from '../../src/protocol/batch/encode.ts'
import { parseWhere } from '../../src/record-json/where.ts'
import { listFields } from '../../src/record-json/where-syntax.ts'

const given = { now: 1700000060000, name: '--where' }

function holds(condition: string, parts: { key?: string; value?: string | null } = {}) {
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

const order = '{"status":500,"path":"/pay","day":"2026-11-25","name":"O\'Brien","a=b":1}'

test.each([
  ['$.status==500', order, true, 'as in jq'],
  ['$.status === 500 && $.path !== "/x"', order, true, 'as in JavaScript'],
  ["$.status <> 200 AND $.path = '/pay'", order, true, 'as in SQL'],
  ["$.name='O''Brien'", order, true, 'SQL doubles a quote'],
  ["$.name=O'Brien", order, true, 'a quote inside a value is a character'],
  [`$['a=b']=1 and $["a=b"]=1`, order, true, 'a path may quote an operator'],
  ['$.path=~^/p', order, true, '=~ takes a regular expression'],
  ['$.status>100 and $.status<300', order, false, 'both sides count'],
  ['$.status=500 or $.status=1 and $.path=x', order, true, 'and binds more tightly'],
  ['($.status=500 or $.status=1) and $.path=x', order, false, 'parentheses group'],
  ['$.status=500 and $.path', order, true, 'a JSON field alone is complete'],
  ['$.path="/pay" and value', order, true, 'any field may follow a quoted value'],
  ['header.trace and $.status=500', order, true, 'the name of a header ends at and'],
  ['value=rock and roll', 'rock and roll', true, 'no comparison follows'],
  ['value=lock and key', 'lock and key', true, 'a word is no comparison'],
  ['value=C# and .NET, $.50', 'C# and .NET, $.50', true, 'nor is a name or a price'],
  ['value="a,$.b=1"', 'a,$.b=1', true, 'quotes keep a path'],
  ['value=a and key=', 'a and key=', true, 'the comparison has no value'],
  ['value=1 or x=2', '1 or x=2', true, 'x is no field'],
  ['value="a and key=b"', 'a and key=b', true, 'double quotes give the literal text'],
  [`value="'a'"`, "'a'", true, 'double quotes keep single ones'],
  ['value="{"a":"x or key=b"}"', '{"a":"x or key=b"}', true, 'and keep double ones'],
  ['value="a\\b"', 'a\\b', true, 'and have no escapes'],
  ['(value=":)" or key=a)', ':)', true, 'and keep parentheses'],
  ['value=:)', ':)', true, 'no group is open'],
  ['(value=f(x))', 'f(x)', true, 'the value closes its own parentheses'],
  ['value=<b>', '<b>', true, 'an operator may start a value'],
  ['value~^(a or key=b)$', 'a or key=b', true, 'a group of a pattern is not split'],
  ['(value~^[)]\\)(x|y)$ or key=a)', '))y', true, 'nor is a class or an escape'],
  ['$.path>100', order, false, 'a text has no order with a number'],
  ['$.path<100', order, false, 'in either direction'],
  ['$.status>k1', order, false, 'nor has a number with a text'],
  ['$.status<"abc"', order, false, 'a JSON number is never text'],
  ['$.day>="2026"', order, true, 'quotes ask for the order of text'],
  ['$.day>=2026-11', order, true, 'two texts have an order'],
  ['$.day>=2026', order, true, 'a year is ordered against a date as text'],
  ['$.day<2026', order, false, 'so a day of that year comes after it'],
  ['$.path>=2026', order, false, 'but not against other text'],
  ['$.error=null', order, true, 'a missing field equals null'],
  ['$.error.code!=null', order, false, 'at any depth'],
  ['$.error="null"', order, false, 'but not the text null'],
  ['$.error=null', 'no json', false, 'text has no fields that could be missing'],
  ['$.error!=null', '[1]', true, 'nor has an array'],
  ['header.none=null', order, true, 'a missing header equals null too'],
  ['$.n=0', '{"n":"0.0"}', true, 'a numeric string equals a bare integer'],
  ['$.n=0', '{"n":"-0.00"}', true, 'whatever the sign of zero'],
  ['$.n="0"', '{"n":"0.0"}', false, 'but not a quoted one'],
  ['$.n=7', '{"n":"007"}', false, 'leading zeros make it text'],
  ['$.n=007', '{"n":"7"}', false, 'on either side'],
  ['$.n=1.10', '{"n":"1.1"}', false, 'a fraction stays text'],
  ['$.n=100', '{"n":"1e2"}', false, 'and so does an exponent'],
  ['$.n=9007199254740992', '{"n":"9007199254740993.0"}', false, 'nothing is rounded'],
  ['value=0', '0.0', false, 'this only applies to JSON paths'],
  ['$.größe>2 and $.@type=a', '{"größe":3,"@type":"a"}', true, 'names take any letters and @'],
  ['$.नाम', '{"नाम":1}', true, 'and combining marks'],
  ['$.s=$.50', '{"s":"$.50"}', true, 'a price is no path'],
  ['$.s="$.due"', '{"s":"$.due"}', true, 'quotes keep a path as text'],
  ['$.s=rock and roll', '{"s":"rock and roll"}', true, 'no operator follows the name'],
  ['$.s~^(a or b=c)$', '{"s":"a or b=c"}', true, 'a group of a pattern is no comparison'],
  ['$.status>"60"', order, true, 'two numbers stay numbers in quotes'],
])('%s on %s is %s: %s', (condition, value, expected) => {
  expect(holds(condition, { value })).toBe(expected)
})

test.each([
  [
    '$.status>100 and status<300',
    'write $.status>100 and $.status<300, and to compare with that text, write $.status>"100 and status<300"',
  ],
  [
    '($.a!=x or 도시=서울 and b.c[0]>1) and key=k',
    '($.a!=x or $.도시=서울 and $.b.c[0]>1) and key=k',
  ],
  ['$.a!="x" && b!=1', 'write $.a!="x" && $.b!=1,'],
  ['$.a!~^x and (b=1)', 'write $.a!~^x and ($.b=1),'],
  ['$.paid!=$.due', 'into jq, and to compare with that text, write $.paid!="$.due"'],
  ['$.paid > $["due"] or key=k', 'with the field $["due"]'],
  ['$.status>100 and <300', 'needs a complete comparison after "and"'],
  ['$.status>100 or', 'needs a complete comparison after "or"'],
  ['$.a!=1 and not $.b=2', 'needs a complete comparison after "and"'],
  ['$.a!=1 and not $.ok', 'read "and not $.ok" as a further comparison'],
  ['$.a!=Ann and .b==5', 'read "and .b==5"'],
  ['$.a!=Ann or !$.ok', 'read "or !$.ok"'],
  ['$.a!=Ann and $.b in (5)', 'read "and $.b in (5)"'],
  ['$.a!=Ann & $.b=5', 'read "& $.b=5"'],
  ['$.a!=Ann,$.b=5', 'read ",$.b=5"'],
  ['($.a=1 or $.a=2', 'lacks a closing parenthesis'],
  ['($.a=1))', '--where takes'],
  ['($.a=1) and b=2', 'did you mean "($.a=1) and $.b=2"?'],
  ['.status == 500', 'did you mean "$.status==500"?'],
  ['keyword=a', 'did you mean "$.keyword=a"?'],
  [`${'('.repeat(10_000)}key`, 'more than 100 nested parentheses'],
])('the mistake in condition %# is explained', (text, message) => {
  expect(() => parseWhere(text, given)).toThrow(message)
})

test.each([
  ['key=a or ($.id=1)', ['key', '$.id']],
  ['value=$5', ['value']],
])('%s reads the fields %j', (condition, expected) => {
  expect(listFields(condition)).toEqual(expected)
})

test.each([
  ['(key=a or key=b) and $.n', true],
  ['($.n=1)', true],
  ['(offset=5)', false],
  ['(key and value)', false],
  ['key and value', false],
])('a search takes %s as a condition: %s', (text, expected) => {
  expect('where' in filterOf(text)).toBe(expected)
})

test.each(['$=1', '$.a~\\[\\]', '$.a>x', '$.a[0][0]!=null', '$.b', 'value~x'])(
  '%s works on a value that is nested 200,000 levels deep',
  (condition) => {
    const value = `{"a":${'['.repeat(200_000)}${']'.repeat(200_000)}}`
    expect(holds(condition, { value })).toBe(/~\\|!=/.test(condition))
  },
)
