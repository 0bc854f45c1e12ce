import { supportedFeatures } from '../../metadata/features.ts'
import { apiVersions } from '../../protocol/apis/api-versions.ts'
import { produce } from '../../protocol/apis/produce.ts'
import { code } from '../../protocol/errors.ts'
import type { SentResponseOf } from '../../protocol/schema.ts'
import { BacklogPace, isLibrdkafka, paces } from '../fetching/backlog-pace.ts'
import { type Handler, handler } from './handler.ts'

type ApiVersionsResponse = SentResponseOf<typeof apiVersions>

const namePattern = /^[a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?$/

export default handler(apiVersions, (broker, request, call) => {
  const { clientSoftwareName, clientSoftwareVersion, clusterId, nodeId } = request
  if (broker.pacesBacklogs && isLibrdkafka(clientSoftwareName))
    paces.set(call.disconnected, new BacklogPace())
  const named = namePattern.test(clientSoftwareName) && namePattern.test(clientSoftwareVersion)
  if ((call.apiVersion >= 3 && !named) || (clusterId === null) !== (nodeId === -1)) {
    return { errorCode: code('INVALID_REQUEST'), apiKeys: [] }
  }
  // After a reset, another cluster answers at the same address (KIP-1242). Controllers don't check.
  const isMisrouted = clusterId !== null && (clusterId !== broker.clusterId || nodeId !== broker.id)
  if (isMisrouted && call.served.has(produce.key)) {
    return { errorCode: code('REBOOTSTRAP_REQUIRED'), apiKeys: [] }
  }
  const { features, offset } = broker.image
  const kraftVersion = broker.founding ? 0 : broker.quorum.kraftVersion
  const finalized = [...features, ['kraft.version', kraftVersion] as const]
  return {
    errorCode: 0,
    apiKeys: ranges(call.served.values()),
    supportedFeatures: supportedFeatures
      // Clients before version 4 cannot decode a feature with a minimum level of 0 (KIP-584).
      .filter(({ minSupportedVersion }) => call.apiVersion >= 4 || minSupportedVersion > 0)
      .map(({ name, minSupportedVersion, maxSupportedVersion }) => ({
        name,
        minVersion: minSupportedVersion,
        maxVersion: maxSupportedVersion,
      })),
    finalizedFeaturesEpoch: offset - 1n,
    finalizedFeatures: finalized
      .filter(([, level]) => level > 0)
      .map(([name, level]) => ({ name, maxVersionLevel: level, minVersionLevel: level })),
  }
})

/** The response to a client whose version is too new. It has the supported versions (KIP-511). */
export function unsupportedApiVersions(handlers: Iterable<Handler>): ApiVersionsResponse {
  return {
    errorCode: code('UNSUPPORTED_VERSION'),
    apiKeys: ranges(handlers).filter(({ apiKey }) => apiKey === apiVersions.key),
  }
}

function ranges(handlers: Iterable<Handler>): ApiVersionsResponse['apiKeys'] {
  return [...handlers].map(({ api }) => ({
    apiKey: api.key,
    // With a higher minimum version, an old librdkafka does not find a message format
    // (KAFKA-18659).
    minVersion: api.key === produce.key ? 0 : api.versions[0],
    maxVersion: api.stable,
  }))
}
