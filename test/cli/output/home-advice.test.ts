/** A command that a message suggests acts on the cluster of `--home`. */
import { resolve } from 'node:path'
import { expect, test } from 'vitest'
import { plainWord } from '../../../src/base/shell-word.ts'
import { isShorthand } from '../../../src/cli/options/command.ts'
import { announce, withHomeAdvice } from '../../../src/cli/output/messages.ts'
import { commands } from '../../../src/cli/program/commands.ts'
import { findSyntax } from '../../../src/cli/program/guesses/syntax.ts'
import { reportError } from '../../../src/cli/run/report-error.ts'
import { tool } from '../../../src/cli/tools/console-producer/console-producer.ts'
import { toolNames } from '../../../src/cli/tools.ts'
import { javaError } from '../../../src/compat/exceptions.ts'
import { scriptedMachine } from '../machine.ts'

const env = { JACKDAW_HOME: resolve('usual') }
const home = `--home ${plainWord(resolve('my cluster'))}`

async function print(text: string, argv = ['--home', 'my cluster']): Promise<string> {
  const machine = scriptedMachine({ argv, env })
  ;(await withHomeAdvice(machine)).stderr.write(text)
  return machine.err()
}

test.each([
  [
    'Run "jackdaw stop", then "jackdaw start 2".',
    `Run "jackdaw stop HOME", then "jackdaw start 2 HOME".`,
  ],
  [`Run "jackdaw user add -- '-a "b'".`, `Run "jackdaw user add HOME -- '-a "b'".`],
  ['Use "jackdaw start --override".', 'Use "jackdaw start HOME --override".'],
  ['Run "jackdaw consume t | wc -l".', 'Run "jackdaw consume t HOME | wc -l".'],
])('%s gets --home', async (text, expected) => {
  expect(await print(text)).toBe(expected.replaceAll('HOME', home))
})

test.each([
  ['names a home', 'Run "jackdaw stop --home /other".'],
  [
    'names an address',
    'Run "jackdaw topics --list --bootstrap-server h:1" or "jackdaw doctor h:1".',
  ],
  ['names a profile', 'Run "jackdaw schemas serve --cluster staging".'],
  ['only prints help', 'Run "jackdaw start --help" for usage.'],
  ['is a cell of the input', 'quantity: expected a double, got "jackdaw stop"'],
  ['is inside JSON', JSON.stringify('Run "jackdaw stop" first.')],
  ['is the prefix of a message', 'jackdaw start: no\n'],
])('a command stays as it is if it %s', async (_, text) => {
  expect(await print(text)).toBe(text)
})

test.each([
  ['there is no --home', []],
  ['--home is the default', [`--home=${env.JACKDAW_HOME}`]],
  ['--home is a value', ['--', '--home', 'other']],
  ['the user has typed it', ['--home', 'other', '--group', 'Run "jackdaw stop".']],
])('advice stays as it is if %s', async (_, argv) => {
  expect(await print('Run "jackdaw stop".', argv)).toBe('Run "jackdaw stop".')
})

test('a line of the input stays as it is in an error', async () => {
  const given = scriptedMachine({ argv: ['--home', 'other'], env, terminal: true })
  const text = 'No key separator found on line number 1: Run "jackdaw stop" first.'
  const error = javaError('org.apache.kafka.common.KafkaException', text)
  reportError(error, { tool, machine: await withHomeAdvice(given) })
  expect(given.err()).toContain('Run "jackdaw stop" first.')
})

test('a confirmation gets --home, but data on stdout does not', async () => {
  const given = scriptedMachine({ argv: ['--home=my cluster'], env })
  const machine = await withHomeAdvice(given)
  announce({ machine }, '', 'run "jackdaw start"\n')
  machine.stdout.write('run "jackdaw start"\n')
  expect(given.out()).toBe(`run "jackdaw start ${home}"\nrun "jackdaw start"\n`)
})

test('exactly the commands that declare --home get it', async () => {
  const paths = commands.flatMap((command) => {
    const nested = isShorthand(command) ? [] : (command.subcommands ?? [])
    const below = nested.map(({ name }) => `${command.name} ${name}`)
    // `user` only has subcommands.
    const runs = isShorthand(command) || command.run !== undefined
    return command.group === undefined ? [] : [...(runs ? [command.name] : []), ...below]
  })
  for (const path of [...paths, ...toolNames]) {
    const { options } = (await findSyntax(path.split(' ')))!
    expect((await print(`Run "jackdaw ${path}".`)).includes(home), path).toBe(options.has('--home'))
  }
})
