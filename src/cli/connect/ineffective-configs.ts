/** Explains the configs that a Jackdaw broker accepts, but ignores. */
import { noEffectText } from '../../base/no-effect.ts'
import { describeCluster } from '../../client/admin/cluster.ts'
import { type ConfigEntry, describeResource } from '../../client/admin/configs.ts'
import type { Cluster } from '../../client/cluster.ts'
import { orThrow } from '../../client/result.ts'
import { groupConfigs } from '../../protocol/configs/group.ts'
import type { ResourceType } from '../../protocol/configs/resource-types.ts'
import { topicConfigs } from '../../protocol/configs/topic.ts'
import { reasonFor, unusedConfigs } from '../../protocol/configs/unsupported.ts'
import { type Configs, own } from '../../protocol/configs.ts'

const tables: { readonly [Kind in 'topic' | 'group']: Configs } = {
  topic: topicConfigs,
  group: groupConfigs,
}

/** A note is not worth a long wait. */
const timeoutMs = 2000
/** Every broker has this config, and only Jackdaw's documents it as having no effect. */
const probe = 'num.io.threads'

/** One sentence for each such config. There are none for another broker, or if it doesn't answer. */
export async function explainIgnored(
  cluster: Cluster,
  type: ResourceType,
  set: Iterable<readonly [name: string, value: string]>,
): Promise<string[]> {
  if (type === 'broker') {
    const names = [...set].map(([name]) => name)
    const reasons = names.length === 0 ? null : await askForReasons(cluster, names)
    if (reasons === null) return []
    return names.flatMap((name) => explain(name, reasons.get(name)) ?? explainMisplaced(name) ?? [])
  }
  if (type !== 'topic' && type !== 'group') return []
  const notes = [...set].flatMap(([name, value]) =>
    String(own(tables[type], name)?.default) === value
      ? []
      : (explain(name, reasonFor(unusedConfigs[type], name)) ?? []),
  )
  return notes.length > 0 && (await askForReasons(cluster, [])) !== null ? [...new Set(notes)] : []
}

const explain = (name: string, why: string | null | undefined): string | null =>
  why ? `${name} has no effect, because ${why}.` : null

/** A broker accepts any name, because a plug-in may have configs of its own. */
function explainMisplaced(name: string): string | null {
  for (const kind of ['topic', 'group'] as const) {
    const config = own(tables[kind], name)
    const synonym = config?.brokerSynonyms?.[0]?.name
    if (config === undefined || synonym === name) continue
    const isObeyed = synonym !== undefined && reasonFor(unusedConfigs[kind], name) === null
    const advice = isObeyed ? ` The default for all ${kind}s is ${synonym}.` : ''
    return `${name} is a ${kind} config, and has no effect on a broker.${advice}`
  }
  return null
}

/** Why a broker ignores each of these configs of its own. Null unless it's known to be Jackdaw's. */
async function askForReasons(
  cluster: Cluster,
  names: readonly string[],
): Promise<Map<string, string | undefined> | null> {
  const entries = await describeAnyBroker(cluster, [probe, ...names]).catch(() => [])
  const reasons = new Map(
    entries.map(({ name, documentation }) => [
      name,
      documentation?.split(`${noEffectText}: `)[1]?.replace(/\.$/, ''),
    ]),
  )
  return reasons.get(probe) === undefined ? null : reasons
}

async function describeAnyBroker(
  cluster: Cluster,
  names: readonly string[],
): Promise<readonly ConfigEntry[]> {
  const [node] = (await describeCluster(cluster, { timeoutMs })).nodes
  if (node === undefined) return []
  const resource = { type: 'broker', name: String(node.id) } as const
  const wanted = { timeoutMs, names, includeDocumentation: true }
  return orThrow(await describeResource(cluster, resource, wanted))
}
