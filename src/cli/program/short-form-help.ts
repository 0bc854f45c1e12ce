/** Describes a short form, such as `jackdaw topics create`. */
import { loadDeclaration } from '../declarations.ts'
import type { OptionDeclaration, ToolDeclaration } from '../options/declare.ts'
import { type CommandHelp, describeCommand } from './command-help.ts'
import { arrangeSections, describeBorrowed, listMainRows } from './option-help.ts'
import { commonAliases, findAction } from './short-forms.ts'
import { findShorthand } from './shorthands.ts'
import type { Verb } from './verbs.ts'

export const connectionOptions = [
  '--bootstrap-server',
  '--cluster',
  '--command-config',
  '--allow-writes',
  '--home',
  '--no-start',
  '--timeout',
  '--debug',
]

/** `called` is the tool as the user has called it, such as `jackdaw topics`. */
export async function describeShortForm(
  tool: string,
  name: string,
  called = `jackdaw ${tool}`,
): Promise<CommandHelp> {
  const verb = findAction(tool, name)!
  const title = `${called} ${name}`
  const { command = tool, summary, operands, examples = [] } = verb
  const shorthand = findShorthand(command)
  if (shorthand !== undefined) {
    const help = await describeCommand(shorthand, title)
    const rename = (line: string) => line.replace(`jackdaw ${command}`, title)
    return {
      ...help,
      examples: help.examples.map(({ does, command }) => ({ does, command: rename(command) })),
    }
  }
  const options = listVerbOptions(verb, await loadDeclaration(command))
  const rows = describeBorrowed(options, { ...verb.aliases, ...commonAliases }, verb)
  const connection = connectionOptions.filter((flag) => rows.has(flag)).join(' ')
  const { sections, rest } = arrangeSections(rows, {
    sections: { ...verb.sections, Connection: connection },
  })
  const others = {
    heading: verb.sections === undefined ? 'Options' : 'Other options',
    rows: [...rest.values()],
  }
  return {
    title,
    paragraphs: [`${summary}.`],
    usage: [title, operands, '[options]'].filter(Boolean).join(' '),
    commands: [],
    examples: examples.map(([does, words]) => ({
      does,
      command: words === undefined ? title : `${title} ${words}`,
    })),
    main: listMainRows(rows, verb),
    sections: sections.toSpliced(-1, 0, others).filter(({ rows }) => rows.length > 0),
    lists: [],
  }
}

/** The tool's options that the verb uses, apart from those that its own words stand for. */
export function listVerbOptions(
  { flag, subject }: Verb,
  tool: ToolDeclaration,
): OptionDeclaration[] {
  const action = flag!.slice(2)
  const implied = [...(tool.actions ?? [action]), subject?.slice(2), 'help', 'version']
  return tool.options.filter(
    ({ name, actions = 'all' }) =>
      !implied.includes(name) && (actions === 'all' || actions.includes(action)),
  )
}
