/**
 * Finds an option that has taken the next option as its value. An empty shell variable causes this,
 * as in `--key $KEY --cluster staging`, because both parsers take the next word whatever it is.
 */
import { plainWord } from '../../base/shell-word.ts'
import { ToolError } from '../../compat/tool-error.ts'
import type { ToolDeclaration } from './declare.ts'
import { emptyVariableHint } from './empty-values.ts'
import { looksLikeOption, splitOption } from './normalize.ts'

export interface KnownOption {
  /** The long name, with its dashes. */
  readonly name: string
  readonly value: 'none' | 'optional' | 'required'
}

export interface Swallowed {
  /** The option without a value, as the command line spells it. */
  readonly word: string
  readonly option: KnownOption
  /** The word that became its value, and the option that this word names. */
  readonly nextWord: string
  readonly next: KnownOption
}

/** The options that choose the cluster or its registry. A command that loses one acts on another. */
const clusterOptions = [
  ...['--bootstrap-server', '--bootstrap-controller', '--cluster', '--profile', '--home'],
  ...['--from-cluster', '--from-bootstrap-server', '--to-cluster', '--to-bootstrap-server'],
  ...['--registry', '--from-registry', '--to-registry'],
]
/** The options that prevent a change. */
const previewOptions = ['--dry-run', '--plan', '--verify', '--read-only']

/** Whether a line must not run without the option. The `--cluster` of `acls` is a resource. */
export const isSafeguard = ({ name, value }: KnownOption): boolean =>
  previewOptions.includes(name) || (clusterOptions.includes(name) && value === 'required')

/** With `passesThrough`, the options end at the first argument. */
export function listSwallowed(
  words: readonly string[],
  findOption: (spelling: string) => KnownOption | undefined,
  { passesThrough = false }: { passesThrough?: boolean | undefined } = {},
): Swallowed[] {
  const found: Swallowed[] = []
  for (let index = 0; index < words.length - 1 && words[index] !== '--'; index++) {
    const word = words[index]!
    if (passesThrough && !looksLikeOption(word)) break
    const option = word.includes('=') ? undefined : findOption(word)
    if (option?.value !== 'required') continue
    const nextWord = words[++index]!
    const next = findOption(removeValue(nextWord))
    if (next !== undefined) found.push({ word, option, nextWord, next })
  }
  return found
}

/** `-b` also takes its address without a space. */
const removeValue = (word: string): string =>
  /^-b[^=]+:\d+$/.test(word) ? '-b' : word.split('=')[0]!

/** The same for a Kafka tool, whose aliases have been replaced everywhere but in values. */
export function listSwallowedByTool(
  argv: readonly string[],
  { options, commands = [] }: ToolDeclaration,
): Swallowed[] {
  const all = [...options, ...commands.flatMap((command) => command.options)]
  const hasServer = all.some(({ name }) => name === 'bootstrap-server')
  return listSwallowed(argv, (spelling) => {
    if (!looksLikeOption(spelling)) return undefined
    const typed = spelling === '-b' ? 'bootstrap-server' : splitOption(spelling).name
    // replica-verification has another name for the address.
    const isAddress = typed === 'bootstrap-server' || (typed === 'broker-list' && !hasServer)
    if (isAddress && all.some(({ name }) => name === (hasServer ? typed : 'broker-list')))
      return { name: '--bootstrap-server', value: 'required' }
    const declared = all.find(({ name, short }) => name === typed || spelling === `-${short}`)
    // Any other letter may be an alias.
    if (declared === undefined)
      return /^-[A-Za-z]$/.test(spelling) ? { name: spelling, value: 'none' } : undefined
    const { argument } = declared
    const value = argument === undefined ? 'none' : argument.optional ? 'optional' : 'required'
    return { name: `--${declared.name}`, value }
  })
}

export const describeSwallowed = ({ word, nextWord }: Pick<Swallowed, 'word' | 'nextWord'>) =>
  `${word} needs a value, but is followed by ${removeValue(nextWord)}`

export function adviseSwallowed({ word, option, nextWord }: Swallowed): string {
  const joined = `${word.startsWith('--') ? word : option.name}=${nextWord}`
  return `${emptyVariableHint} If that really is the value, write ${plainWord(joined)}.`
}

export const rejectSwallowed = (swallowed: Swallowed): ToolError =>
  new ToolError(describeSwallowed(swallowed), { hint: adviseSwallowed(swallowed) })
