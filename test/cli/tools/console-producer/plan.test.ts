import { expect, test } from 'vitest'
import { parse } from '../../../../src/cli/options/parse.ts'
import { consoleProducerDeclaration } from '../../../../src/cli/tools/console-producer/declaration.ts'
import { planProduce } from '../../../../src/cli/tools/console-producer/plan.ts'
import { scriptedMachine } from '../../machine.ts'

const inputs = {
  pipe: { isTerminal: false, drain() {} },
  file: { isTerminal: false, sizeBytes: 0 },
  terminal: { isTerminal: true },
  '/dev/null': { isTerminal: false },
}

function plan(line: string, input: keyof typeof inputs) {
  const [command, ...words] = line.split(' ')
  const argv = ['--topic', 't', ...words]
  const scripted = scriptedMachine({ argv, terminal: input === 'terminal' })
  return planProduce({
    options: parse(argv, consoleProducerDeclaration.options),
    machine: {
      ...scripted,
      stdin: { ...scripted.stdin, ...inputs[input] },
      ...(command === 'produce' && { verb: command }),
    },
    target: { server: { kind: 'local' } } as Parameters<typeof planProduce>[0]['target'],
  })
}

test.each<[string, keyof typeof inputs, string, object]>([
  [
    'produce',
    'pipe',
    'detects the format, checks it, and drains the pipe after a signal',
    { input: { origin: 'stream', format: 'auto' }, checksInput: true, drainsPipe: true },
  ],
  ['produce', 'terminal', 'takes typed text', { input: { format: 'plain' }, isTyped: true }],
  ['produce --key a', 'terminal', 'detects typed JSON', { input: { format: 'auto' } }],
  [
    'produce --input csv --key-field id',
    'file',
    'follows its options',
    { input: { format: 'csv', isStated: true, key: { kind: 'field', name: 'id' } } },
  ],
  [
    'produce --reader-property parse.key=true',
    'pipe',
    "leaves lines to Kafka's reader",
    { input: { format: 'plain', isStated: false } },
  ],
  ['produce -', 'pipe', 'reads the pipe', { input: { origin: 'stream' }, drainsPipe: true }],
  ['produce -', 'file', 'reads the file', { input: { origin: 'stream' } }],
  ['produce -', 'terminal', 'writes a dash', { input: { origin: 'argument' }, isTyped: false }],
  ['produce -', '/dev/null', 'writes a dash', { input: { origin: 'argument' } }],
  ['produce -- -', 'pipe', 'writes a dash', { input: { origin: 'argument' }, drainsPipe: false }],
  [
    'produce --file a',
    'pipe',
    'leaves the pipe alone',
    { input: { origin: 'file' }, drainsPipe: false },
  ],
  [
    'console-producer',
    'pipe',
    "behaves like Kafka's tool",
    { input: { format: 'plain' }, checksInput: false, drainsPipe: false },
  ],
  ['console-producer -', 'pipe', 'ignores a stray word', { input: { origin: 'stream' } }],
  ['console-producer --header a=1', 'pipe', 'checks its records', { checksInput: true }],
])('%s with a %s %s', (line, input, _, expected) => {
  expect(plan(line, input)).toMatchObject(expected)
})

test.each([
  ['produce --key-field id --key a', "--key-field can't be used with --key"],
  ['produce --input csv --key-separator ,', 'use --key-field'],
  ['produce --value-format long --schema a.avsc', "can't be used with --schema"],
  ['produce --key-format a.avsc', 'use --key-schema FILE'],
  ['produce --input plain --schema latest', 'requires JSON records'],
])('%s is refused with and without a terminal', (line, message) => {
  expect(() => plan(line, 'pipe')).toThrow(message)
  expect(() => plan(line, 'terminal')).toThrow(message)
})
