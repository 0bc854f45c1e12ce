/**
 * Decides who may do what, by the rules of Kafka's StandardAuthorizer: super users may do
 * everything, then DENY comes before ALLOW, and without any entry for a resource the configured
 * default counts.
 */
import { coversHost } from '../protocol/acl-hosts.ts'
import {
  type Acl,
  type AclOperation,
  type AclResourceType,
  aclOperations,
  aclPermissions,
  aclResourceTypes,
  fitsPattern,
  patternTypes,
  supportedOperations,
  wildcard,
} from '../protocol/acls.ts'
import { type Principal, principalText } from '../protocol/principal.ts'
import { AclIndex } from './acl-index.ts'

export interface AuthorizerSettings {
  /** `super.users`, such as `User:admin`. */
  readonly superUsers: ReadonlySet<string>
  /** `allow.everyone.if.no.acl.found` */
  readonly allowsWithoutAcl: boolean
}

/** A refused operation, for the log. */
export interface Refusal {
  readonly principal: string
  readonly host: string
  readonly operation: AclOperation
  readonly resourceType: AclResourceType
  readonly resourceName: string
  /** The entry that denies it. Null: none allows it. */
  readonly deniedBy: Acl | null
}

/** Operations as bits: operation n is bit n, as in Kafka's responses (KIP-430). */
type Operations = number
const none: Operations = 0
const every: Operations = -1

const bitOf = (operation: number): Operations => 1 << operation

/** An entry for one of these operations also allows the other one, but never denies it. */
const implied: ReadonlyMap<number, number> = new Map<number, number>([
  [aclOperations.READ, aclOperations.DESCRIBE],
  [aclOperations.WRITE, aclOperations.DESCRIBE],
  [aclOperations.DELETE, aclOperations.DESCRIBE],
  [aclOperations.ALTER, aclOperations.DESCRIBE],
  [aclOperations.ALTER_CONFIGS, aclOperations.DESCRIBE_CONFIGS],
])

function allowedBy({ operation }: Acl): Operations {
  if (operation === aclOperations.ALL) return every
  const other = implied.get(operation)
  return bitOf(operation) | (other === undefined ? none : bitOf(other))
}

const deniedBy = ({ operation }: Acl): Operations =>
  operation === aclOperations.ALL ? every : bitOf(operation)

const isDeny = ({ permissionType }: Acl): boolean => permissionType === aclPermissions.DENY

export class Authorizer {
  readonly settings: AuthorizerSettings
  readonly acls = new AclIndex()
  /** Changes with every change of the entries, so that clients drop their known decisions. */
  version = 0

  constructor(settings: AuthorizerSettings) {
    this.settings = settings
  }

  /** `onRefused` is called once for each operation and resource, until the entries change. */
  accessOf(
    client: { readonly principal: Principal; readonly host: string },
    onRefused: (refusal: Refusal) => void = () => {},
  ): Access {
    const principal = principalText(client.principal)
    return new Access(this, { principal, host: client.host, onRefused })
  }
}

/** The size at which a client's known decisions are dropped. */
const knownResourcesMax = 10_000

interface Client {
  readonly principal: string
  readonly host: string
  readonly onRefused: (refusal: Refusal) => void
}

/** What one client may do. It remembers decisions until the entries change. */
export class Access {
  readonly #authorizer: Authorizer
  readonly #client: Client
  readonly #known = new Map<AclResourceType, Map<string, Operations>>()
  readonly #mayWithAny = new Map<string, boolean>()
  readonly #reported = new Set<string>()
  #size = 0
  #version = 0

  constructor(authorizer: Authorizer, client: Client) {
    this.#authorizer = authorizer
    this.#client = client
  }

  /** Such as `User:alice`. */
  get principal(): string {
    return this.#client.principal
  }

  get isSuperUser(): boolean {
    return this.#authorizer.settings.superUsers.has(this.#client.principal)
  }

