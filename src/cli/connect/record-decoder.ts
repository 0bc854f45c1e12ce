import { type Formats, withFormats } from '../../record-json/format-decoder.ts'
import type { RecordDecoder } from '../../record-json/record-view.ts'
import { type DecoderOptions, SchemaDecoder } from '../../registry/client/record-schemas.ts'
import type { Machine } from '../run/machine.ts'
import type { TargetOptions } from './target.ts'

/** Decodes records with the registry that the options select. `report` receives the failures. */
export async function openDecoder(
  options: TargetOptions,
  machine: Machine,
  report: (reason: string) => void,
  formats: Formats | null = null,
  settings: Pick<DecoderOptions, 'marksBorrowed' | 'timeoutMs'> = {},
): Promise<RecordDecoder> {
  const loadFinder = () => import('./find-registry.ts')
  const decoder = new SchemaDecoder({
    async findRegistry(limits) {
      return (await loadFinder()).findRegistryOfRecords(options, machine, {
        ...limits,
        isRead: true,
      })
    },
    // A malformed address counts as a named registry, so that its error is reported.
    isRegistryNamed: () =>
      loadFinder()
        .then(({ isRegistryNamed }) => isRegistryNamed(options, machine))
        .catch(() => true),
    storesSchemas: async () =>
      (await import('./local-registry.ts')).storesSchemas(options, machine),
    findLostPort: async () => (await import('./local-registry.ts')).findLostPort(options, machine),
    ...settings,
    looksUpAllValues: options.registry !== undefined,
    clock: machine.clock,
    report,
  })
  // Reject a malformed address before the first record.
  if (options.registry !== undefined) await decoder.findRegistry()
  return formats === null ? decoder : withFormats(decoder, formats, report)
}
