/** `jackdaw schemas delete` */

import { refused } from '../../../compat/tool-error.ts'
import { RegistryError, type SchemaRegistry } from '../../../registry/client/schema-registry.ts'
import { ranges, versionNumber, withSubjectHint } from '../../../registry/client/versions.ts'
import { findRegistry, type RegistryOptions } from '../../connect/find-registry.ts'
import { announceLine } from '../../output/messages.ts'
import type { Machine } from '../../run/machine.ts'

export async function deleteSchemas(
  machine: Machine,
  { subject, version }: { readonly subject: string; readonly version?: string },
  { permanent = false, ...options }: RegistryOptions & { readonly permanent?: boolean },
): Promise<void> {
  const registry = await findRegistry(options, machine)
  const run = permanent ? deleteForGood : deleteUsually
  const deleted = await withSubjectHint(registry, subject, () =>
    run(registry, subject, version),
  ).catch((error) => {
    if (!wasDeleted(error)) throw error
    throw refused('it is already soft-deleted; use --permanent to delete it permanently', error)
  })
  const text = `deleted version${deleted.length === 1 ? '' : 's'} ${ranges(deleted)} of ${subject}`
  announceLine({ machine }, text)
}

async function deleteUsually(
  registry: SchemaRegistry,
  subject: string,
  version: string | undefined,
): Promise<readonly number[]> {
  if (version === undefined) return registry.deleteSubject(subject)
  return [await registry.deleteVersion(subject, versionNumber(version))]
}

async function deleteForGood(
  registry: SchemaRegistry,
  subject: string,
  version: string | undefined,
): Promise<readonly number[]> {
  let number = version === undefined ? undefined : versionNumber(version)
  try {
    const [deleted] = await deleteUsually(registry, subject, version)
    if (number === 'latest') number = deleted
  } catch (error) {
    if (!wasDeleted(error)) throw error
  }
  const isPermanent = true
  if (number === undefined) return registry.deleteSubject(subject, { isPermanent })
  return [await registry.deleteVersion(subject, number, { isPermanent })]
}

/** The codes for a subject and for a version. */
const wasDeleted = (error: unknown): boolean =>
  error instanceof RegistryError && [40404, 40406].includes(error.errorCode ?? 0)
