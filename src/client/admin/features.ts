/** Feature levels of a cluster (KIP-584, KIP-1022). */
import { apiVersions } from '../../protocol/apis/api-versions.ts'
import { updateFeatures as updateApi } from '../../protocol/apis/update-features.ts'
import { code, KafkaError } from '../../protocol/errors.ts'
import { softwareDefault } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'
import { done, ensureNone, errorOf, failed, type Result } from '../result.ts'
import type { TimeoutOption } from './topics.ts'

export type ClusterFeatures = {
  /** −1 without levels of the cluster. */
  readonly epoch: bigint
  readonly features: readonly {
    readonly name: string
    readonly minVersion: number
    readonly maxVersion: number
    /** 0 if the feature is off. */
    readonly level: number
  }[]
}

/** The features from the ApiVersions response of this node, or of any. */
export async function describeFeatures(
  cluster: Cluster,
  { nodeId }: { nodeId?: number | undefined } = {},
): Promise<ClusterFeatures> {
  return cluster.retrying({ callName: 'describeFeatures' }, async (attempt) => {
    // With `viaControllers` this request fails if the bootstrap addresses are those of brokers.
    if (nodeId !== undefined || cluster.settings.viaControllers) await cluster.ensureFresh()
    const connection = await (nodeId === undefined ? cluster.any() : cluster.requireBroker(nodeId))
    attempt.begin()
    const { supportedFeatures, finalizedFeatures, finalizedFeaturesEpoch } = connection.answer!
    const levels = new Map(finalizedFeatures.map((each) => [each.name, each.maxVersionLevel]))
    return {
      epoch: finalizedFeaturesEpoch,
      features: supportedFeatures.map(({ name, minVersion, maxVersion }) => ({
        name,
        minVersion,
        maxVersion,
        level: levels.get(name) ?? 0,
      })),
    }
  })
}

/** Asks again, whereas `describeFeatures` knows the levels from when its connection was opened. */
export function readFeatureLevel(cluster: Cluster, feature: string): Promise<number> {
  return cluster.atAny({ callName: 'describeFeatures' }, async (connection) => {
    const { errorCode, finalizedFeatures } = await connection.call(apiVersions, {
      clientSoftwareName: softwareDefault.name,
      clientSoftwareVersion: softwareDefault.version,
    })
    ensureNone(errorCode, null)
    return finalizedFeatures.find(({ name }) => name === feature)?.maxVersionLevel ?? 0
  })
}

/** As numbered in UpdateFeatures. */
export const upgradeTypes = { upgrade: 1, safeDowngrade: 2, unsafeDowngrade: 3 } as const
export type UpgradeType = keyof typeof upgradeTypes

/** Changes all features or none. An error of one is the result of each. */
export async function updateFeatures(
  cluster: Cluster,
  levels: ReadonlyMap<string, number>,
  {
    type,
    validateOnly = false,
    timeoutMs,
  }: TimeoutOption & { type: UpgradeType; validateOnly?: boolean },
): Promise<Map<string, Result<null>>> {
  return cluster.atController(
    { callName: 'updateFeatures', timeoutMs },
    async (connection, attempt) => {
      const hasTypes = (connection.version(updateApi) ?? 0) >= 1
      const response = await connection.call(updateApi, {
        timeoutMs: Math.ceil(attempt.leftMs),
        featureUpdates: [...levels].map(([feature, maxVersionLevel]) => ({
          feature,
          maxVersionLevel,
          ...(hasTypes
            ? { upgradeType: upgradeTypes[type] }
            : { allowDowngrade: type !== 'upgrade' }),
        })),
        ...(hasTypes ? { validateOnly } : {}),
      })
      if (response.errorCode === code('NOT_CONTROLLER')) throw new KafkaError('NOT_CONTROLLER')
      const results = new Map(response.results.map((each) => [each.feature, each]))
      return new Map(
        [...levels.keys()].map((feature) => {
          const own = results.get(feature)
          const [errorCode, message] =
            response.errorCode !== 0
              ? [response.errorCode, response.errorMessage]
              : [own?.errorCode ?? 0, own?.errorMessage ?? null]
          return [feature, errorCode === 0 ? done(null) : failed(errorOf(errorCode, message))]
        }),
      )
    },
  )
}
