/** Finds out which settings are in force on a running node, or would be on a stopped one. */
import { loadProperties } from '../../base/properties.ts'
import { describeResource } from '../../client/admin/configs.ts'
import type { Cluster } from '../../client/cluster.ts'
import { orThrow } from '../../client/result.ts'
import type { BrokerProcess } from '../../cluster/brokers.ts'
import type { Graduation } from '../../cluster/graduation.ts'
import type { LocalCluster } from '../../cluster/local-cluster.ts'
import {
  authorizerConfigs,
  listListeners,
  type NodeSettings,
  nodePrincipal,
} from '../../cluster/node-access.ts'
import { controllerName, listenerNamed } from '../../cluster/node-files.ts'
import { readWritten } from '../../cluster/settings/file.ts'
import { throttleConfigs } from '../../protocol/configs/broker.ts'
import type { Properties } from '../../protocol/configs/effective.ts'
import { topicConfigs } from '../../protocol/configs/topic.ts'

export interface LocalBroker extends NodeSettings {
  readonly id: number
  /** The properties file as it is now. */
  readonly written: Properties
  /** The file and the `--override`s with which the broker started. */
  readonly started: Properties
  /** Everything but the cluster-wide dynamic configs, which new nodes get from the metadata. */
  readonly inheritable: Properties
  /** The configs that are set, but whose values neither the broker nor its file reveals. */
  readonly hidden: readonly string[]
}

/** `file` supplies the values that the broker doesn't report, such as passwords. */
async function describeBroker(cluster: Cluster, id: number, file: Properties) {
  const resource = { type: 'broker', name: String(id) } as const
  const described = await describeResource(cluster, resource, {
    includeSynonyms: true,
    wants: (_name, source) => source !== 'DEFAULT_CONFIG',
  })
  const configs = new Map<string, string>()
  const started = new Map<string, string>()
  const perBroker = new Map<string, string>()
  const hidden: string[] = []
  for (const { name, value, source, synonyms } of orThrow(described)) {
    const known = value ?? file.get(name)
    if (known === undefined) {
      hidden.push(name)
      continue
    }
    // A broker also lists a config under the source of a synonym, with its own default value.
    const own = synonyms.filter(
      (synonym) => synonym.name === name && synonym.source !== 'DEFAULT_CONFIG',
    )
    if (own.length === 0 && synonyms.length > 0) continue
    configs.set(name, known)
    if (source === 'DYNAMIC_BROKER_CONFIG') perBroker.set(name, known)
    const fixed = own.find((synonym) => synonym.source === 'STATIC_BROKER_CONFIG')
    if (fixed !== undefined || source === 'STATIC_BROKER_CONFIG') {
      started.set(name, fixed?.value ?? known)
    }
  }
  return { configs, started, perBroker, hidden }
}

function findClientListeners(configs: Properties, excluded: readonly string[]) {
  return listListeners(configs).filter(
    ({ name }) => name !== controllerName && !excluded.includes(name),
  )
}

export async function describeLocalBroker(
  { host, home }: LocalCluster,
  cluster: Cluster,
  { id, authorizer }: BrokerProcess,
): Promise<LocalBroker> {
  const written = readWritten(host, home, id)
  const { configs, started, perBroker, hidden } = await describeBroker(cluster, id, written)
  if (authorizer !== undefined)
    for (const properties of [configs, started]) {
      const superUsers = authorizer.superUsers.filter((user) => user !== nodePrincipal)
      properties.set('super.users', superUsers.join(';'))
      properties.set('allow.everyone.if.no.acl.found', String(authorizer.allowsWithoutAcl))
    }
  const dynamic = [...perBroker].filter(([name]) => !Object.hasOwn(throttleConfigs, name))
  return {
    id,
    name: `broker ${id}`,
    listeners: findClientListeners(configs, []),
    configs,
    written,
    started,
    inheritable: new Map([...written, ...started, ...dynamic]),
    hidden,
  }
}

/** What a stopped local broker would run with. */
export function readLocalBroker({ host, home }: LocalCluster, id: number): NodeSettings {
  const configs = readWritten(host, home, id)
  return { name: `broker-${id}.properties`, listeners: findClientListeners(configs, []), configs }
}

/** `hidden`: the authorizer's configs that the node has, but whose values are unknown. */
export async function describeOtherNode(
  { host: { disk } }: LocalCluster,
  cluster: Cluster,
  { id, graduation }: { id: number; graduation: Graduation },
): Promise<NodeSettings & { id: number; hidden: string[] }> {
  // A node that joined later most likely has the settings of the others.
  const node = graduation.nodes.find((other) => other.id === id) ?? graduation.nodes[0]!
  const file =
    disk.stat(node.readyFile) === null
      ? new Map(Object.entries(node.authorizerConfigs ?? {}))
      : loadProperties(disk.readFile(node.readyFile), node.readyFile)
  const { configs, hidden } = await describeBroker(cluster, id, file)
  const { opened, interBrokerListener } = graduation
  const isInternal = Object.values(opened).every((all) => listenerNamed(all, interBrokerListener))
  const listeners = findClientListeners(configs, isInternal ? [interBrokerListener] : [])
  const unknown = authorizerConfigs.filter((name) => hidden.includes(name))
  return { id, name: `node ${id}`, listeners, configs, hidden: unknown }
}

export const pickAuthorizerConfigs = (configs: Properties): Record<string, string> =>
  Object.fromEntries(
    [...configs].filter(([name]) => (authorizerConfigs as readonly string[]).includes(name)),
  )

const protectingTopicConfigs = /retention|cleanup|compaction|timestamp|unclean|^max\.message/
const topicDefaults = new Set(
  Object.values(topicConfigs)
    .filter(({ name }) => protectingTopicConfigs.test(name))
    .flatMap(({ brokerSynonyms = [] }) => brokerSynonyms.map(({ name }) => name)),
)
const protectingBrokerConfigs =
  /^(authorizer\.class\.name|offsets\.retention\.minutes)$|(^|\.)(ssl\.client\.auth|ssl\.principal\.mapping\.rules|sasl\.enabled\.mechanisms)$/

/** The `--override`s whose loss could delete records or widen access. */
export function findOverrides({ written, started }: LocalBroker): Record<string, string> {
  const withDefaults = new Map([['allow.everyone.if.no.acl.found', 'false'], ...written])
  return Object.fromEntries(
    [...started].filter(([name, value]) => {
      if (isSameValue(withDefaults.get(name), value)) return false
      const isOfAuthorizer = (authorizerConfigs as readonly string[]).includes(name)
      return isOfAuthorizer || topicDefaults.has(name) || protectingBrokerConfigs.test(name)
    }),
  )
}

/** A broker reports values in its own format. */
export const isSameValue = (one = '', other = ''): boolean =>
  one.replaceAll(/\s|;$/g, '').toLowerCase() === other.replaceAll(/\s|;$/g, '').toLowerCase()
