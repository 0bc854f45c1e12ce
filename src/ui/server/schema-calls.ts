/** Calls for the schemas of the cluster. Their code is loaded when a page needs it. */

import { UserError } from '../../base/user-error.ts'
import type { SchemaRegistry } from '../../registry/client/schema-registry.ts'
import type { CallTable } from './console.ts'

/** For a write, it throws if the registry belongs to another cluster. */
export type FindRegistry = (use: 'read' | 'write') => Promise<SchemaRegistry | null>

/** `advice` says how to give this cluster a registry. */
export function schemaCalls(findRegistry: FindRegistry, advice: string) {
  const requireRegistry = async (use: 'read' | 'write') => {
    const registry = await findRegistry(use)
    if (registry !== null) return registry
    throw new UserError(`no schema registry is configured for this cluster; ${advice}`)
  }
  const schemas = async (use: 'read' | 'write' = 'read') => {
    const { SchemaPages } = await import('./schema-pages.ts')
    return new SchemaPages(await requireRegistry(use))
  }
  return {
    registry: {
      async run() {
        const { isBorrowed, mayHideSubjects: mayHide } = await requireRegistry('read')
        return { isBorrowed, mayHide }
      },
    },
    subjects: { run: async (input) => (await schemas()).list(input) },
    summaries: { run: async (input) => (await schemas()).summarize(input) },
    schema: { run: async (input) => (await schemas()).read(input) },
    trySchema: { run: async (input) => (await schemas()).try(input) },
    deleteSubject: {
      isChange: true,
      run: async (shown) => (await schemas('write')).delete(shown),
    },
    setCompatibility: {
      isChange: true,
      run: async (input) => (await schemas('write')).setCompatibility(input),
    },
    registerSchema: {
      isChange: true,
      run: async (input) => (await schemas('write')).register(input),
    },
  } satisfies Partial<CallTable>
}
