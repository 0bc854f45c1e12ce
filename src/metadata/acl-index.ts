/**
 * The access control entries of a cluster, found by principal and resource. The time for a lookup
 * depends on the entries that apply to the resource, not on their total number.
 */

import { getOrCreate } from '../base/get-or-create.ts'
import { type Acl, everyUser, patternTypes, wildcard } from '../protocol/acls.ts'

export class AclIndex {
  readonly #byId = new Map<string, Acl>()
  /** By resource type, to tell whether a resource has any entry. */
  readonly #all = new Map<number, Patterns>()
  /** By principal and resource type. */
  readonly #byPrincipal = new Map<string, Map<number, Patterns>>()

  get size(): number {
    return this.#byId.size
  }

  values(): Iterable<Acl> {
    return this.#byId.values()
  }

  entries(): Iterable<[id: string, acl: Acl]> {
    return this.#byId.entries()
  }

  clear(): void {
    this.#byId.clear()
    this.#all.clear()
    this.#byPrincipal.clear()
  }

  add(id: string, acl: Acl): void {
    this.remove(id)
    this.#byId.set(id, acl)
    patternsIn(this.#all, acl.resourceType).add(acl)
    const types = getOrCreate(this.#byPrincipal, acl.principal, () => new Map())
    patternsIn(types, acl.resourceType).add(acl)
  }

  remove(id: string): void {
    const acl = this.#byId.get(id)
    if (acl === undefined) return
    this.#byId.delete(id)
    this.#all.get(acl.resourceType)!.remove(acl)
    const types = this.#byPrincipal.get(acl.principal)!
    const patterns = types.get(acl.resourceType)!
    patterns.remove(acl)
    if (patterns.isEmpty) types.delete(acl.resourceType)
    if (types.size === 0) this.#byPrincipal.delete(acl.principal)
  }

  /** Whether there is an entry with the same content. */
  has(acl: Acl): boolean {
    const patterns = this.#byPrincipal.get(acl.principal)?.get(acl.resourceType)
    for (const each of patterns?.at(acl.patternType, acl.resourceName) ?? []) {
      const isSame =
        each.host === acl.host &&
        each.operation === acl.operation &&
        each.permissionType === acl.permissionType
      if (isSame) return true
    }
    return false
  }

  /** The entries for this principal or all users whose pattern fits the resource. */
  *matching(principal: string, resourceType: number, name: string): Iterable<Acl> {
    yield* this.#byPrincipal.get(principal)?.get(resourceType)?.matching(name) ?? []
    yield* this.#byPrincipal.get(everyUser)?.get(resourceType)?.matching(name) ?? []
  }

  /** Whether any entry, for whomever, fits the resource. */
  coversResource(resourceType: number, name: string): boolean {
    for (const _ of this.#all.get(resourceType)?.matching(name) ?? []) return true
    return false
  }

  /** The entries for this principal or all users, on resources of one type. */
  *ofPrincipal(principal: string, resourceType: number): Iterable<Acl> {
    yield* this.#byPrincipal.get(principal)?.get(resourceType)?.values() ?? []
    yield* this.#byPrincipal.get(everyUser)?.get(resourceType)?.values() ?? []
  }
}

function patternsIn(types: Map<number, Patterns>, resourceType: number): Patterns {
  const known = types.get(resourceType)
  if (known !== undefined) return known
  const patterns = new Patterns()
  types.set(resourceType, patterns)
  return patterns
}

/** Entries by the pattern of their resource. */
class Patterns {
  readonly #literal = new Map<string, Set<Acl>>()
  readonly #prefixed = new Map<string, Set<Acl>>()
  /** The number of prefixes of each length. A name is only cut at these lengths. */
  readonly #prefixLengths = new Map<number, number>()

  get isEmpty(): boolean {
    return this.#literal.size === 0 && this.#prefixed.size === 0
  }

  add(acl: Acl): void {
    const { patternType, resourceName } = acl
    const patterns = this.#of(patternType)
    const known = patterns.get(resourceName)
    if (known !== undefined) {
      known.add(acl)
      return
    }
    patterns.set(resourceName, new Set([acl]))
    if (patternType === patternTypes.PREFIXED) this.#countPrefix(resourceName, 1)
  }

  remove(acl: Acl): void {
    const { patternType, resourceName } = acl
    const patterns = this.#of(patternType)
    const known = patterns.get(resourceName)!
    known.delete(acl)
    if (known.size > 0) return
    patterns.delete(resourceName)
    if (patternType === patternTypes.PREFIXED) this.#countPrefix(resourceName, -1)
  }

  at(patternType: number, resourceName: string): Iterable<Acl> {
    return this.#of(patternType).get(resourceName) ?? []
  }

  *matching(name: string): Iterable<Acl> {
    yield* this.#literal.get(name) ?? []
    if (name !== wildcard) yield* this.#literal.get(wildcard) ?? []
    for (const length of this.#prefixLengths.keys()) {
      if (length <= name.length) yield* this.#prefixed.get(name.slice(0, length)) ?? []
    }
  }

  *values(): Iterable<Acl> {
    for (const acls of this.#literal.values()) yield* acls
    for (const acls of this.#prefixed.values()) yield* acls
  }

  #of(patternType: number): Map<string, Set<Acl>> {
    return patternType === patternTypes.PREFIXED ? this.#prefixed : this.#literal
  }

  #countPrefix({ length }: string, change: 1 | -1): void {
    const count = (this.#prefixLengths.get(length) ?? 0) + change
    if (count === 0) this.#prefixLengths.delete(length)
    else this.#prefixLengths.set(length, count)
  }
}
