import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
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

const needsPosix = { skip: process.platform === 'win32' }

function makeFolder() {
  const folder = mkdtempSync(join(tmpdir(), 'jackdaw-values-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return folder
}

test.each([
  ['/dev/stdin'],
  ['/dev/fd/0'],
  ['/dev/fd/963'],
  ['/proc/self/fd/11'],
  ['x', '/dev/fd/63'],
])(
  'the path of a descriptor is refused as a value in a script, whatever is open there (case %#)',
  (...words) => {
    expect(() => written(...words)).toThrow(`${words.at(-1)} is the path of a pipe`)
  },
)

test('a named pipe is refused as a value', needsPosix, () => {
  const fifo = join(makeFolder(), 'fifo')
  execFileSync('mkfifo', [fifo])
  expect(() => written(fifo)).toThrow('is the path of a pipe')
})

test.each([
  ['--value', '/dev/stdin'],
  ['/dev/null'],
  [tmpdir()],
  ['/dev/fd'],
  ['see /dev/fd/3'],
  ['/dev/null/x'],
  ['x'.repeat(5000)],
])('another path is written in silence (case %#)', (...words) => {
  expect(written(...words)).toEqual({ value: words.at(-1), said: '' })
})

test("a regular file's name only causes a warning in a script", () => {
  const file = join(makeFolder(), 'file')
  writeFileSync(file, 'text')
  expect(written(file)).toEqual({ value: file, said: expect.stringContaining('name of the file') })
})
