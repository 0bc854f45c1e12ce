import { expect, test } from 'vitest'
import { parse } from '../../../../src/cli/options/parse.ts'
import { resolvePresentation } from '../../../../src/cli/run/invocation.ts'
import { consoleProducerDeclaration } from '../../../../src/cli/tools/console-producer/declaration.ts'
import { listGivenValues } from '../../../../src/cli/tools/console-producer/given-values.ts'
import { scriptedMachine } from '../../machine.ts'

function written(...words: readonly string[]) {
  const machine = { ...scriptedMachine({ argv: [...words] }), verb: 'produce' }
  const options = parse(['--topic', 't', ...words], consoleProducerDeclaration.options)
  const invocation = {
    options,
    machine,
    presentation: resolvePresentation('console-producer', machine),
  }
  const { bytes } = listGivenValues(invocation, () => 1000)![0]!
  return { value: bytes?.toString() ?? null, said: machine.err() }
}

test('--no-value writes null, and the text "null" gets a hint to this option', () => {
  const none = written('--key', 'ann', '--no-value')
  expect(none).toEqual({ value: null, said: '' })
  const text = written('--key', 'ann', 'null')
  expect(text.value).toBe('null')
  expect(text.said).toContain('use --no-value to write a tombstone')
})

test('a dash that has no input to read is written with a warning, unless it follows --', () => {
  expect(written('--key', 'k', '-')).toEqual({
    value: '-',
    said: expect.stringContaining('"-- -"'),
  })
  expect(written('--key', 'k', '--', '-')).toEqual({ value: '-', said: '' })
})

test('a record cannot have both a value and --no-value', () => {
  expect(() => written('--no-value', 'x')).toThrow('cannot be used with a value')
})
