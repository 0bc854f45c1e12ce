/** What a lag report lacks, in the form that every command uses. */
import type { SampledGroup } from '../../../../inspect/lag/sampler.ts'
import { type Missing, toMissing } from '../../../output/gaps.ts'

export function listMissing({ group, error, rows }: SampledGroup): Missing[] {
  if (error !== null) return [toMissing({ group }, error)]
  return rows.flatMap(({ topic, partition, error }) =>
    error === null ? [] : toMissing({ group, topic, partition }, error),
  )
}

/** The field is only present if something is missing. */
export const buildMissingField = (missing: readonly Missing[]): { missing?: readonly Missing[] } =>
  missing.length === 0 ? {} : { missing }
