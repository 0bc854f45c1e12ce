/** Turns the user's records into the input of every run. It needs the cluster's registry. */
import { UserError } from '../base/user-error.ts'
import type { Pattern } from './field-path.ts'
import { createEncoder, encodeInput } from './input.ts'
import type { Plan, RunSettings } from './plan.ts'

export type PreparedInput = Pick<RunSettings, 'input' | 'inputNotes'>

/** Each costs up to three runs of the service. */
const alternativesMax = 4

export async function prepareInput(
  { input, topicFile, vary }: Plan,
  registryUrl: string | null,
): Promise<PreparedInput> {
  const encode = await createEncoder(topicFile, registryUrl)
  if (vary === null) return { input: encodeInput(input, encode), inputNotes: [] }
  const { expandExamples } = await import('./examples/expand.ts')
  const { closeEnums } = await import('./examples/enums.ts')
  const check = registryUrl === null ? encode : await closeEnums(input, encode, registryUrl)
  const expanded = expandExamples(input, vary, check)
  return { input: encodeInput(expanded.input, encode), inputNotes: expanded.notes }
}

/** Expansions with other fields than the `tried` one. None if the user has chosen the fields. */
export async function* listAlternatives(
  plan: Plan,
  registryUrl: string | null,
  tried: PreparedInput,
): AsyncGenerator<PreparedInput> {
  if (plan.vary === null || plan.vary.length > 0) return
  const { listSingleIds } = await import('./examples/expand.ts')
  const tryToPrepare = (id: Pattern) =>
    prepareInput({ ...plan, vary: [id] }, registryUrl).catch((error) => {
      // The schema rejects other values.
      if (error instanceof UserError) return null
      throw error
    })
  for (const id of listSingleIds(plan.input).slice(0, alternativesMax)) {
    const prepared = await tryToPrepare(id)
    if (prepared !== null && `${prepared.inputNotes}` !== `${tried.inputNotes}`) yield prepared
  }
}
