import { expect, test } from 'vitest'
import type { Declarations } from '../../../src/cli/options/declare.ts'
import { parse } from '../../../src/cli/options/parse.ts'
import { javaText } from '../../../src/compat/exceptions.ts'
import { ToolError } from '../../../src/compat/tool-error.ts'

const declarations: Declarations = [
  { name: 'topic', description: '', argument: { type: 'String' } },
  { name: 'partitions', description: '', argument: { type: 'Integer' }, default: '5' },
  { name: 'shift-by', description: '', argument: { type: 'Long' } },
  { name: 'producer.config', description: '', argument: { type: 'String' } },
  { name: 'list', description: '' },
  { name: 'no-start', description: '' },
  { name: 'help', description: '' },
  {
    name: 'state',
    description: '',
    argument: { type: 'String', optional: true },
    availableIf: ['list'],
  },
  { name: 'size', description: '', argument: { type: 'Integer', optional: true } },
  { name: 'members', description: '', availableIf: ['list'] },
  { name: 'verbose', description: '', availableIf: ['list'] },
]

// The expected values are those of jopt-simple 5.0.4, the parser of Kafka's tools.
test.each([
  { argv: ['--topic', 'a'], topic: ['a'], why: 'the next word is the value' },
  { argv: ['--topic=a=b'], topic: ['a=b'], why: 'only the first = is a separator' },
  { argv: ['--topic=', 'foo'], topic: [''], why: 'a value may be empty after =' },
  { argv: ['--topic', ''], topic: [''], why: 'the next word may be empty' },
  { argv: ['-topic', 'a'], topic: ['a'], why: 'a single dash is enough' },
  { argv: ['-topic=a'], topic: ['a'], why: 'a single dash and =' },
  {
    argv: ['--topic', '--list'],
    topic: ['--list'],
    why: 'a required argument may look like an option',
  },
  { argv: ['--topic', '--'], topic: ['--'], why: 'a required argument may be --' },
  { argv: ['--topic', 'a', '--topic', 'b'], topic: ['a', 'b'], why: 'an option may be repeated' },
  {
    argv: ['stray', '--topic', 'a', 'b'],
    topic: ['a'],
    why: 'words without an option are ignored',
  },
  { argv: ['--', '--topic', 'a'], topic: [], why: 'options end at --' },
  { argv: ['-', '--topic', 'a'], topic: ['a'], why: 'a single dash is ignored' },
  { argv: ['--list=foo', '--topic', 'q'], topic: ['q'], why: 'a value after a flag is ignored' },
  {
    argv: ['--topic', 'line\nbreak'],
    topic: ['line\nbreak'],
    why: 'a value may have any characters',
  },
])('$argv: $why', ({ argv, topic }) => {
  expect(parse(argv, declarations).all('topic')).toEqual(topic)
})

test.each([
  { argv: ['--list', '--state'], state: [], why: 'the argument may be missing' },
  { argv: ['--list', '--state', 'x'], state: ['x'], why: 'the next word is the argument' },
  { argv: ['--list', '--state', ''], state: [''], why: 'the argument may be empty' },
  { argv: ['--list', '--state', '-'], state: ['-'], why: 'a single dash is an argument' },
  { argv: ['--state', '--list'], state: [], why: 'another option is not the argument' },
  { argv: ['--list', '--state', '--'], state: [], why: '-- is not the argument' },
])('optional argument, $argv: $why', ({ argv, state }) => {
  const options = parse(argv, declarations)
  expect(options.has('state')).toBe(true)
  expect(options.all('state')).toEqual(state)
})

test.each([
  { argv: ['--size', '-1'], size: ['-1'], why: 'a negative number is the argument' },
  { argv: ['--size', '7'], size: ['7'], why: 'a number is the argument' },
  { argv: ['--size', 'x'], size: [], why: 'another word is ignored' },
  { argv: ['--size', '--list'], size: [], why: 'another option is not the argument' },
])('optional number, $argv: $why', ({ argv, size }) => {
  expect(parse(argv, declarations).all('size' as never)).toEqual(size)
})

test.each([
  ['--nope', 'UnrecognizedOptionException: nope is not a recognized option'],
  ['--nope=3', 'UnrecognizedOptionException: nope is not a recognized option'],
  ['--top a', 'UnrecognizedOptionException: top is not a recognized option'],
  ['-nope', 'UnrecognizedOptionException: n is not a recognized option'],
  ['-lxist', 'UnrecognizedOptionException: l is not a recognized option'],
  ['---topic a', 'UnrecognizedOptionException: -topic is not a recognized option'],
  ['--=x', 'UnrecognizedOptionException:  is not a recognized option'],
  ['--nope --topic', 'UnrecognizedOptionException: nope is not a recognized option'],
  ['--help --nope', 'UnrecognizedOptionException: nope is not a recognized option'],
  ['--topic', 'OptionMissingRequiredArgumentException: Option topic requires an argument'],
  [
    '--producer.config',
    'OptionMissingRequiredArgumentException: Option producer.config requires an argument',
  ],
  [
    '--verbose --members',
    'UnavailableOptionException: Option(s) [members, verbose] are unavailable given other options on the command line',
  ],
  [
    '--state --members',
    'UnavailableOptionException: Option(s) [members, state] are unavailable given other options on the command line',
  ],
])('%s is refused', (line, text) => {
  expect(faultOf(() => parse(line.split(' '), declarations))).toBe(`joptsimple.${text}`)
})

test('with --help, options need no other options', () => {
  expect(parse(['--members', '--help'], declarations).has('help')).toBe(true)
})

test.each([
  { text: '3', value: 3 },
  { text: '+3', value: 3 },
  { text: '-3', value: -3 },
  { text: '2147483647', value: 2147483647 },
])('an integer may be $text', ({ text, value }) => {
  expect(parse(['--partitions', text], declarations).integer('partitions')).toBe(value)
})

test.each(['three', '1.5', '', ' 5', '2147483648', '0x10'])('%j is not an integer', (text) => {
  const options = parse(['--partitions', text], declarations)
  expect(faultOf(() => options.integer('partitions'))).toBe(
    `joptsimple.OptionArgumentConversionException: Cannot parse argument '${text}' of option partitions`,
  )
})

test('a long is a bigint, and may be negative', () => {
  expect(parse(['--shift-by', '-9223372036854775808'], declarations).long('shift-by')).toBe(
    -9223372036854775808n,
  )
})

test('a missing option has its default', () => {
  const options = parse([], declarations)
  expect(options.integer('partitions')).toBe(5)
  expect(options.has('partitions')).toBe(false)
})

test('a repeated option is refused when a single value is read', () => {
  const options = parse(['--topic', 'a', '--topic', 'b'], declarations)
  expect(faultOf(() => options.text('topic'))).toBe(
    'joptsimple.MultipleArgumentsForOptionException: Found multiple arguments for option topic, but you asked for only one',
  )
})

test('an option whose name begins with no- is an ordinary flag', () => {
  expect(parse(['--no-start'], declarations).has('no-start')).toBe(true)
  expect(parse([], declarations).has('no-start')).toBe(false)
})

function faultOf(run: () => unknown): string {
  try {
    run()
  } catch (error) {
    if (error instanceof ToolError) return javaText(error)
    throw error
  }
  throw new Error('no error was thrown')
}
