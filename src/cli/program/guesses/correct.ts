/**
 * Turns a command line that has failed into the one that the user meant. It only ever prints the
 * result, so a wrong guess can't change anything.
 */
import { nearest } from '../../../base/nearest.ts'
import { terminalText } from '../../../base/terminal-text.ts'
import type { Machine } from '../../run/machine.ts'
import { toolNames } from '../../tools.ts'
import { commands } from '../commands.ts'
import { formatShortForms, listActions, toolAliases } from '../short-forms.ts'
import { buildCommand, formatLine } from './build-command.ts'
import { carryOptions } from './carry-options.ts'
import { describeEffect } from './describe-effect.ts'
import { flags } from './flags.ts'
import { isInTable, type Match, matchPhrases } from './match-phrase.ts'
import { type Bindings, fill, fillBlank } from './placeholders.ts'
import { type Respelled, respellFlags } from './respell-flags.ts'
import { findSyntax, type Syntax } from './syntax.ts'
import { parseCall, tryCommand } from './try-command.ts'

export interface Correction {
  /** The command that reports the problem, such as `jackdaw topics`. */
  readonly title: string
  readonly problem: string
  /** The command to run instead. Null if the table has none. */
  readonly command: string | null
  readonly notes: readonly string[]
}

interface Suggestion extends Pick<Correction, 'command' | 'notes'> {
  /** The words of the command. Absent if it only prints help. */
  readonly argv?: readonly string[]
  /** What fills the text that is piped into the command, if there is any. */
  readonly piped?: Bindings
  /** Whether the notes explain why there is no command. They then replace the line's own error. */
  readonly isExplained?: true
  /** Whether the user's verb gives no leave to read as a member of a group. */
  readonly onlyLooks?: boolean
}

/** These can delete data or break a running cluster, so a typo never leads to one. */
export const destructiveCommands = [
  ...['reset', 'revert', 'rollback', 'kill', 'pause', 'fail', 'graduate'],
  ...['delete-records', 'streams-application-reset'],
]

const noCommits =
  'That joins no group and commits nothing, because it names its own start. With --from-beginning instead, a new group starts at the oldest record.'

/** `typed` follows `jackdaw`. Null if the line is valid, or if its own error says more. */
export async function correct(
  typed: readonly string[],
  machine: Machine,
): Promise<Correction | null> {
  const found = await findCorrection(typed)
  if (found === null) return null
  const { title, problem, command, notes, argv, piped, onlyLooks } = found
  if (argv === undefined) return { title, problem, command, notes }
  const { refusal, joinsGroup } = await tryCommand(argv.map(fillBlank), machine)
  if (refusal === null && !(onlyLooks && joinsGroup)) {
    const call = await parseCall(argv, machine)
    const effect = call && describeEffect(call, piped)
    const leavesGroup =
      call?.tool === 'console-consumer' && call.options.has('group') && !joinsGroup
    const more = [...(effect === null ? [] : [effect]), ...(leavesGroup ? [noCommits] : [])]
    return { title, problem, command, notes: [...more, ...notes] }
  }
  const name = `"jackdaw ${(await findSyntax(argv))!.path.join(' ')}"`
  const note =
    refusal === null
      ? `The command for that is ${name}, but with a group it commits offsets. Leave out the group, or see what it has yet to read with "jackdaw lag".`
      : `The command for that is ${name}, but it would report: ${refusal}`
  return { title, problem, command: null, notes: [note] }
}

