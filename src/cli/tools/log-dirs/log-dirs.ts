import { bytesText } from '../../../base/format.ts'
import { describeCluster } from '../../../client/admin/cluster.ts'
import { describeLogDirs, type LogDir, type ReplicaInDir } from '../../../client/admin/log-dirs.ts'
import type { Cluster } from '../../../client/cluster.ts'
import { partitionKey } from '../../../client/topic-partition.ts'
import { exceptionOf, notNumber, wrapErrors } from '../../../compat/exceptions.ts'
import { isJavaInteger } from '../../../compat/java/numbers.ts'
import { javaSplit } from '../../../compat/java/text.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { javaHashMapOrder, topicPartitionHash } from '../../../protocol/java-hash-map.ts'
import { javaHashCode } from '../../../protocol/names.ts'
import { describeOfflineBrokers } from '../../connect/offline-brokers.ts'
import type { Options } from '../../options/options.ts'
import { warnAboutData } from '../../output/data-warning.ts'
import { shows } from '../../output/display.ts'
import type { Missing } from '../../output/gaps.ts'
import { type Shown, show } from '../../output/show.ts'
import { type Act, adminTool } from '../../run/admin-tool.ts'
import { isKafkaScript } from '../../run/audience.ts'
import { traced } from '../../run/reports.ts'
import type { LogDirsOption } from './declaration.ts'
import { logDirsDeclaration } from './declaration.ts'

const act: Act<LogDirsOption> = async (run) => {
  const { options, cluster, machine, form, gaps, presentation } = run
  const topics = new Set(items(options, 'topic-list'))
  const wanted = items(options, 'broker-list')
  const offline = isKafkaScript(machine)
    ? new Map<number, string>()
    : await describeOfflineBrokers(run)
  const brokers = await chooseBrokers(cluster, wanted, offline)
  const { stdout } = machine
  if (form === 'plain') stdout.write('Querying brokers for log directories information\n')
  const found = await Promise.all(
    brokers.map((id) =>
      wrapErrors(describeLogDirs(cluster, id)).then(
        (dirs): BrokerDirs => ({ id, dirs }),
        (error): BrokerDirs => ({
          id,
          dirs: [],
          missing: gaps.add({ part: `the log directories of broker ${id}` }, error),
        }),
      ),
    ),
  )
  if (form === 'plain') {
    const ids = found.filter(({ missing }) => missing === undefined).map(({ id }) => id)
    stdout.write(`Received log directory information from brokers ${ids.join(',')}\n`)
  }
  await show(shown(found, topics, shows('layout', machine)), { form, machine })
  const absent = wanted.length === 0 ? [...offline].filter(([id]) => !brokers.includes(id)) : []
  for (const [, sentence] of absent)
    warnAboutData(machine, presentation.name, `some directories are missing, because ${sentence}`)
  return absent.length > 0 ? 1 : 0
}

export const tool = adminTool(logDirsDeclaration, {
  required: ['describe'],
  act,
  failure: (error) => traced(error),
})

const items = (options: Options<LogDirsOption>, name: LogDirsOption) =>
  javaSplit(options.text(name) ?? '', ',').filter((each) => each !== '')

async function chooseBrokers(
  cluster: Cluster,
  wanted: readonly string[],
  offline: ReadonlyMap<number, string>,
): Promise<number[]> {
  const existing = (await describeCluster(cluster)).nodes.map(({ id }) => id)
  const wrong = wanted.find((each) => !isJavaInteger(each))
  if (wrong !== undefined) {
    throw notNumber(wrong)
  }
  const ids = [...new Set(wanted.map(Number))].sort((a, b) => a - b)
  if (ids.length === 0) return existing
  const missing = ids.filter((id) => !existing.includes(id))
  if (missing.length === 0) return ids
  if (missing.every((id) => offline.has(id))) throw new ToolError(offline.get(missing[0]!)!)
  const message = `ERROR: The given brokers do not exist from --broker-list: ${missing.join(',')}. Current existent brokers: ${existing.join(',')}`
  throw new ToolError(message)
}

type BrokerDirs = {
  readonly id: number
  readonly dirs: readonly LogDir[]
  readonly missing?: Missing
}

function shown(
  found: readonly BrokerDirs[],
  topics: ReadonlySet<string>,
  isLaidOut: boolean,
): Shown {
  const isWanted = ({ topic }: ReplicaInDir) => topics.size === 0 || topics.has(topic)
  return {
    json: () =>
      found.map(({ id, dirs, missing }) => ({
        broker: id,
        ...(missing && { missing: [missing] }),
        logDirs: dirs.map(({ path, error, replicas, totalBytes, usableBytes }) => ({
          path,
          error: error?.error ?? null,
          totalBytes,
          usableBytes,
          replicas: replicas.filter(isWanted),
        })),
      })),
    plain: () => `${plain(found, isWanted)}\n`,
    none: found.some(({ missing }) => missing)
      ? ''
      : 'These brokers have no replicas of these topics.\n',
    table: () => ({
      head: ['BROKER', 'DIRECTORY', 'TOPIC', 'PARTITION', isLaidOut ? 'SIZE' : 'BYTES', 'LAG', ''],
      rows: found.flatMap(({ id, dirs }) =>
        dirs.flatMap(({ path, error, replicas }) =>
          error === null
            ? replicas.filter(isWanted).map((each) => replicaRow(id, path, each, isLaidOut))
            : [[String(id), path, '', '', '', '', error.message]],
        ),
      ),
      shapes: ['right', 'heading', 'left', 'right', 'right', 'count', 'prose'],
    }),
  }
}

function replicaRow(id: number, path: string, each: ReplicaInDir, isLaidOut: boolean): string[] {
  const note = each.isFuture ? 'moving here' : ''
  const { topic, partition, sizeBytes, offsetLag } = each
  const size = isLaidOut ? bytesText(sizeBytes) : String(sizeBytes)
  return [String(id), path, topic, String(partition), size, String(offsetLag), note]
}

/** Kafka's JSON, in the order of Java's hash maps. Scripts read the first line that is JSON. */
function plain(found: readonly BrokerDirs[], isWanted: (each: ReplicaInDir) => boolean): string {
  const brokers = found.map(({ id, dirs, missing }) => ({
    broker: id,
    ...(missing && { missing: [missing] }),
    logDirs: javaHashMapOrder(dirs, { hash: ({ path }) => javaHashCode(path) }).map(
      ({ path, error, replicas }) => ({
        partitions: ordered(ordered(replicas).filter(isWanted)).map((each) => ({
          partition: partitionKey(each.topic, each.partition),
          size: Number(each.sizeBytes),
          offsetLag: Number(each.offsetLag),
          isFuture: each.isFuture,
        })),
        error: error === null ? null : exceptionOf(error),
        logDir: path,
      }),
    ),
  }))
  return JSON.stringify({ brokers, version: 1 })
}

const ordered = (replicas: readonly ReplicaInDir[]) =>
  javaHashMapOrder(replicas, { hash: topicPartitionHash })
