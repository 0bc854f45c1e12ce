/**
 * Checks that a phrase gives its arguments the roles that the command's template does. A template
 * goes by their order, but in `send hello to orders`, the preposition decides.
 */
import { prepositions } from './phrases.ts'
import type { Placeholder } from './placeholders.ts'

/** No argument of any command follows one of these. */
const otherLinks = 'and or but not except without with into at by before after until'.split(' ')

export interface Operand {
  readonly word: string
  /** The preposition or conjunction before it. */
  readonly link: string | undefined
}

/** The last word links nothing, as in `send lights on`. */
export function listOperands(words: readonly string[]): Operand[] {
  const operands: Operand[] = []
  let link: string | undefined
  for (const [index, word] of words.entries()) {
    const isLink = prepositions.includes(word) || otherLinks.includes(word)
    if (isLink && link === undefined && index < words.length - 1) link = word
    else {
      operands.push({ word, link })
      link = undefined
    }
  }
  return operands
}

const ofNumbers = ['to', 'of', 'for', 'on', 'in']

/** What may precede each kind of argument. For a name, that is once another has been given. */
const links: { readonly [Role in Placeholder]?: readonly string[] } = {
  TOPIC: ['on', 'in', 'for'],
  TEXT: ['for'],
  WORDS: ['for'],
  FILE: ['from'],
  SCHEMA: ['from'],
  ADDRESS: ['to', 'on', 'at', 'for'],
  DURATION: ['to', 'for'],
  CONFIG: ['to'],
  TOPIC_CONFIG: ['to'],
  N: ofNumbers,
  M: ofNumbers,
  PARTITION: ['of', 'for', 'on', 'in'],
}

/** What these act on is the verb's object. `delete from orders` doesn't delete the topic. */
const takesObjects = /^((?:topics|groups) (create|delete|list)) /

/** Why the template would misread one of the arguments, or null. */
export function findMisread(
  template: string,
  operands: readonly Operand[],
  roles: ReadonlyMap<string, Placeholder>,
): string | null {
  const isSubject = ({ word }: Operand) => /^(TOPIC|GROUP)$/.test(roles.get(word) ?? '')
  const fits = ({ word, link }: Operand, index: number): boolean => {
    // The value of `retention.ms to 5` has no role of its own.
    const role = roles.get(word) ?? 'CONFIG'
    if (link === undefined) return true
    if (index > 0 && template.includes(`${role}...`) && isSubject(operands[index - 1]!))
      return link === 'and'
    if (takesObjects.test(template) && isSubject(operands[index]!)) return false
    const isFirst = /^(TOPIC|GROUP|NAME)$/.test(role) && !operands.slice(0, index).some(isSubject)
    // `delete offsets of billing from orders`, but not `delete offsets orders from billing`
    if (role === 'TOPIC' && link === 'from' && /^(of|for)$/.test(operands[0]!.link ?? ''))
      return true
    if (!isFirst) return links[role]?.includes(link) ?? false
    // In `lag on orders for billing`, the first name is the topic.
    const isPlace = role === 'GROUP' && link === 'on' && operands.slice(index + 1).some(isSubject)
    return prepositions.includes(link) && !isPlace
  }
  const misread = operands.find((operand, index) => !fits(operand, index))
  if (misread === undefined) return null
  const role = roles.get(misread.word) ?? 'CONFIG'
  const [, command, verb] = takesObjects.exec(template) ?? []
  const effect =
    command === undefined || !isSubject(misread)
      ? `"jackdaw ${template.replace(/ (<<|\|) .*|=\d+/g, '')}" would take "${misread.word}" as its ${role}`
      : `"jackdaw ${command}" would ${verb} the ${role.toLowerCase()} "${misread.word}" itself`
  return `${effect}, which may not be what you mean.`
}
