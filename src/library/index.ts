/** What `import … from 'jackdaw'` gives. */
import { startKafka as start } from './kafka.ts'
import type { StartKafka } from './types.ts'

export const startKafka: StartKafka = (options) => start(options, decoderAt)

/** Loaded only for tests whose records have schemas. */
async function decoderAt(registry: string) {
  const [{ decoderOf }, { systemMachine }, { silent }] = await Promise.all([
    import('../registry/client/record-schemas.ts'),
    import('../cli/run/run-tool.ts'),
    import('../cli/run/machine.ts'),
  ])
  return decoderOf({ registry }, silent(systemMachine('jackdaw')), () => {})
}
