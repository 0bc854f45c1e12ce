import { type BrokerVersions, brokerVersions } from '../../../client/admin/api-versions.ts'
import type { Cluster } from '../../../client/cluster.ts'
import { javaError, javaText, textOf } from '../../../compat/exceptions.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { apiByKey, apis } from '../../../protocol/apis/index.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import type { AnyApi } from '../../../protocol/schema.ts'
import { commonVersion, type SupportedVersions } from '../../../protocol/versions.ts'
import { type Shown, show } from '../../output/show.ts'
import { type Act, adminTool } from '../../run/admin-tool.ts'
import { traced } from '../../run/reports.ts'
import { brokerApiVersionsDeclaration } from './declaration.ts'

const act: Act = async ({ cluster, machine, form }) => {
  if (!machine.stderr.isTerminal) await ensureSomebody(cluster)
  await show(shown(await brokerVersions(cluster)), { form, machine })
}

/** Kafka's tool reports that it tried all addresses. A person gets the reason instead. */
async function ensureSomebody(cluster: Cluster): Promise<void> {
  try {
    await cluster.any()
  } catch (cause) {
    if (!(cause instanceof KafkaError) || cause.error !== 'NETWORK_EXCEPTION') throw cause
    const tried = cluster.settings.bootstrap.map((address, index) => {
      const place = 'path' in address ? address.path : `${address.host}:${address.port}`
      return `${place} (id: ${-1 - index} rack: null isFenced: false)`
    })
    const text = `Request METADATA failed on brokers [${tried.join(', ')}]`
    throw javaError('java.lang.RuntimeException', text)
  }
}

export const tool = adminTool(brokerApiVersionsDeclaration, { act, failure })

// Kafka's tool has its own client, which does not wrap errors in the addresses.
function failure(error: unknown): ToolError {
  const isWrapped = textOf(error)?.startsWith('Failed to create new') && error instanceof ToolError
  return traced(isWrapped ? error.cause : error)
}

type NamedApi = Pick<AnyApi, 'key' | 'name' | 'listeners'>

/**
 * The APIs that brokers with ZooKeeper used among themselves. KIP-500 removed them, but old brokers
 * still list them.
 */
const gone: readonly NamedApi[] = [
  { key: 4, name: 'LeaderAndIsr', listeners: [] },
  { key: 5, name: 'StopReplica', listeners: [] },
  { key: 6, name: 'UpdateMetadata', listeners: [] },
  { key: 7, name: 'ControlledShutdown', listeners: [] },
]

const named: readonly NamedApi[] = [...apis, ...gone].sort((a, b) => a.key - b.key)

type ApiLine = {
  readonly api: string
  readonly key: number
  readonly minVersion: number | null
  readonly maxVersion: number | null
  readonly usable: number | null
}

/**
 * Sorted by key: the APIs that brokers can serve, and others that this broker lists. APIs without a
 * known name come last.
 */
export function apiLines(supported: SupportedVersions): ApiLine[] {
  const known = new Set<number>(named.map(({ key }) => key))
  const unknown = [...supported].filter(([key]) => !known.has(key))
  return [
    ...named
      .filter(({ key, listeners }) => listeners.includes('broker') || supported.has(key))
      .map((api) => lineOf(api, supported)),
    ...unknown.map(([key, { minVersion, maxVersion }]) => ({
      api: 'UNKNOWN',
      key,
      minVersion,
      maxVersion,
      usable: null,
    })),
  ]
}

function lineOf(named: NamedApi, supported: SupportedVersions): ApiLine {
  const range = supported.get(named.key)
  const api = apiByKey.get(named.key)
  return {
    api: named.name,
    key: named.key,
    minVersion: range?.minVersion ?? null,
    maxVersion: range?.maxVersion ?? null,
    usable: api === undefined ? null : commonVersion(api, supported),
  }
}

function shown(brokers: readonly BrokerVersions[]): Shown {
  return {
    json: () =>
      brokers.map(({ node, versions }) => ({
        ...node,
        error: versions.ok ? null : versions.error.message,
        apis: versions.ok ? apiLines(versions.value) : [],
      })),
    plain: () => brokers.map(plainBroker).join(''),
    table: () => ({
      head: ['BROKER', 'KEY', 'API', 'VERSIONS', 'USABLE'],
      rows: brokers.flatMap(({ node, versions }) =>
        versions.ok
          ? apiLines(versions.value).map((line) => [
              String(node.id),
              String(line.key),
              line.api,
              rangeText(line) ?? '-',
              line.usable === null ? '-' : String(line.usable),
            ])
          : [[String(node.id), '', versions.error.message, '', '']],
      ),
      aligns: ['right', 'right', 'left', 'left', 'right'],
    }),
  }
}

function plainBroker({ node, versions }: BrokerVersions): string {
  const head = `${node.host}:${node.port} (id: ${node.id} rack: ${node.rack} isFenced: ${node.isFenced}) -> `
  if (!versions.ok) return `${head}ERROR: ${javaText(versions.error)}\n`
  const lines = apiLines(versions.value).map((line) => `\t${plainLine(line)}`)
  return `${head}(\n${lines.join(',\n')}\n)\n`
}

function plainLine(line: ApiLine): string {
  const name = `${line.api}(${line.key})`
  const range = rangeText(line)
  if (range === null) return `${name}: UNSUPPORTED`
  if (line.api === 'UNKNOWN') return `${name}: ${range}`
  return `${name}: ${range} [${usability(line)}]`
}

function rangeText({ minVersion, maxVersion }: ApiLine): string | null {
  if (minVersion === null) return null
  return minVersion === maxVersion ? String(minVersion) : `${minVersion} to ${maxVersion}`
}

function usability({ key, maxVersion, usable }: ApiLine): string {
  if (usable !== null) return `usable: ${usable}`
  const ours = apiByKey.get(key)
  const isOld = ours !== undefined && (maxVersion ?? 0) < ours.versions[0]
  return `unusable: node too ${isOld ? 'old' : 'new'}`
}
