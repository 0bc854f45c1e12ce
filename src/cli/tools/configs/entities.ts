/** Reads the entities from the command line of `configs`. */

import { illegalArgument } from '../../../compat/exceptions.ts'
import { isJavaInteger } from '../../../compat/java/numbers.ts'
import { refused } from '../../../compat/tool-error.ts'
import { resolves } from '../../../host/names.ts'
import type { Options } from '../../options/options.ts'
import { type ConfigsOption, entityTypes } from './declaration.ts'

export type EntityType = (typeof entityTypes)[number]

/** The options that name an entity, and the entity type that each stands for. */
const named = {
  topic: 'topics',
  client: 'clients',
  user: 'users',
  broker: 'brokers',
  'broker-logger': 'broker-loggers',
  ip: 'ips',
  'client-metrics': 'client-metrics',
  group: 'groups',
} as const satisfies Record<string, EntityType>

const defaults = {
  'client-defaults': 'clients',
  'user-defaults': 'users',
  'broker-defaults': 'brokers',
  'ip-defaults': 'ips',
} as const satisfies Record<string, EntityType>

type Flag = keyof typeof named | keyof typeof defaults
const flags = Object.entries({ ...named, ...defaults }) as [Flag, EntityType][]

export type Entities = {
  readonly types: readonly EntityType[]
  /** An empty name stands for the default of its type. There may be fewer names than types. */
  readonly names: readonly string[]
}

/**
 * Reads and checks the options in Kafka's order, so that of two errors the same one is reported.
 */
export async function parseEntities(
  options: Options<ConfigsOption>,
  { needsServer }: { needsServer: boolean },
): Promise<Entities> {
  const types = typesOf(options)
  const twice = types.filter((type, index) => types.indexOf(type) !== index)
  if (twice.length > 0) throw refused(`Duplicate entity type(s) specified: ${twice.join(',')}`)
  if (needsServer) {
    throw refused('Either --bootstrap-server or --bootstrap-controller must be specified.')
  }
  const unknown = types.find((type) => !(entityTypes as readonly string[]).includes(type))
  if (unknown !== undefined) {
    throw refused(
      `Invalid entity type ${unknown}, the entity type must be one of ${entityTypes.join(', ')} with a --bootstrap-server or --bootstrap-controller argument`,
    )
  }
  if (types.length === 0) throw refused('At least one entity type must be specified')
  if (types.length > 1 && types.some((type) => !['users', 'clients'].includes(type))) {
    throw refused("Only 'users' and 'clients' entity types may be specified together")
  }
  const isOldWay = (['entity-name', 'entity-type', 'entity-default'] as const).some((name) =>
    options.has(name),
  )
  if (isOldWay && flags.some(([flag]) => options.has(flag))) {
    throw refused(
      '--entity-{type,name,default} should not be used in conjunction with specific entity flags',
    )
  }
  const names = namesOf(options)
  if (options.has('bootstrap-server') && options.has('bootstrap-controller')) {
    throw refused('Only one of --bootstrap-server or --bootstrap-controller can be specified')
  }
  const entities = { types: types as EntityType[], names }
  await ensureNames(entities)
  if (options.has('describe')) ensureDescribable(options, entities)
  if (options.has('alter')) ensureAlterable(options, entities)
  return entities
}

function typesOf(options: Options<ConfigsOption>): string[] {
  const given = flags.filter(([flag]) => options.has(flag)).map(([, type]) => type)
  return [...options.all('entity-type'), ...given]
}

function namesOf(options: Options<ConfigsOption>): string[] {
  return [
    ...options
      .inOrder('entity-name', 'entity-default')
      .map(({ name, value }) => (name === 'entity-name' ? (value ?? '') : '')),
    ...(Object.keys(named) as Flag[])
      .filter((flag) => options.has(flag))
      .map((flag) => options.text(flag) ?? ''),
    ...(Object.keys(defaults) as Flag[]).filter((flag) => options.has(flag)).map(() => ''),
  ]
}

async function ensureNames({ types, names }: Entities): Promise<void> {
  const given = names.filter((name) => name !== '')
  if (types.includes('brokers') || types.includes('broker-loggers')) {
    const wrong = given.find((name) => !isJavaInteger(name))
    if (wrong === undefined) return
    throw refused(
      `The entity name for ${types[0]} must be a valid integer broker id, but it is: ${wrong}`,
    )
  }
  if (!types.includes('ips')) return
  for (const name of given) {
    if (await resolves(name)) continue
    throw refused(
      `The entity name for ${types[0]} must be a valid IP or resolvable host, but it is: ${name}`,
    )
  }
}

const withDefaults: readonly EntityType[] = ['users', 'clients', 'brokers', 'ips']

function ensureDescribable(options: Options<ConfigsOption>, { types, names }: Entities): void {
  const hasDefaults = types.some((type) => withDefaults.includes(type))
  if (!hasDefaults && options.has('entity-default')) {
    throw refused(`--entity-default must not be specified with --describe of ${types.join(',')}`)
  }
  if (types.includes('broker-loggers') && names.every((name) => name === '')) {
    throw refused(`An entity name must be specified with --describe of ${types.join(',')}`)
  }
}

function ensureAlterable(options: Options<ConfigsOption>, { types, names }: Entities): void {
  const hasName = names.some((name) => name !== '')
  if (types.some((type) => withDefaults.includes(type))) {
    if (names.length === 0) {
      throw refused(
        'An entity-name or default entity must be specified with --alter of users, clients, brokers or ips',
      )
    }
  } else if (!hasName) {
    throw refused(`An entity name must be specified with --alter of ${types.join(',')}`)
  }
  if (options.has('add-config') && options.has('add-config-file')) {
    throw refused('Only one of --add-config or --add-config-file must be specified')
  }
  const given = ['add-config', 'add-config-file', 'delete-config'] as const
  if (!given.some((name) => options.has(name))) {
    throw refused(
      'At least one of --add-config, --add-config-file, or --delete-config must be specified with --alter',
    )
  }
}

/** Kafka's messages write a type without its last letter: `topic` for `topics`. */
export const one = (type: EntityType): string => type.slice(0, -1)

/** The name of an entity type that has only quotas, as the quota requests spell it. */
export function quotaTypeOf(type: EntityType): 'user' | 'client-id' | 'ip' {
  if (type === 'users') return 'user'
  if (type === 'clients') return 'client-id'
  if (type === 'ips') return 'ip'
  throw illegalArgument(`Unexpected entity type ${type}`)
}
