/** All schema versions of a registry, to look up IDs without a request for each. */

import { groupBy } from '../../base/group-by.ts'
import { toComparableText } from '../../registry/client/comparable-text.ts'
import type { SchemaContent, SchemaVersion } from '../../registry/client/schema-registry.ts'
import { contextOf, defaultContext, parseSubject } from '../../registry/core/subject-name.ts'

export class SchemaCatalog {
  readonly versions: readonly SchemaVersion[]
  readonly #byId: Map<number, SchemaVersion[]>
  readonly #bySubject: Map<string, SchemaVersion[]>

  /** Deleted versions belong in the list, because their IDs still resolve. */
  constructor(versions: readonly SchemaVersion[]) {
    this.versions = versions
    this.#byId = groupBy(versions, ({ id }) => id)
    this.#bySubject = groupBy(versions, ({ subject }) => subject)
  }

  hasId(id: number): boolean {
    return this.#byId.has(id)
  }

  listVersions(subject: string): readonly SchemaVersion[] {
    return this.#bySubject.get(subject) ?? []
  }

  /**
   * What an ID in a topic's key or value can refer to, as one version for each context. IDs are
   * only unique within a context. Like a registry, this prefers the subject's own versions, and
   * among those the default context.
   */
  resolve(id: number, subject: string): SchemaVersion[] {
    const all = this.#byId.get(id) ?? []
    const own = all.filter((version) => parseSubject(version.subject).name === subject)
    const byContext = groupBy(own.length > 0 ? own : all, (version) => contextOf(version.subject))
    const usual = own.length > 0 ? byContext.get(defaultContext) : undefined
    return usual === undefined ? [...byContext.values()].map(([first]) => first!) : [usual[0]!]
  }

  /** The schema that has the version's ID in the version's context. */
  findHolder({ id, subject }: SchemaVersion): SchemaVersion | undefined {
    return this.#byId.get(id)?.find((other) => contextOf(other.subject) === contextOf(subject))
  }

  /** Whether the version's ID means the same schema here. */
  agreesWith(version: SchemaVersion): boolean {
    const holder = this.findHolder(version)
    return holder !== undefined && isSameSchema(holder, version)
  }
}

export const isSameSchema = (a: SchemaContent, b: SchemaContent): boolean =>
  a.schemaType === b.schemaType &&
  listReferences(a) === listReferences(b) &&
  (a.schema === b.schema || toComparableText(a) === toComparableText(b))

const listReferences = ({ references }: SchemaContent): string =>
  JSON.stringify(references.map(({ name, subject, version }) => [name, subject, version]))

type Catalogs = { readonly source: SchemaCatalog; readonly target: SchemaCatalog }

/** Whether the target's subject has only versions of the source's, as after an earlier copy. */
export const sharesHistory = (
  subject: string,
  { source, target }: Catalogs,
  subjectInTarget: string,
): boolean =>
  target
    .listVersions(subjectInTarget)
    .every((copy) =>
      source
        .listVersions(subject)
        .some(
          (original) =>
            original.version === copy.version &&
            original.id === copy.id &&
            isSameSchema(original, copy),
        ),
    )

/**
 * Predicts whether a version gets another ID in the target. Only a subject that has no versions of
 * its own there, and whose IDs are all free, can be imported with its IDs.
 */
export function willMove(
  version: SchemaVersion,
  { source, target }: Catalogs,
  subjectInTarget: string,
): boolean {
  if (target.agreesWith(version)) return false
  return (
    !sharesHistory(version.subject, { source, target }, subjectInTarget) ||
    source
      .listVersions(version.subject)
      .some((sibling) => target.findHolder(sibling) !== undefined && !target.agreesWith(sibling))
  )
}
