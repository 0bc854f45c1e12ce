/**
 * Decides which of the user's options survive when a suggestion replaces their verb. They were
 * typed for a command that doesn't exist, so they are no consent to what ours would do with them.
 */
import { plainWord } from '../../../base/shell-word.ts'
import { addExecute } from './phrases.ts'
import type { GivenOption, Respelled } from './respell-flags.ts'
import type { Syntax } from './syntax.ts'

/** The user has to add these after reading the suggestion. Without `--yes`, a command asks. */
const confirmations = ['--execute', '--yes']

/** `template` is the command of the phrase. The result is incomplete if an option can't stay. */
export function carryOptions(given: Respelled, template: string, syntax: Syntax): Respelled {
  const isConfirmation = ({ name }: GivenOption) => confirmations.includes(name)
  const options = given.options
    .filter((option) => !isConfirmation(option))
    .map((option) => (isRewind(template) ? pointBack(option) : option))
  const differences = options.flatMap((option) => findConflict(option, template, syntax) ?? [])
  const hadExecute = given.options.some(({ name }) => name === '--execute')
  return {
    ...given,
    options,
    notes: [...given.notes, ...(hadExecute ? [addExecute] : [])],
    differences: [...given.differences, ...differences],
    isComplete: given.isComplete && differences.length === 0,
  }
}

const isRewind = (template: string): boolean => template.endsWith(' --to-earliest')

/** To rewind by 2 is to shift by -2. */
function pointBack(option: GivenOption): GivenOption {
  if (option.name !== '--shift-by' || !/^\d+$/.test(option.value ?? '')) return option
  const value = `-${option.value}`
  return { name: option.name, value, words: [option.name, value] }
}

/** Why the option would give the command another meaning than the verb's, or null. */
function findConflict(option: GivenOption, template: string, syntax: Syntax): string | null {
  const { name, value = '' } = option
  const typed = option.words.map(plainWord).join(' ')
  const command = `"jackdaw ${syntax.path.join(' ')}"`
  if (syntax.changing.includes(name) && !template.split(' ').includes(name))
    return `With ${name}, ${command} would do something else.`
  if (isRewind(template) && mayMoveForward(option))
    return `${typed} could move the group forward. To preview where it leads, pass it to ${command}.`
  const isOneLine = name === '--output' && ['', 'jsonl', 'objects'].includes(value)
  if (template.endsWith('| wc -l') && /^--(output|format|property)/.test(name) && !isOneLine)
    return `With ${typed}, a record may not be one line, so "wc -l" can't count them.`
  return null
}

/** Any offset or time can lie ahead of a group that lags. */
const mayMoveForward = ({ name, value = '' }: GivenOption): boolean =>
  name === '--shift-by'
    ? !value.startsWith('-')
    : name !== '--to-earliest' && /^--(to-|by-|from-file)/.test(name)
