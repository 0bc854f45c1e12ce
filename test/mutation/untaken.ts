/** The conditions that no test makes true, or that none makes false. */
import { areas, findArea } from './areas.ts'
import type { Trace } from './judge.ts'
import type { Mutant } from './mutants.ts'

/**
 * A trace has a mutant once its condition has had the other value. The result lists what the first
 * trace lacks, and says if a later one has it.
 */
export function describeUntaken(
  mutants: readonly Mutant[],
  traces: readonly (Pick<Trace, 'hits'> & { readonly name: string })[],
): string[] {
  const firstTakers = new Map(
    traces
      .toReversed()
      .flatMap(({ name, hits }) => [...hits].map((hit) => [hit.split(' ')[0], name] as const)),
  )
  const firstName = traces[0]!.name
  const untaken = mutants.filter(({ id }) => firstTakers.get(id) !== firstName)
  const conditions = untaken.map(({ id, file, line, condition, value }) => {
    const taker = firstTakers.get(id)
    const how = taker === undefined ? `never ${!value}` : `only ${!value} in ${taker} tests`
    return `${id} ${file}:${line}: ${how}: ${condition}`
  })
  const counts = areas.flatMap((area) => {
    const select = (some: readonly Mutant[]) => some.filter(({ file }) => findArea(file) === area)
    const [all, missed] = [select(mutants), select(untaken)]
    if (all.length === 0) return []
    const neverCount = missed.filter(({ id }) => !firstTakers.has(id)).length
    const byAll = traces.length > 1 ? `, and ${neverCount} by all` : ''
    const name = area.name ?? area.sources.join(', ')
    return `${name}: ${missed.length} of the selected ${all.length} untaken by the ${firstName} tests${byAll}`
  })
  return [...conditions, ...counts]
}
