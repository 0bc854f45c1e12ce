/** Quotas of users, client ids and addresses (KIP-546). */
import { alterClientQuotas as alterApi } from '../../protocol/apis/alter-client-quotas.ts'
import { describeClientQuotas as describeApi } from '../../protocol/apis/describe-client-quotas.ts'
import type { Cluster } from '../cluster.ts'
import { ensureNone } from '../result.ts'

export type QuotaEntityType = 'user' | 'client-id' | 'ip'

/** The users, client ids or addresses of a quota. Null is the default of its type. */
export type QuotaEntity = ReadonlyMap<QuotaEntityType, string | null>

/** Matches entities by name, or the default (null), or any entity of the type (undefined). */
export type QuotaFilter = ReadonlyMap<QuotaEntityType, string | null | undefined>

export type EntityQuotas = {
  readonly entity: QuotaEntity
  readonly quotas: ReadonlyMap<string, number>
}

const matchTypes = { name: 0, default: 1, any: 2 } as const

/** Returns only entities with exactly the types of the filter. */
export async function describeClientQuotas(
  cluster: Cluster,
  filter: QuotaFilter,
): Promise<EntityQuotas[]> {
  return cluster.atAny({ callName: 'describeClientQuotas' }, async (connection) => {
    const response = await connection.call(describeApi, {
      components: [...filter].map(([entityType, match]) => ({
        entityType,
        matchType: matchTypes[match === undefined ? 'any' : match === null ? 'default' : 'name'],
        match: match ?? null,
      })),
      strict: true,
    })
    ensureNone(response.errorCode, response.errorMessage)
    return (response.entries ?? []).map(({ entity, values }) => ({
      entity: new Map(
        entity.map(({ entityType, entityName }) => [entityType as QuotaEntityType, entityName]),
      ),
      quotas: new Map(values.map(({ key, value }) => [key, value])),
    }))
  })
}

type QuotaChange = readonly [name: string, value: number | null]

/** Sets quotas, or removes them (null). */
export async function alterClientQuotas(
  cluster: Cluster,
  { entity, changes }: { entity: QuotaEntity; changes: readonly QuotaChange[] },
  { validateOnly = false }: { validateOnly?: boolean } = {},
): Promise<void> {
  await cluster.atController({ callName: 'alterClientQuotas' }, async (connection) => {
    const response = await connection.call(alterApi, {
      entries: [
        {
          entity: [...entity].map(([entityType, entityName]) => ({ entityType, entityName })),
          ops: changes.map(([key, value]) => ({
            key,
            value: value ?? 0,
            remove: value === null,
          })),
        },
      ],
      validateOnly,
    })
    for (const each of response.entries) ensureNone(each.errorCode, each.errorMessage)
  })
}
