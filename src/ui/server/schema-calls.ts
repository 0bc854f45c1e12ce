/** Calls for the schemas of the cluster. Their code is loaded when a page needs it. */

import type { SchemaRegistry } from '../../registry/client/schema-registry.ts'
import type { CompatibilityLevel } from '../../schemas/compatibility.ts'
import type { NewSchemaInput, SchemaInput, SubjectsInput, SummariesInput } from '../api.ts'
import type { CallTable } from './console.ts'

/** For a write, it throws if the registry belongs to another cluster. */
export type FindRegistry = (use: 'read' | 'write') => Promise<SchemaRegistry | null>

export function schemaCalls(findRegistry: FindRegistry): CallTable {
  const schemas = async (use: 'read' | 'write' = 'read') => {
    const { openSchemaPages } = await import('./schema-pages.ts')
    return openSchemaPages(await findRegistry(use))
  }
  return {
    subjects: { run: async (input: SubjectsInput) => (await schemas()).list(input) },
    summaries: { run: async (input: SummariesInput) => (await schemas()).summarize(input) },
    schema: { run: async (input: SchemaInput) => (await schemas()).read(input) },
    trySchema: { run: async (input: NewSchemaInput) => (await schemas()).try(input) },
    deleteSubject: {
      isChange: true,
      run: async ({ subject }: { subject: string }) => (await schemas('write')).delete(subject),
    },
    setCompatibility: {
      isChange: true,
      run: async ({ subject, level }: { subject: string; level: CompatibilityLevel }) =>
        (await schemas('write')).setCompatibility(subject, level),
    },
    registerSchema: {
      isChange: true,
      run: async (input: NewSchemaInput) => (await schemas('write')).register(input),
    },
  }
}
