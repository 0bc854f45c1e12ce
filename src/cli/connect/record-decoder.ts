import type { RecordDecoder } from '../../record-json/record-view.ts'
import { SchemaDecoder } from '../../registry/client/record-schemas.ts'
import type { Machine } from '../run/machine.ts'
import type { RecordsOptions } from './find-registry.ts'

/** Decodes records with the registry that the options select. `report` receives the failures. */
export async function openDecoder(
  options: RecordsOptions,
  machine: Machine,
  report: (reason: string) => void,
): Promise<RecordDecoder> {
  const isRegistryNamed = options.registry !== undefined
  const decoder = new SchemaDecoder({
    async findRegistry(limits) {
      const { findRegistryOfRecords } = await import('./find-registry.ts')
      return findRegistryOfRecords(options, machine, limits)
    },
    isRegistryNamed,
    clock: machine.clock,
    report,
  })
  // Reject a malformed address before the first record.
  if (isRegistryNamed) await decoder.findRegistry()
  return decoder
}