async function findCorrection(typed: readonly string[]): Promise<(Correction & Suggestion) | null> {
  const words = moveLeadingOptions(typed)
  const syntax = await findSyntax(words)
  if (syntax === null) return correctCommand(words, typed[0] ?? '')
  // Options must stay in front of the other program's words.
  if (syntax.passesThrough) return null
  const { path } = syntax
  const title = `jackdaw ${path.join(' ')}`
  const own = respellFlags(words.slice(path.length), { template: nameRows(path, words), syntax })
  const stray = findStray(own, syntax)
  const hasActions = path.length === 1 && listActions(path[0]!).length > 0
  if (hasActions && stray !== undefined && stray === words[1]) {
    const found = await suggestForWord(
      words,
      1,
      listActions(path[0]!).map(({ name }) => name),
    )
    const notes = [...(found?.notes ?? []), '', ...formatShortForms(path[0]!)]
    return { title, problem: `unknown command "${stray}"`, command: null, ...found, notes }
  }
  if (own.lacksValue && own.problem === null && words === typed) return null
  const moved = words === typed ? null : `${typed[0]} goes after the command`
  const problem = own.problem ?? moved ?? (stray && `unexpected argument "${stray}"`)
  if (!problem) return null
  // Without a stray word, the arguments are names even if the table knows them.
  const isPhrase =
    stray !== undefined || (hasActions && moved !== null && own.operands.length === 0)
  const matches = matchPhrases(words).filter(({ hasFlag }) => hasFlag || isPhrase)
  const isRespelled = own.isComplete && stray === undefined
  const found =
    (await suggestFromTable(matches, words)) ??
    (isRespelled
      ? { ...formatLine([...path, ...own.operands], own), notes: own.notes }
      : explain(own.differences))
  if (found === null || (found.command === null && !found.isExplained)) return null
  return { title, problem, ...found }
}

const explain = (notes: readonly string[]): Suggestion | null =>
  notes.length === 0 ? null : { command: null, notes, isExplained: true }

export const formatCorrection = ({ title, problem, command, notes }: Correction): string =>
  [`${title}: ${problem}`, ...(command === null ? [] : [`Try: ${command}`]), ...notes]
    .map((line) => `${terminalText(line)}\n`)
    .join('')

async function correctCommand(
  words: readonly string[],
  first: string,
): Promise<(Correction & Suggestion) | null> {
  const names = commands.flatMap(({ name, group }) => (group === undefined ? [] : [name]))
  const found = await suggestForWord(words, 0, [...names, ...toolNames, 'help'])
  const problem = first.startsWith('-') ? `unknown option ${first}` : `unknown command "${first}"`
  return found && { title: 'jackdaw', problem, ...found }
}

/** Looks up the unknown word at `index` in the table, or else takes it for a typo of a name. */
async function suggestForWord(
  words: readonly string[],
  index: number,
  names: readonly string[],
): Promise<Suggestion | null> {
  const word = words[index]?.toLowerCase() ?? ''
  const matches = matchPhrases(words)
  const isKnown = word.split('-').every(isInTable)
  const meant = isKnown ? null : nearest(word, names)
  if (meant === null) return suggestFromTable(matches, words)
  if ([...destructiveCommands, 'delete'].includes(meant)) return null
  const fixed = words.toSpliced(index, 1, meant)
  const further = meant === 'help' ? null : await findCorrection(fixed)
  return further ?? { ...formatLine(fixed, { options: [], tail: [] }), notes: [] }
}

