/**
 * Authenticates and authorizes the callers of a registry. The brokers decide: the registry connects
 * to them as the caller, and asks for that user's permissions.
 */
import { describeAcls } from '../../client/admin/acls.ts'
import type { Cluster } from '../../client/cluster.ts'
import { ensureNone } from '../../client/result.ts'
import type { Clock } from '../../host/clock.ts'
import {
  type AclOperation,
  aclOperations,
  aclResourceTypes,
  everyAcl,
} from '../../protocol/acls.ts'
import { incrementalAlterConfigs } from '../../protocol/apis/incremental-alter-configs.ts'
import { metadata } from '../../protocol/apis/metadata.ts'
import { resourceTypes } from '../../protocol/configs/resource-types.ts'
import { code, KafkaError } from '../../protocol/errors.ts'
import type { Connection } from '../../wire/connection.ts'
import { Refusal } from '../core/refusal.ts'
import { isContextWide, type Rights, topicOf } from '../core/rights.ts'
import { isOwnerToken } from './owner-token.ts'

export interface RegistryLogin {
  readonly user: string
  readonly password: string
}

export interface Credentials {
  readonly login: RegistryLogin | null
  readonly ownerToken: string | null
}

export interface CallerRights {
  /**
   * The caller's rights for these subjects and contexts. Null: it may do everything. Throws a
   * Refusal for wrong credentials. `listScopes` can take long, so it's only called with ACLs.
   */
  rightsOf(credentials: Credentials, listScopes: () => readonly string[]): Promise<Rights | null>
}

interface Wanted {
  readonly topics: readonly string[]
  readonly isConfiguring: boolean
}

interface Known {
  readonly until: number
  /** The bits of the operations that the caller may use. */
  readonly topics: ReadonlyMap<string, number>
  /** Null if the brokers weren't asked. */
  readonly mayConfigure: boolean | null
  /** The index of the route that accepted the password. It's tried first the next time. */
  readonly route: number
}

/** So long a caller keeps a right that was taken away. */
const knownForMs = 5000
/** Each has the rights for all topics with schemas. */
const callersMax = 100

export interface ClusterAccess {
  /**
   * The ways to connect as the caller, who is null without credentials. Each listener and mechanism
   * has its own passwords. Empty if the credentials can't be verified.
   */
  listRoutes(login: RegistryLogin | null): (() => Promise<Cluster>)[]
  allowsAnonymous(): boolean
  /** Only the cluster's owner can read it. Null if there is none. */
  readOwnerToken(): string | null
}

export class Callers implements CallerRights {
  readonly #clock: Clock
  readonly #access: ClusterAccess
  /** Without ACLs, every authenticated caller may do everything. */
  readonly #hasAcls: boolean
  readonly #known = new Map<string, Known>()

  static async of(admin: Cluster, access: ClusterAccess): Promise<Callers> {
    return new Callers(admin.settings.host.clock, access, await hasAcls(admin))
  }

  private constructor(clock: Clock, access: ClusterAccess, hasAcls: boolean) {
    this.#clock = clock
    this.#access = access
    this.#hasAcls = hasAcls
  }

