/** Prints the API versions of nodes, for `broker-api-versions` and `cluster api-versions`. */
import type { BrokerVersions } from '../../client/admin/api-versions.ts'
import { javaText } from '../../compat/exceptions.ts'
import { apiByKey, apis } from '../../protocol/apis/index.ts'
import type { AnyApi } from '../../protocol/schema.ts'
import { commonVersion, type SupportedVersions } from '../../protocol/versions.ts'
import { type Gaps, toMissing } from './gaps.ts'
import type { Shown } from './show.ts'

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

export function formatApiVersions(brokers: readonly BrokerVersions[], gaps?: Gaps): Shown {
  for (const { node, versions } of brokers) {
    // Kafka's tool prints the error, and exits with 0.
    if (versions.ok || gaps?.isStrict !== false) continue
    gaps.missing.push(toMissing({ part: `the versions of broker ${node.id}` }, versions.error))
  }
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
      shapes: ['right', 'right', 'left', 'left', 'right'],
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
