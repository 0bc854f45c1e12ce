import { expect, test } from 'vitest'
import { shorthandHelp } from '../../../src/cli/program/shorthand-help.ts'
import { short } from '../../../src/cli/program/shorthands.ts'

test.each(Object.entries(short))('jackdaw %s --help fits on a screen', async (verb, shorthand) => {
  const { declaration } = await shorthand.load()
  const lines = shorthandHelp(verb, shorthand, declaration).split('\n')
  expect(lines[0]).toBe(`Usage: jackdaw ${verb} ${shorthand.help.usage}`)
  expect(lines.length).toBeLessThan(60)
  expect(lines.every((line) => line.length <= 80)).toBe(true)
})

test.each(Object.entries(short))('jackdaw %s --help names all options', async (verb, shorthand) => {
  const { declaration } = await shorthand.load()
  const words = shorthandHelp(verb, shorthand, declaration).split(/\s+/)
  expect(words).toEqual(expect.arrayContaining(declaration.options.map(({ name }) => `--${name}`)))
})