  /** `quiet`: the client did not ask for this resource by name, so a refusal is not logged. */
  allows(
    operation: AclOperation,
    resourceType: AclResourceType,
    resourceName: string,
    { quiet = false } = {},
  ): boolean {
    const isAllowed =
      (this.#operations(resourceType, resourceName) & bitOf(aclOperations[operation])) !== 0
    if (!isAllowed && !quiet) this.#report(operation, resourceType, resourceName)
    return isAllowed
  }

  /** The operations that the client may perform, of those that the resource type has. */
  authorizedOperations(resourceType: AclResourceType, resourceName: string): Operations {
    const allowed = this.#operations(resourceType, resourceName)
    return supportedOperations[resourceType].reduce(
      (found, operation) => found | (allowed & bitOf(aclOperations[operation])),
      none,
    )
  }

  /** Whether there is any resource of this type with which the client may do this. */
  allowsWithAny(operation: AclOperation, resourceType: AclResourceType): boolean {
    // Kafka asks about an invented name first. It finds super users, wildcards and the default.
    if (this.allows(operation, resourceType, inventedName, { quiet: true })) return true
    const key = `${operation} ${resourceType}`
    const known = this.#mayWithAny.get(key)
    if (known !== undefined) return known
    const isAllowed = this.#isAnyAllowed(aclOperations[operation], aclResourceTypes[resourceType])
    this.#mayWithAny.set(key, isAllowed)
    return isAllowed
  }

  #operations(resourceType: AclResourceType, resourceName: string): Operations {
    const { version } = this.#authorizer
    if (version !== this.#version || this.#size >= knownResourcesMax) this.#forget(version)
    let names = this.#known.get(resourceType)
    const known = names?.get(resourceName)
    if (known !== undefined) return known
    const decided = this.#decide(aclResourceTypes[resourceType], resourceName)
    if (names === undefined) {
      names = new Map()
      this.#known.set(resourceType, names)
    }
    names.set(resourceName, decided)
    this.#size++
    return decided
  }

  #forget(version: number): void {
    this.#version = version
    this.#size = 0
    this.#known.clear()
    this.#mayWithAny.clear()
    this.#reported.clear()
  }

  #decide(resourceType: number, resourceName: string): Operations {
    if (this.isSuperUser) return every
    const { acls, settings } = this.#authorizer
    const { principal } = this.#client
    let allowed = none
    let denied = none
    for (const acl of acls.matching(principal, resourceType, resourceName)) {
      if (!this.#isFromHost(acl)) continue
      if (isDeny(acl)) denied |= deniedBy(acl)
      else allowed |= allowedBy(acl)
    }
    if (settings.allowsWithoutAcl && !acls.coversResource(resourceType, resourceName)) return every
    return allowed & ~denied
  }

  #isFromHost(acl: Acl): boolean {
    return coversHost(acl, this.#client.host)
  }

  /**
   * Follows Kafka's `authorizeByResourceType`: an entry counts only for its own operation, and an
   * ALLOW counts unless a DENY covers its whole pattern.
   */
  #isAnyAllowed(operation: number, resourceType: number): boolean {
    const { acls } = this.#authorizer
    const allowing: Acl[] = []
    const denying: Acl[] = []
    for (const acl of acls.ofPrincipal(this.#client.principal, resourceType)) {
      if (acl.operation !== operation && acl.operation !== aclOperations.ALL) continue
      if (this.#isFromHost(acl)) (isDeny(acl) ? denying : allowing).push(acl)
    }
    const literal = new Set(denying.filter(isLiteral).map(({ resourceName }) => resourceName))
    if (literal.has(wildcard)) return false
    const prefixes = denying.filter((acl) => !isLiteral(acl))
    return allowing.some((acl) => {
      const { resourceName } = acl
      if (isLiteral(acl) && resourceName === wildcard) return true
      if (isLiteral(acl) && literal.has(resourceName)) return false
      return !prefixes.some((prefix) => fitsPattern(prefix, resourceName))
    })
  }

  #report(operation: AclOperation, type: AclResourceType, resourceName: string): void {
    const key = `${operation} ${type} ${resourceName}`
    if (this.#reported.has(key) || this.#reported.size >= knownResourcesMax) return
    this.#reported.add(key)
    const { principal, host, onRefused } = this.#client
    const bit = bitOf(aclOperations[operation])
    const matching = this.#authorizer.acls.matching(principal, aclResourceTypes[type], resourceName)
    const denying = [...matching].find(
      (acl) => isDeny(acl) && (deniedBy(acl) & bit) !== 0 && this.#isFromHost(acl),
    )
    const resource = { resourceType: type, resourceName }
    onRefused({ principal, host, operation, ...resource, deniedBy: denying ?? null })
  }
}

const inventedName = 'hardcode'

const isLiteral = ({ patternType }: Acl): boolean => patternType === patternTypes.LITERAL
