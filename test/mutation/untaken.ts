/** The conditions that no test makes true, or that none makes false. */
import { areas, findArea } from './areas.ts'
import type { Trace } from './judge.ts'
import type { Mutant } from './mutants.ts'

/** A trace has a mutant once its condition has had the other value. */
export function describeUntaken(
  mutants: readonly Mutant[],
  traces: readonly Pick<Trace, 'hits'>[],
): string[] {
  const taken = new Set(traces.flatMap(({ hits }) => [...hits].map((hit) => hit.split(' ')[0])))
  const untaken = mutants.filter(({ id }) => !taken.has(id))
  const counts = areas.map((area) => {
    const count = (some: readonly Mutant[]) =>
      some.filter(({ file }) => findArea(file) === area).length
    return `${count(untaken)} of ${count(mutants)} untaken in ${area.sources.join(', ')}`
  })
  return [
    ...untaken.map(
      ({ id, file, line, condition, value }) =>
        `${id} ${file}:${line}: never ${!value}: ${condition}`,
    ),
    ...counts,
  ]
}
