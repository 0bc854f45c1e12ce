/** How many mutants the quick tests catch, and how many more the thorough ones do. */
import { formatMutant, type Mutant } from './mutants.ts'

export interface Round {
  /** The kind of tests, such as `quick`. */
  readonly name: string
  /** The mutants that have survived this round and the earlier ones. */
  readonly survivors: readonly Mutant[]
}

export function describeScore(mutants: readonly Mutant[], rounds: readonly Round[]): string[] {
  const missed = rounds[0]!.survivors.map((mutant) => {
    const round = rounds.find(({ survivors }) => !survivors.includes(mutant))
    return `${round ? `ONLY ${round.name.toUpperCase()}` : 'SURVIVED'} ${formatMutant(mutant)}`
  })
  const scores = rounds.map(({ survivors }, index) => {
    const names = rounds.slice(0, index + 1).map(({ name }) => name)
    const count = mutants.length - survivors.length
    return `${count} of ${mutants.length} caught by the ${names.join(' and ')} tests`
  })
  return [...missed.sort(), ...scores]
}
