/** Registers and checks schemas, and explains why a registry rejects one. */

import { findFaults } from './find-faults.ts'
import {
  type Registration,
  type RegistrationOptions,
  RegistryError,
  type SchemaContent,
  type SchemaRegistry,
} from './schema-registry.ts'

/** Returns the faults of a schema that the registry refuses. */
export async function registerContent(
  registry: SchemaRegistry,
  subject: string,
  content: SchemaContent,
  options: RegistrationOptions = {},
): Promise<Registration | { readonly faults: string[] }> {
  try {
    return await registry.register(subject, content, options)
  } catch (error) {
    if (!(error instanceof RegistryError && isAboutSchema(error))) throw error
    const faults = await findFaults(registry, { ...content, subject })
    if (faults.length === 0) throw error
    return { faults }
  }
}

/** Registries before 8.2 have the code 409 for an incompatible schema. */
const isAboutSchema = ({ errorCode }: RegistryError): boolean =>
  errorCode !== null && [409, 40901, 42201].includes(errorCode)

/** Why the registry would refuse the schema. Empty if it would take it. */
export async function checkContent(
  registry: SchemaRegistry,
  subject: string,
  content: SchemaContent,
): Promise<readonly string[]> {
  const { isCompatible, messages } = await registry.checkCompatibility(subject, content)
  if (isCompatible) return []
  const faults = await findFaults(registry, { ...content, subject })
  return faults.length === 0 ? messages : faults
}
