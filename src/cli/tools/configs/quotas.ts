/** Quotas of users, clients and addresses, and the SCRAM credentials of users. */
import { parseJavaDouble } from '../../../base/java-double.ts'
import { type ScramMechanism, scramMechanisms } from '../../../base/scram-keys.ts'
import {
  alterClientQuotas,
  describeClientQuotas,
  type EntityQuotas,
  type QuotaEntityType,
} from '../../../client/admin/quotas.ts'
import {
  alterUserScramCredentials,
  describeUserScramCredentials,
  type UserCredentials,
} from '../../../client/admin/scram.ts'
import type { Cluster } from '../../../client/cluster.ts'
import { illegalArgument, wrapErrors } from '../../../compat/exceptions.ts'
import { javaHashMapOrder } from '../../../protocol/java-hash-map.ts'
import { javaHashCode } from '../../../protocol/names.ts'
import type { Changes } from './changes.ts'
import { type Entities, quotaTypeOf } from './entities.ts'

export async function readQuotas(cluster: Cluster, entities: Entities): Promise<EntityQuotas[]> {
  const { types, names } = entities
  if (names.length > types.length) {
    throw illegalArgument('More entity names specified than entity types')
  }
  // Without a name the filter matches all entities of the type. The protocol tells this from the
  // default entity.
  const filter = types.map((type, index): [QuotaEntityType, string | null | undefined] => [
    quotaTypeOf(type),
    names[index] === '' ? null : names[index],
  ])
  return inKafkasOrder(await wrapErrors(describeClientQuotas(cluster, new Map(filter))))
}

/**
 * Kafka's tool prints them in the order of a hash map. Its keys are maps themselves, in which a
 * default entity has the name null.
 */
function inKafkasOrder(found: readonly EntityQuotas[]): EntityQuotas[] {
  const hash = ({ entity }: EntityQuotas) => {
    const entries = [...entity].map(
      ([type, name]) => javaHashCode(type) ^ (name === null ? 0 : javaHashCode(name)),
    )
    return (31 + entries.reduce((sum, each) => sum + each, 0)) | 0
  }
  return javaHashMapOrder(found, { hash, capacity: found.length })
}

/** SCRAM credentials belong to named users. Clients and the default user have none. */
export async function readCredentials(
  cluster: Cluster,
  { types, names }: Entities,
): Promise<UserCredentials[]> {
  if (types.includes('clients') || names.includes('')) return []
  return wrapErrors(describeUserScramCredentials(cluster, names))
}

const quotaNames: readonly string[] = [
  'producer_byte_rate',
  'consumer_byte_rate',
  'request_percentage',
  'controller_mutation_rate',
]
const ipQuotaNames: readonly string[] = ['connection_creation_rate']

export async function alterQuotas(
  cluster: Cluster,
  { entities, changes }: { entities: Entities; changes: Changes },
): Promise<void> {
  const { types, names } = entities
  if (types[0] === 'ips') ensureIpQuotas(changes)
  else if (kindOf(entities, changes) === 'credentials') {
    return alterCredentials(cluster, { user: names[0]!, changes })
  }
  const known = new Map((await readQuotas(cluster, entities)).flatMap(({ quotas }) => [...quotas]))
  const unknown = changes.removed.filter((name) => !known.has(name))
  if (unknown.length > 0) throw illegalArgument(`Invalid config(s): ${unknown.join(',')}`)
  const entity = types.map((type, index) => [quotaTypeOf(type), names[index] || null] as const)
  const operations = [
    ...[...changes.set].map(([name, value]) => [name, quotaValue(name, value)] as const),
    ...changes.removed.map((name) => [name, null] as const),
  ]
  await wrapErrors(alterClientQuotas(cluster, { entity: new Map(entity), changes: operations }))
}

function ensureIpQuotas({ set, removed }: Changes): void {
  const unknown = [...set.keys(), ...removed].filter((name) => !ipQuotaNames.includes(name))
  if (unknown.length === 0) return
  throw illegalArgument(
    `Only connection quota configs can be added for 'ips' using --bootstrap-server. Unexpected config names: ${unknown.join(',')}`,
  )
}

/**
 * Whether quotas or credentials of users and clients are changed. One command cannot change both,
 * and clients have only quotas.
 */
function kindOf({ types, names }: Entities, { set, removed }: Changes): 'quotas' | 'credentials' {
  const [added, quotasAdded] = [[...set.keys()], [...set.keys()].filter(isQuota)]
  const hasClients = types[0] === 'clients' || types.length === 2
  const isAllowed = (name: string) => isQuota(name) || (!hasClients && isScram(name))
  const kinds = hasClients ? 'quota configs' : 'quota and SCRAM credential configs'
  const ofWhom = hasClients ? 'clients' : 'users'
  // Kafka's messages print Scala collections, with the names of their classes.
  const refuseOthers = (all: readonly string[], verb: string, collection: string) => {
    const others = all.filter((name) => !isAllowed(name))
    if (others.length === 0) return
    const names = others.join(', ')
    throw illegalArgument(
      `Only ${kinds} can be ${verb} for '${ofWhom}' using --bootstrap-server. Unexpected config names: ${collection}(${names})`,
      `${ofWhom} have only ${kinds}, not ${names}`,
    )
  }
  refuseOthers(added, 'added', 'Set')
  refuseOthers(removed, 'deleted', 'ArrayBuffer')
  if (!added.some(isScram) && !removed.some(isScram)) return 'quotas'
  if (names.includes('')) {
    throw illegalArgument(
      'The use of --entity-default or --user-defaults is not allowed with User SCRAM Credentials using --bootstrap-server.',
    )
  }
  if (quotasAdded.length > 0 || removed.some(isQuota)) {
    throw illegalArgument(
      "Cannot alter both quota and SCRAM credential configs simultaneously for 'users' using --bootstrap-server.",
    )
  }
  return 'credentials'
}

const isQuota = (name: string): boolean => quotaNames.includes(name)
const isScram = (name: string): name is ScramMechanism => Object.hasOwn(scramMechanisms, name)

function quotaValue(name: string, text: string): number {
  const value = parseJavaDouble(text)
  if (value !== undefined) return value
  throw illegalArgument(`Cannot parse quota configuration value for ${name}: ${text}`)
}

async function alterCredentials(
  cluster: Cluster,
  { user, changes }: { user: string; changes: Changes },
): Promise<void> {
  const upsertions = [...changes.set].map(([name, text]) => {
    const mechanism = name as ScramMechanism
    return { mechanism, ...parseCredential(mechanism, text) }
  })
  const deletions = changes.removed.filter(isScram)
  await wrapErrors(alterUserScramCredentials(cluster, { user, deletions, upsertions }))
}

const iterationsDefault = 4096

/** Parses `iterations=8192,password=secret`. The first part is optional. */
export function parseCredential(
  mechanism: ScramMechanism,
  text: string,
): { iterations: number; password: string } {
  const match = /^(?:iterations=(-?[0-9]*),)?password=(.*)$/.exec(text)
  if (match === null) {
    const name = mechanism.replaceAll('-', '_')
    throw illegalArgument(`Invalid credential property ${name}=${text}`)
  }
  const [, given, password = ''] = match
  const iterations = given === undefined || given === '-1' ? iterationsDefault : Number(given)
  const { iterationsMin } = scramMechanisms[mechanism]
  if (iterations < iterationsMin) {
    throw illegalArgument(
      `Iterations ${iterations} is less than the minimum ${iterationsMin} required for ${mechanism}`,
    )
  }
  return { iterations, password }
}
