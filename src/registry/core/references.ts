/** Resolves a schema's references, transitively. */
import { type ReferencedSchema, SchemaError } from '../../schemas/format.ts'
import type { SchemaReference } from '../../schemas/guid.ts'
import { type GivenReference, isComplete } from './contract.ts'
import { findByAlias } from './remembered.ts'
import { findVersion, type RegistryState } from './state.ts'
import { resolveSubject } from './subject-name.ts'

/** Well above what real schemas need, and low enough to recurse through a long chain. */
const referencedMax = 1000

export interface ResolvedReferences {
  /** Version -1 is replaced with the latest version's number. */
  readonly references: readonly SchemaReference[]
  readonly texts: readonly ReferencedSchema[]
}

/** A new schema cannot refer to a deleted one. Throws a SchemaError. */
export function resolveReferences(
  state: RegistryState,
  of: { readonly subject: string; readonly references: readonly GivenReference[] },
  { isNew }: { readonly isNew: boolean },
): ResolvedReferences {
  const texts = new Map<string, string>()
  const visited = new Set<string>()
  const resolve = (
    subject: string,
    references: readonly GivenReference[],
  ): readonly SchemaReference[] =>
    references.map((reference) => {
      if (!isComplete(reference)) {
        throw new SchemaError(`Invalid reference: ${referenceText(reference)}`)
      }
      const { name, version } = reference
      const target = resolveSubject(subject, reference.subject)
      const found =
        findVersion(state, target, version, { withDeleted: !isNew }) ??
        (isNew ? undefined : findByAlias(state, target))
      if (found === undefined) {
        throw new SchemaError(
          `No schema reference found for subject "${target}" and version ${version}`,
        )
      }
      if (!visited.has(name)) {
        visited.add(name)
        if (visited.size > referencedMax) {
          throw new SchemaError(`The schema references more than ${referencedMax} other schemas`)
        }
        resolve(found.subject, found.references)
        texts.set(name, found.schema)
      }
      return { ...reference, version: found.version }
    })
  const references = resolve(of.subject, of.references)
  return { references, texts: [...texts].map(([name, text]) => ({ name, text })) }
}

export const referenceText = ({ name, subject, version }: GivenReference): string =>
  `{name='${name}', subject='${subject}', version=${version}}`
