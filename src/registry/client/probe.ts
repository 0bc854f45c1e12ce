/** Finds out what answers at a URL, before a command relies on it. */
import { isDeclined, RegistryError } from './registry-error.ts'
import { type RegistryServer, SchemaRegistry } from './schema-registry.ts'

type Limits = { readonly timeoutMs?: number }

export type RegistryMake =
  | { readonly make: 'none' | 'other' }
  | { readonly make: 'jackdaw'; readonly clusterId: string | null }

/** A registry of any make reports its own trouble with the codes from here on. */
const firstServerErrorCode = 50000

/** Throws if the server is busy or silent, because it may then be of any make. */
export async function identifyRegistry(url: string, limits: Limits): Promise<RegistryMake> {
  const registry = new SchemaRegistry([{ url }], limits)
  try {
    if ((await registry.getClusterFingerprint()) === null) return { make: 'other' }
  } catch (error) {
    if (!(error instanceof RegistryError)) throw error
    const { status, errorCode, cause } = error
    if (status !== null && (errorCode ?? 0) < firstServerErrorCode) return { make: 'other' }
    if ((cause as NodeJS.ErrnoException | undefined)?.code === 'ECONNREFUSED')
      return { make: 'none' }
    throw error
  }
  return { make: 'jackdaw', clusterId: await registry.getKafkaClusterId() }
}

/** Whether the server answers as a registry of any make does, even if that is a refusal. */
export async function isRegistry(server: RegistryServer, limits: Limits): Promise<boolean> {
  try {
    await new SchemaRegistry([server], limits).hasSubjects()
    return true
  } catch (error) {
    if (!(error instanceof RegistryError)) throw error
    return error.errorCode !== null
  }
}

/** Whether a Jackdaw registry shows that it has no schemas. ACLs may keep it from showing that. */
export async function isEmptyRegistry(server: RegistryServer, limits: Limits): Promise<boolean> {
  const registry = new SchemaRegistry([server], limits)
  try {
    if (await registry.hasSubjects()) return false
    // Any name will do: the list is only empty if no subject at all is hidden.
    return (await registry.listHiddenTopics(['any'])).length === 0
  } catch (error) {
    if (isDeclined(error)) return false
    throw error
  }
}
