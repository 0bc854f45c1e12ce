import { expect, test } from 'vitest'
import { failCommand } from '../../../src/cli/commands/fail/declaration.ts'
import { breakages } from './breakages.ts'

const failLines = breakages.flatMap(({ line }) => line.match(/jackdaw fail [^&]*/g) ?? [])

const usages = failCommand.options!.flatMap(({ flags, completes }) => {
  const [flag] = flags.split(' ')
  return Array.isArray(completes) ? completes.map((value) => `${flag} ${value}`) : [flag!]
})

test.each(usages)('a row breaks a cluster with "fail %s"', (usage) => {
  expect(failLines.filter((line) => `${line} `.includes(` ${usage} `))).not.toEqual([])
})

test('a row gives "fail" all of its arguments', () => {
  const counts = failLines.map((line) => line.split(' --')[0]!.trim().split(' ').length - 2)
  expect(counts).toContain(failCommand.arguments!.length)
})
