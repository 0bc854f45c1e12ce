/** A metadata image as the folders and files of Kafka's shell, with the texts of its classes. */
import { javaDouble } from '../../../base/java-double.ts'
import { scramMechanisms } from '../../../base/scram-keys.ts'
import type {
  AclImage,
  BrokerImage,
  ControllerImage,
  Endpoint,
  MetadataImage,
  PartitionImage,
  QuotaEntity,
  SupportedFeature,
  TopicImage,
} from '../../../metadata/image.ts'
import type { ImageLoader } from '../../../metadata/image-loader.ts'
import type { RecordKind, RecordOf, ValueOfKind } from '../../../metadata/records.ts'
import * as acls from '../../../protocol/acls.ts'
import { resourceTypes } from '../../../protocol/configs/resource-types.ts'
import { metadataVersion } from '../../../protocol/features.ts'
import { securityProtocols } from '../../../protocol/security-protocols.ts'
import { kafkaCommit, kafkaVersion } from '../../options/common.ts'

/** A file is its text. A folder creates a child only when a command visits it. */
export type Node = string | ReadonlyMap<string, () => Node>

const folder = (children: { [name: string]: () => Node }): Node => new Map(Object.entries(children))

function folderOf<T>(
  entries: Iterable<readonly [string | number, T]>,
  nodeOf: (value: T) => Node,
): Map<string, () => Node> {
  return new Map(Array.from(entries, ([name, value]) => [String(name), () => nodeOf(value)]))
}

export function rootOf({ image, lastTimestamp }: ImageLoader): Node {
  return folder({
    image: () => imageNode(image, lastTimestamp),
    local: () => folder({ commitId: () => kafkaCommit, version: () => kafkaVersion }),
  })
}

function imageNode(image: MetadataImage, timestamp: bigint): Node {
  return folder({
    acls: () => folder({ byId: () => folderOf(image.acls, aclText) }),
    clientQuotas: () =>
      folderOf(
        Array.from(image.clientQuotas.values(), (each) => [entityName(each.entity), each.quotas]),
        (quotas) => folderOf(quotas, javaDouble),
      ),
    cluster: () =>
      folder({
        brokers: () => folderOf(image.brokers, brokerText),
        controllers: () => folderOf(image.controllers, controllerText),
      }),
    configs: () => configsNode(image),
    delegationToken: () =>
      folderOf(
        keptOf(image, 'delegationToken').map((token) => [token.tokenId, token]),
        tokenText,
      ),
    features: () => featuresNode(image),
    producerIds: () =>
      folder({
        nextProducerId: () => String(image.producerIdsOwner === null ? -1 : image.nextProducerId),
      }),
    provenance: () => {
      const time = new Date(Number(timestamp)).toISOString().replace(/\.?0*Z$/, 'Z')
      return `offset ${image.offset - 1n}, epoch ${image.epoch}, time ${time}[UTC]`
    },
    scram: () =>
      folderOf(Object.entries(scramMechanisms), ({ number }) =>
        folderOf(
          keptOf(image, 'userScramCredential')
            .filter(({ mechanism }) => mechanism === number)
            .map((credential) => [credential.name, credential]),
          credentialText,
        ),
      ),
    topics: () =>
      folder({
        byId: () => folderOf(image.topicsById, topicNode),
        byName: () => folderOf(image.topicsByName, topicNode),
      }),
  })
}

function keptOf<K extends RecordKind>({ kept }: MetadataImage, kind: K): ValueOfKind<K>[] {
  const found = [...kept.values()].filter((record) => record.kind === kind)
  return found.map((record) => (record as RecordOf<K>).value)
}

function configsNode({ configs }: MetadataImage): Node {
  const resources = Object.entries(resourceTypes).flatMap(([key, number]) => {
    const type = key.replace(/[A-Z]/g, '_$&').toUpperCase()
    return Array.from(
      configs.get(number) ?? [],
      ([name, values]) => [name === '' ? type : `${type}:${name}`, values] as const,
    )
  })
  return folderOf(resources, (values) => folderOf(values, String))
}

function featuresNode({ features }: MetadataImage): Node {
  const others = [...features].filter(([name]) => name !== 'metadata.version')
  const level = features.get('metadata.version')
  const name = level === undefined ? null : (metadataVersion(level)?.name ?? `level ${level}`)
  return folderOf(
    others.map(([name, level]) => [`finalized_${name}`, level]),
    String,
  ).set('metadataVersion', () => optional(name))
}

