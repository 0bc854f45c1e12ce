/** The authorizer of this broker: it follows the committed metadata and logs refusals. */
import {
  type Access,
  Authorizer,
  type AuthorizerSettings,
  type Refusal,
} from '../../metadata/authorizer.ts'
import type { MetadataDelta } from '../../metadata/delta.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { type Acl, aclNameOf, aclOperations, patternTypes } from '../../protocol/acls.ts'
import { javaAddressText } from '../../protocol/address-bytes.ts'
import { type Principal, principalText } from '../../protocol/principal.ts'
import type { Logger } from '../logger.ts'
import type { MetadataQuorum } from '../quorum/metadata-quorum.ts'

/** The number of clients whose decisions are remembered. */
const clientsMax = 10_000

export interface ClientIdentity {
  readonly principal: Principal
  /** Such as `127.0.0.1`. */
  readonly clientHost: string
}

export class ClusterAuthorizer {
  readonly #authorizer: Authorizer
  readonly #logger: Logger
  readonly #clients = new Map<string, Access>()
  /** As the properties file has them. */
  readonly settings: AuthorizerSettings
  readonly #superUsers: Set<string>

  constructor(settings: AuthorizerSettings, logger: Logger) {
    this.settings = settings
    this.#superUsers = new Set(settings.superUsers)
    this.#authorizer = new Authorizer({ ...settings, superUsers: this.#superUsers })
    this.#logger = logger
  }

  /** Makes the nodes outside of a local cluster super users. Null: there are none any more. */
  trustNodes(principal: string | null): void {
    this.#superUsers.clear()
    for (const each of this.settings.superUsers) this.#superUsers.add(each)
    if (principal !== null) this.#superUsers.add(principal)
    this.#authorizer.version++
    this.#clients.clear()
  }

  /** From now on the committed ACLs count. */
  follow(metadata: Pick<MetadataQuorum, 'image' | 'onCommitted'>): void {
    const { image } = metadata
    this.#load(image)
    metadata.onCommitted((delta) => this.#update(image, delta))
  }

  accessOf({ principal, clientHost }: ClientIdentity): Access {
    const key = `${clientHost} ${principalText(principal)}`
    const known = this.#clients.get(key)
    if (known !== undefined) return known
    if (this.#clients.size >= clientsMax) this.#clients.clear()
    const client = { principal, host: javaAddressText(clientHost) }
    const access = this.#authorizer.accessOf(client, (refusal) => this.#log(refusal))
    this.#clients.set(key, access)
    return access
  }

  #load(image: MetadataImage): void {
    const { acls } = this.#authorizer
    acls.clear()
    for (const acl of image.acls.values()) acls.add(acl.id, acl)
    this.#authorizer.version++
  }

  #update(image: MetadataImage, delta: MetadataDelta): void {
    if (delta.snapshot) return this.#load(image)
    if (delta.acls.size === 0) return
    const { acls } = this.#authorizer
    for (const id of delta.acls) {
      const acl = image.acls.get(id)
      if (acl === undefined) acls.remove(id)
      else acls.add(id, acl)
    }
    this.#authorizer.version++
  }

  #log({ deniedBy, ...refusal }: Refusal): void {
    const reason = deniedBy === null ? 'no ACL allows it' : `denied by an ACL: ${textOf(deniedBy)}`
    this.#logger.info(refusal, `operation refused: ${reason}`)
  }
}

const textOf = ({ principal, host, operation, patternType, resourceName }: Acl): string =>
  `${principal} from ${host}, ${aclNameOf(aclOperations, operation)} on ${aclNameOf(patternTypes, patternType)} ${resourceName}`
