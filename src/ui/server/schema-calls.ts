/** Calls for the schemas of the cluster. Their code is loaded when a page needs it. */

import type { SchemaRegistry } from '../../registry/client/schema-registry.ts'
import type { CompatibilityLevel } from '../../schemas/compatibility.ts'
import type { NewSchemaInput, SchemaInput, SubjectsInput, SummariesInput } from '../api.ts'
import type { CallTable } from './console.ts'

export function schemaCalls(findRegistry: () => Promise<SchemaRegistry | null>): CallTable {
  const schemas = async () => {
    const { openSchemaPages } = await import('./schema-pages.ts')
    return openSchemaPages(await findRegistry())
  }
  return {
    subjects: { run: async (input: SubjectsInput) => (await schemas()).list(input) },
    summaries: { run: async (input: SummariesInput) => (await schemas()).summarize(input) },
    schema: { run: async (input: SchemaInput) => (await schemas()).read(input) },
    trySchema: { run: async (input: NewSchemaInput) => (await schemas()).try(input) },
    deleteSubject: {
      isChange: true,
      run: async ({ subject }: { subject: string }) => (await schemas()).delete(subject),
    },
    setCompatibility: {
      isChange: true,
      run: async ({ subject, level }: { subject: string; level: CompatibilityLevel }) =>
        (await schemas()).setCompatibility(subject, level),
    },
    registerSchema: {
      isChange: true,
      run: async (input: NewSchemaInput) => (await schemas()).register(input),
    },
  }
}