function topicNode({ name, id, partitions }: TopicImage): Node {
  return folderOf(partitions.entries(), partitionText)
    .set('name', () => name)
    .set('id', () => id)
}

/** Kafka's shell leaves a default out of the name, and then cannot open the folder. */
function entityName(entity: readonly QuotaEntity[]): string {
  return entity
    .map(({ entityType, entityName }) => {
      const name = entityName?.replace(/[\\()]/g, '\\$&') ?? '<default>'
      return `${entityType === 'client-id' ? 'clientId' : entityType}(${name})`
    })
    .sort()
    .join('_')
}

const list = (items: readonly unknown[]) => `[${items.join(', ')}]`
const optional = (value: string | null) =>
  value === null ? 'Optional.empty' : `Optional[${value}]`

function fields(values: { readonly [name: string]: unknown }): string {
  return Object.entries(values)
    .map(([name, value]) => `${name}=${Array.isArray(value) ? list(value) : value}`)
    .join(', ')
}

function endpointTexts(endpoints: readonly Endpoint[]): string[] {
  const texts = endpoints.map(({ name, securityProtocol, host, port }) =>
    fields({
      listenerName: `'${name}'`,
      securityProtocol: Object.keys(securityProtocols)[securityProtocol],
      host: `'${host}'`,
      port,
    }),
  )
  return texts.sort().map((text) => `Endpoint(${text})`)
}

function featuresText(features: readonly SupportedFeature[]): string {
  const texts = features.map(
    ({ name, minSupportedVersion: min, maxSupportedVersion: max }) =>
      `${name}: ${min === max ? min : `${min}-${max}`}`,
  )
  return `{${texts.sort().join(', ')}}`
}

const brokerText = (broker: BrokerImage) =>
  `BrokerRegistration(${fields({
    id: broker.id,
    epoch: broker.epoch,
    incarnationId: broker.incarnationId,
    listeners: endpointTexts(broker.endpoints),
    supportedFeatures: featuresText(broker.features),
    rack: optional(broker.rack),
    fenced: broker.fenced,
    inControlledShutdown: broker.inControlledShutdown,
    isMigratingZkBroker: false,
    directories: broker.logDirs,
    cordonedDirectories: broker.cordonedLogDirs,
  })})`

const controllerText = ({ id, incarnationId, endpoints, features }: ControllerImage) =>
  `ControllerRegistration(${fields({
    id,
    incarnationId,
    zkMigrationReady: false,
    listeners: endpointTexts(endpoints),
    supportedFeatures: featuresText(features),
  })})`

const partitionText = (partition: PartitionImage) =>
  `PartitionRegistration(${fields({
    replicas: partition.replicas,
    directories: partition.directories,
    isr: partition.isr,
    removingReplicas: partition.removingReplicas,
    addingReplicas: partition.addingReplicas,
    elr: partition.elr,
    lastKnownElr: partition.lastKnownElr,
    leader: partition.leader,
    leaderRecoveryState: partition.leaderRecoveryState === 0 ? 'RECOVERED' : 'RECOVERING',
    leaderEpoch: partition.leaderEpoch,
    partitionEpoch: partition.partitionEpoch,
  })})`

const aclText = (acl: AclImage) =>
  `StandardAcl[${fields({
    resourceType: acls.aclNameOf(acls.aclResourceTypes, acl.resourceType),
    resourceName: acl.resourceName,
    patternType: acls.aclNameOf(acls.patternTypes, acl.patternType),
    principal: acl.principal,
    host: acl.host,
    operation: acls.aclNameOf(acls.aclOperations, acl.operation),
    permissionType: acls.aclNameOf(acls.aclPermissions, acl.permissionType),
  })}]`

const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString('hex')

const credentialText = (credential: ValueOfKind<'userScramCredential'>) =>
  `ScramCredentialData(${fields({
    salt: hex(credential.salt),
    storedKey: hex(credential.storedKey),
    serverKey: hex(credential.serverKey),
    iterations: credential.iterations,
  })})`

// The parentheses do not match in Kafka's text either.
const tokenText = (token: ValueOfKind<'delegationToken'>) =>
  `DelegationTokenDatatokenId=${token.tokenId}(owner=${token.owner}` +
  `(tokenRequester=${token.requester}(renewers=${token.renewers.join(' ')}` +
  `, issueTimestamp=${token.issueTimestamp}, maxTimestamp=${token.maxTimestamp})` +
  `, expiryTimestamp=${token.expirationTimestamp}`
