/** What `import … from 'jackdaw'` gives. */
import { startKafka as start } from '../library/kafka.ts'
import type { StartKafka } from '../library/types.ts'

export const startKafka: StartKafka = (options) => start(options, decoderAt)

/** Loaded only for tests whose records have schemas. */
async function decoderAt(registry: string) {
  const [{ decoderOf }, { systemMachine }, { silent }] = await Promise.all([
    import('./connect/record-schemas.ts'),
    import('./run/run-tool.ts'),
    import('./run/machine.ts'),
  ])
  return decoderOf({ registry }, silent(systemMachine('jackdaw')), () => {})
}
