/** `npm run typecheck` fails if one of the misspelled names here starts to compile. */
import { expect, test } from 'vitest'
import { refuseMisplaced } from '../../../src/cli/options/checks.ts'
import { defineCommand } from '../../../src/cli/options/command.ts'
import { parse } from '../../../src/cli/options/parse.ts'
import { parseCommand } from '../../../src/cli/program/parse-command.ts'
import { listVerbOptions } from '../../../src/cli/program/short-form-help.ts'
import { findAction } from '../../../src/cli/program/short-forms.ts'
import { defineTool } from '../../../src/cli/run/define-tool.ts'
import { topicsDeclaration } from '../../../src/cli/tools/topics/declaration.ts'
import { scriptedMachine } from '../machine.ts'

test('a tool reads only the options that it declares', async () => {
  const tool = defineTool(topicsDeclaration, {
    async run({ options }) {
      // @ts-expect-error
      options.has('if-not-exist')
      // @ts-expect-error: another tool's option
      options.has('from-beginning')
      return options.has('if-not-exists') ? 7 : 0
    },
  })
  expect(await tool.run(scriptedMachine({ argv: ['--if-not-exists'] }))).toBe(7)
})

test('a command reads only the values that it declares', async () => {
  const command = defineCommand({
    name: 'try',
    summary: '',
    examples: [],
    arguments: [{ syntax: '<ids...>', description: '' }],
    options: [{ flags: '-r, --read-only', description: '' }],
    // @ts-expect-error
    run: async (_, values) => [values.ids.length, values.readOnly, values.readonly],
  })
  const { values } = parseCommand(command, ['1', '2', '-r'])
  expect(await command.run!(null as never, values)).toEqual([2, true, undefined])
})

test("a new option of topics gets its conflicts and its short form's help from the declaration", () => {
  const added = {
    name: 'rack',
    description: 'A rack.',
    actions: ['create'],
    isRefusedElsewhere: true as const,
    conflicts: ['config'],
  }
  const tool = { ...topicsDeclaration, options: [...topicsDeclaration.options, added] }
  const check = (action: 'create' | 'list', ...argv: string[]) =>
    refuseMisplaced(parse([`--${action}`, '--rack', ...argv], tool.options), tool.options, action)
  const help = (action: string) =>
    listVerbOptions(findAction('topics', action)!, tool).map(({ name }) => `--${name}`)
  expect(() => check('create')).not.toThrow()
  expect(() => check('list')).toThrow('--rack and --list cannot be used together')
  expect(() => check('create', '--config', 'a=b')).toThrow('--rack and --config')
  expect([help('create'), help('list')].map((text) => text.includes('--rack'))).toEqual([
    true,
    false,
  ])
})
