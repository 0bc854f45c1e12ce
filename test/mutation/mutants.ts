/** A mutant replaces one condition with `true` or `false`. */
import { createHash } from 'node:crypto'
import { parseAst } from 'vitest/node'

export interface Mutant {
  /** Stays the same while other parts of the file change. */
  readonly id: string
  readonly file: string
  readonly line: number
  readonly start: number
  readonly end: number
  readonly condition: string
  readonly value: boolean
}

interface Node {
  readonly type: string
  readonly start: number
  readonly end: number
  readonly operator?: string
  readonly callee?: { readonly name?: string }
}

export const formatMutant = ({ id, file, line, condition, value }: Mutant): string =>
  `${id} ${file}:${line}: ${condition} → ${value}`

const hash = (text: string): string => createHash('sha256').update(text).digest('hex')

/**
 * Conditions are the tests of `if` and `?:`, their operands, and all other comparisons. Loop
 * conditions, which mostly hang, and assertions, which only fail after a bug, are left out.
 */
export function listMutants(file: string, source: string): Mutant[] {
  const mutants: Mutant[] = []
  const add = ({ start, end }: Node, value: boolean): void => {
    const condition = source.slice(start, end).replaceAll(/\s+/g, ' ')
    const twins = mutants.filter((other) => other.condition === condition && other.value === value)
    const id = hash([file, condition, value, twins.length].join()).slice(0, 8)
    const line = source.slice(0, start).split('\n').length
    mutants.push({ id, file, line, start, end, condition, value })
  }
  const visit = (node: Node, isTest: boolean, parentOperator?: string): void => {
    if (node.callee?.name === 'assert') return
    if (isTest || /^([=!]==|[<>]=?)$/.test(node.operator ?? '')) {
      // The other value of an operand would only repeat a mutant of the whole expression.
      if (parentOperator !== '||') add(node, true)
      if (parentOperator !== '&&') add(node, false)
    }
    const isBranch = node.type === 'IfStatement' || node.type === 'ConditionalExpression'
    const hasOperands = isTest && (node.operator === '&&' || node.operator === '||')
    for (const [key, children] of Object.entries(node)) {
      if (key === 'test' && !isBranch) continue
      for (const child of [children].flat()) {
        if (typeof child?.type === 'string')
          visit(child, key === 'test' || hasOperands, node.operator)
      }
    }
  }
  visit(parseAst(source, { lang: 'ts' }), false)
  return mutants
}

export function drawMutants(mutants: readonly Mutant[], seed: string, count: number): Mutant[] {
  return mutants
    .map((mutant) => ({ mutant, rank: hash(`${seed} ${mutant.id}`) }))
    .sort((a, b) => (a.rank < b.rank ? -1 : 1))
    .slice(0, count)
    .map(({ mutant }) => mutant)
}

/** Wraps each condition in a call of `switchMutant`, so that one build serves all mutants. */
export function instrument(source: string, mutants: readonly Mutant[]): string {
  const characters = source.split('')
  const innerFirst = mutants.toSorted((a, b) => a.end - a.start - (b.end - b.start))
  for (const { id, value, start, end } of innerFirst) {
    characters[start] = `switchMutant('${id}', ${value}, ${characters[start]}`
    characters[end - 1] += ')'
  }
  return characters.join('')
}