  async rightsOf(
    { login, ownerToken }: Credentials,
    listScopes: () => readonly string[],
  ): Promise<Rights | null> {
    // An owner who also logs in acts as that user.
    const claimsOwnership = login === null && ownerToken !== null
    if (claimsOwnership && isOwnerToken(ownerToken, this.#access.readOwnerToken())) return null
    if (login === null && !this.#access.allowsAnonymous()) {
      throw new Refusal(
        401,
        'This cluster requires authentication. Send the name and password of a Kafka user.',
      )
    }
    if (!this.#hasAcls && login === null) return null
    const scopes = this.#hasAcls ? listScopes() : []
    const topics = [...new Set(scopes.filter((scope) => !isContextWide(scope)).map(topicOf))]
    const isConfiguring = scopes.some(isContextWide)
    const name = JSON.stringify(login)
    let known = this.#known.get(name)
    const isKnown =
      known !== undefined &&
      this.#clock.monotonic() < known.until &&
      !(isConfiguring && known.mayConfigure === null) &&
      topics.every((topic) => known?.topics.has(topic))
    if (known === undefined || !isKnown) {
      known = await this.#ask(login, { topics, isConfiguring }, known?.route ?? 0)
      this.#known.delete(name)
      this.#known.set(name, known)
      const [oldest] = this.#known.keys()
      if (this.#known.size > callersMax) this.#known.delete(oldest!)
    }
    if (!this.#hasAcls) return null
    const { topics: operations, mayConfigure } = known
    const may = (operation: AclOperation, topic: string) =>
      allows(operations.get(topic) ?? 0, operation)
    return {
      user: login?.user ?? 'ANONYMOUS',
      mayRead: (topic) => may('READ', topic) || may('WRITE', topic),
      mayWrite: (topic) => may('WRITE', topic),
      mayConfigure: mayConfigure ?? false,
    }
  }

  async #ask(login: RegistryLogin | null, wanted: Wanted, preferred: number): Promise<Known> {
    const routes = [...this.#access.listRoutes(login).entries()]
    if (routes.length === 0) {
      throw new Refusal(
        401,
        'The registry can only verify passwords with a SASL_PLAINTEXT listener, or with the one that "jackdaw start --secure" adds.',
      )
    }
    for (const [route, connect] of [...routes.slice(preferred), ...routes.slice(0, preferred)]) {
      const cluster = await connect()
      try {
        const rights = await cluster.atAny({ callName: 'rights' }, (at) => askBroker(at, wanted))
        return { ...rights, route, until: this.#clock.monotonic() + knownForMs }
      } catch (error) {
        if (!(error instanceof KafkaError && error.error === 'SASL_AUTHENTICATION_FAILED'))
          throw error
      } finally {
        cluster.close()
      }
    }
    throw new Refusal(401, 'The user or the password is wrong.')
  }
}

async function askBroker(
  connection: Connection,
  { topics, isConfiguring }: Wanted,
): Promise<Pick<Known, 'topics' | 'mayConfigure'>> {
  const response = await connection.call(metadata, {
    topics: topics.map((name) => ({ name })),
    allowAutoTopicCreation: false,
    includeTopicAuthorizedOperations: true,
  })
  return {
    topics: new Map(
      response.topics.map(({ name, topicAuthorizedOperations }) => [
        name ?? '',
        topicAuthorizedOperations,
      ]),
    ),
    mayConfigure: isConfiguring ? await mayAlterConfigs(connection) : null,
  }
}

/**
 * Validates an empty change of the cluster's configs. DescribeCluster would only tell this right to
 * users who also have DESCRIBE.
 */
async function mayAlterConfigs(connection: Connection): Promise<boolean> {
  const { responses } = await connection.call(incrementalAlterConfigs, {
    resources: [{ resourceType: resourceTypes.broker, resourceName: '', configs: [] }],
    validateOnly: true,
  })
  const { errorCode, errorMessage } = responses[0]!
  if (errorCode === code('CLUSTER_AUTHORIZATION_FAILED')) return false
  ensureNone(errorCode, errorMessage)
  return true
}

export async function hasAcls(cluster: Cluster): Promise<boolean> {
  try {
    await describeAcls(cluster, { ...everyAcl, resourceType: aclResourceTypes.CLUSTER })
    return true
  } catch (error) {
    if (error instanceof KafkaError && error.error === 'SECURITY_DISABLED') return false
    if (error instanceof KafkaError && error.error === 'CLUSTER_AUTHORIZATION_FAILED') return true
    throw error
  }
}

/** The lowest number stands for rights that the broker does not tell. */
const allows = (operations: number, operation: AclOperation): boolean =>
  operations > 0 && (operations & (1 << aclOperations[operation])) !== 0
