import { expect, test } from 'vitest'
import { isSelected } from './areas.ts'
import { drawMutants, instrument, listMutants } from './mutants.ts'
import { describeScore } from './score.ts'
import { describeUntaken } from './untaken.ts'

test.each([
  ['if (a) b()', ['a true', 'a false']],
  ['x = a || b ? 1 : 2', ['a || b true', 'a || b false', 'a false', 'b false']],
  ['const x: boolean = a < 1 && b', ['a < 1 true']],
  ['/* 🐦 */ x = a !== b', ['a !== b true', 'a !== b false']],
  ['while (a < 1) assert(b > 2)', []],
])('%s has the mutants %j', (source, expected) => {
  const mutants = listMutants('a.ts', source)
  expect(mutants.map(({ condition, value }) => `${condition} ${value}`)).toEqual(expected)
})

test('instrumented code behaves like the source with only the active mutant in it', () => {
  const source = 'a > 0 && (b || a === 2) ? "yes" : "no"'
  const mutants = listMutants('a.ts', source)
  const evaluate = (code: string, activeId: string) => {
    const run = new Function('a', 'b', 'switchMutant', `return ${code}`)
    const switchMutant = (id: string, value: boolean, original: unknown) =>
      id === activeId ? value : original
    return [0, 1, 2].flatMap((a) => [true, false].map((b) => run(a, b, switchMutant)))
  }
  const instrumented = instrument(source, mutants)
  expect(mutants).toHaveLength(6)
  expect(evaluate(instrumented, '')).toEqual(evaluate(source, ''))
  for (const { id, start, end, value } of mutants) {
    const mutated = source.slice(0, start) + value + source.slice(end)
    expect(evaluate(instrumented, id), mutated).toEqual(evaluate(mutated, ''))
  }
})

test('a guard that has only been false is listed as never true, and counted for its area', () => {
  const mutants = listMutants('src/raft/a.ts', 'if (isStale) drop()')
  const [forcedTrue, forcedFalse] = mutants
  const quick = { name: 'quick', hits: new Set([`${forcedTrue!.id} test-1`]) }
  const lines = describeUntaken(mutants, [quick])
  expect(lines).toEqual([
    `${forcedFalse!.id} src/raft/a.ts:1: never true: isStale`,
    'src/raft/: 1 of the selected 2 untaken by the quick tests',
  ])
  const thorough = { name: 'thorough', hits: new Set(mutants.map(({ id }) => `${id} test-2`)) }
  expect(describeUntaken(mutants, [quick, thorough])).toEqual([
    `${forcedFalse!.id} src/raft/a.ts:1: only true in thorough tests: isStale`,
    'src/raft/: 1 of the selected 2 untaken by the quick tests, and 0 by all',
  ])
})

test('the score tells what the quick tests catch from what only the thorough ones do', () => {
  const mutants = listMutants('a.ts', 'if (a) b(); if (c) d()')
  const rounds = [
    { name: 'quick', survivors: mutants.slice(2) },
    { name: 'thorough', survivors: mutants.slice(3) },
  ]
  expect(describeScore(mutants, rounds)).toEqual([
    `ONLY THOROUGH ${mutants[2]!.id} a.ts:1: c → true`,
    `SURVIVED ${mutants[3]!.id} a.ts:1: c → false`,
    '2 of 4 caught by the quick tests',
    '3 of 4 caught by the quick and thorough tests',
  ])
})

test.each([
  ['src/inspect/lag/rows.ts', 'main-job', true],
  ['src/raft/step.ts', 'main-job', false],
  ['src/raft/step.ts', 'main-job,src/raft', true],
  ['src/base/bytes.ts', 'src/', false],
])('%s is selected by --in %s: %s', (file, selection, expected) => {
  expect(isSelected(file, selection.split(','))).toBe(expected)
})

test('a draw depends on its seed, but not on the order of the files', () => {
  const mutants = listMutants('a.ts', 'if (a) b();'.repeat(20))
  expect(drawMutants(mutants.toReversed(), '1', 5)).toEqual(drawMutants(mutants, '1', 5))
  expect(drawMutants(mutants, '2', 5)).not.toEqual(drawMutants(mutants, '1', 5))
})
