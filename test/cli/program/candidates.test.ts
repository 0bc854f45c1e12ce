import { expect, test } from 'vitest'
import { loadDeclaration } from '../../../src/cli/declarations.ts'
import type { ToolDeclaration } from '../../../src/cli/options/declare.ts'
import { candidatesOf, fitting } from '../../../src/cli/program/candidates.ts'

const consumer = await loadDeclaration('console-consumer')
const producer = await loadDeclaration('console-producer')

test.each([
  [['--topic', ''], 'topic'],
  [['--topic', 'or'], 'topic'],
  [['--command-config', ''], 'file'],
] as const)('%j completes a %s', (words, kind) => {
  expect(candidatesOf(consumer, words)).toEqual({ kind })
})

test.each([
  [
    ['--isolation-level', ''],
    ['read_committed', 'read_uncommitted'],
  ],
  [['--isolation-level=read_c'], ['--isolation-level=read_committed']],
  [['--max-m'], ['--max-messages']],
  // Any text is possible, so nothing can be offered.
  [['--max-messages', ''], []],
  // An option is offered once, unless it may be repeated.
  [['--topic', 'orders', '--top'], []],
  [['--formatter-property', 'print.key=true', '--formatter-p'], ['--formatter-property']],
  // Deprecated names are not offered.
  [['--consumer.c'], []],
])('%j completes %j', (words, expected) => {
  expect(wordsOf(consumer, words)).toEqual(expected)
})

test('a value after = is completed together with its option', () => {
  expect(candidatesOf(consumer, ['--topic=or'])).toEqual({ kind: 'topic', prefix: '--topic=' })
})

test('after an option with an optional argument, both values and options are offered', () => {
  expect(wordsOf(producer, ['--compression-codec', 'z'])).toEqual(['zstd'])
  expect(wordsOf(producer, ['--compression-codec', '--sy'])).toEqual(['--sync'])
})

function wordsOf(tool: ToolDeclaration, words: readonly string[]): string[] {
  const found = candidatesOf(tool, words)
  if (found.kind !== 'words') throw new Error(`${found.kind} is no list of words`)
  return fitting(found.words, words.at(-1)!).map(({ text }) => text)
}
