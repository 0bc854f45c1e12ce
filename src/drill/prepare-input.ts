/** Turns the user's records into the input of every run. It needs the cluster's registry. */
import { createEncoder, encodeInput } from './input.ts'
import type { Plan, RunSettings } from './plan.ts'

export async function prepareInput(
  { input, topicFile, vary }: Plan,
  registryUrl: string | null,
): Promise<Pick<RunSettings, 'input' | 'inputNotes'>> {
  const encode = await createEncoder(topicFile, registryUrl)
  if (vary === null) return { input: encodeInput(input, encode), inputNotes: [] }
  const { expandExamples } = await import('./examples/expand.ts')
  const { closeEnums } = await import('./examples/enums.ts')
  const check = registryUrl === null ? encode : await closeEnums(input, encode, registryUrl)
  const expanded = expandExamples(input, vary, check)
  return { input: encodeInput(expanded.input, encode), inputNotes: expanded.notes }
}