/** Among the most specific rows that have room for the arguments, takes the most complete one. */
async function suggestFromTable(
  matches: readonly Match[],
  words: readonly string[],
): Promise<Suggestion | null> {
  let best: (Suggestion & { blanks: number; match: Match; hasOperand: boolean }) | null = null
  for (const [index, match] of matches.entries()) {
    const [, template, note] = match.phrase
    if (best?.blanks === 0) break
    // A shorter pattern takes a word of the longer one for a name, as in `topic delete messages`.
    const lacksName = !best?.hasOperand && /\b(TOPIC|GROUP)\b/.test(best?.command ?? '')
    const mayShorten = lacksName && (match.size > 1 || match.phrase === best?.match.phrase)
    if (match.size < matches[0]!.size && !mayShorten) continue
    if (template === null) return best ?? explain([note!])
    const syntax = await findSyntax(template.split(' '))
    if (syntax === null || template.endsWith(' --help'))
      return best ?? { command: `jackdaw ${template}`, notes: note === undefined ? [] : [note] }
    const respelled = respellFlags(match.rest, { template, syntax })
    const given = keepsVerb(words, syntax) ? respelled : carryOptions(respelled, template, syntax)
    // In `acls --add`, the name is a real command and no verb was replaced, so its own error applies.
    const isOwnTask = match.verbs.length === 0 && syntax.path.join(' ') === words[0]
    if (isOwnTask && given.differences.length > respelled.differences.length) return best
    if (!given.isComplete) {
      const help = `For the options of that task, run "jackdaw ${syntax.path.join(' ')} -h".`
      // Without a verb, as in `config orders`, an option alone doesn't turn a look into a change.
      const next = matches[index + 1]
      if (next?.size === match.size && (next.verbs.length > 0 || next.hasFlag)) continue
      // A noun alone, as in `groups skip`, doesn't say which task that is.
      const isKnown = match.verbs.length > 0 || given.operands.length === 0
      return best ?? explain(given.differences) ?? { command: null, notes: isKnown ? [help] : [] }
    }
    const built = buildCommand(template, given)
    if (typeof built === 'string') return best ?? explain([built])
    if (built === null || (best !== null && built.blanks >= best.blanks)) continue
    const isApplied = given.options.some(({ name }) => name === '--execute')
    const notes = [
      ...(note === undefined || isApplied ? [] : [fill(note, given.bindings)]),
      ...given.notes,
    ]
    const onlyLooks = !asksToConsume(words, match)
    best = {
      ...built,
      notes: [...new Set(notes)],
      onlyLooks,
      match,
      hasOperand: given.operands.length > 0,
    }
  }
  return best
}

/** Whether the words already name the command, apart from `topic` for `topics`. */
function keepsVerb([first = '', ...rest]: readonly string[], { path }: Syntax): boolean {
  const typed = [Object.hasOwn(toolAliases, first) ? toolAliases[first] : first, ...rest]
  return path.length > 1 && path.every((word, index) => word === typed[index])
}

/** kcat's `-G` is its verb for that. `cat` and `dump` lead to `consume` too, but only look. */
const asksToConsume = (words: readonly string[], { verbs, hasFlag }: Match): boolean =>
  verbs.length === 0
    ? words.includes('-G') && !words.some((word) => /^--(count|size)$/.test(word))
    : !hasFlag && verbs.some((verb) => /(^|-)(consumer?|subscribe)$/.test(verb))

/** The rows of `flags.ts` go by one name for each command. */
function nameRows(path: readonly string[], words: readonly string[]): string {
  const name = path.join(' ').replace(/^consumer-groups (?=\w)/, 'groups ')
  const action = words.find((word) => word.startsWith('--') && `${name} ${word}` in flags)
  if (action !== undefined) return `${name} ${action}`
  return name === 'groups describe' ? 'lag' : name
}

const takesIds = ['start', 'stop', 'restart', 'kill', 'pause', 'resume', 'logs']

/** The first argument that the command has no use for. */
function findStray(
  { operands, options }: Respelled,
  { path, operandsMax }: Syntax,
): string | undefined {
  const isNamed = path[0] === 'topics' && options.some(({ name }) => name === '--topic')
  // No topic in a list is a number or a config.
  const odd = operands.slice(1).find((word) => path[0] === 'topics' && /^\d+$|=/.test(word))
  // `stop broker 2`
  const noun = operands.find((word) => takesIds.includes(path[0]!) && /^\D/.test(word))
  return odd ?? noun ?? operands.filter((word) => word !== '--')[isNamed ? 0 : operandsMax]
}

const leadingOptions =
  /^(-[bBXF]|--(brokers?|bootstrap(-servers?)?|cluster|profile|context|home|command-config))(=|$)/

/** Other CLIs take the cluster before the command, as in `kaf -b HOST topics`. */
function moveLeadingOptions(words: readonly string[]): readonly string[] {
  let end = 0
  while (leadingOptions.test(words[end] ?? '')) end += words[end]!.includes('=') ? 1 : 2
  return end === 0 ? words : [...words.slice(end), ...words.slice(0, end)]
}
