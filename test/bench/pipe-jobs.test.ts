import { expect, test } from 'vitest'
import { exemptions, mainJobs, sweptJobs } from '../../bench/support/pipe-jobs.ts'
import type { ToolDeclaration } from '../../src/cli/options/declare.ts'
import { consoleConsumerDeclaration } from '../../src/cli/tools/console-consumer/declaration.ts'
import { consoleProducerDeclaration } from '../../src/cli/tools/console-producer/declaration.ts'

const exempt = Object.values(exemptions).flat()
const listOptions = ({ options }: ToolDeclaration) =>
  options.filter(({ deprecated }) => deprecated === undefined).map(({ name }) => name)

test.each([
  ['produce', consoleProducerDeclaration],
  ['consume', consoleConsumerDeclaration],
])('the benchmark measures or exempts every option of %s', (verb, declaration) => {
  const words = [...mainJobs, ...sweptJobs]
    .map(([command]) => command.split(' '))
    .filter(([name]) => name!.includes(verb))
    .flat()
  const isMissing = (name: string) => !words.includes(`--${name}`) && !exempt.includes(name)
  expect(listOptions(declaration).filter(isMissing)).toEqual([])
})

test('the benchmark exempts only options that exist', () => {
  const known = [consoleProducerDeclaration, consoleConsumerDeclaration].flatMap(listOptions)
  expect(exempt.filter((name) => !known.includes(name))).toEqual([])
})
