import { describeTopics } from '../../../client/admin/describe-topics.ts'
import { listOffsets, type OffsetSpec, toTimeSpec } from '../../../client/admin/offsets.ts'
import type { Cluster } from '../../../client/cluster.ts'
import { orThrow } from '../../../client/result.ts'
import { comparePartitions, keyOf, type TopicPartition } from '../../../client/topic-partition.ts'
import { exceptionOf, javaError, javaText, textOf } from '../../../compat/exceptions.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { describeError } from '../../../protocol/describe-error.ts'
import type { KafkaError } from '../../../protocol/errors.ts'
import { explainUnlisted, listCandidates } from '../../connect/topic-candidates.ts'
import { ensureAddresses, requireOptions } from '../../options/checks.ts'
import { isScreen } from '../../output/form.ts'
import { type Gaps, toMissing } from '../../output/gaps.ts'
import { logOffsetFault } from '../../output/offset-faults.ts'
import { show } from '../../output/show.ts'
import { adminTool } from '../../run/admin-tool.ts'
import { isKafkaScript } from '../../run/audience.ts'
import type { Machine } from '../../run/machine.ts'
import { traced } from '../../run/reports.ts'
import { applies } from '../../run/terminal-rules.ts'
import { momentOf, reportMoment } from '../../time/moment.ts'
import { getOffsetsDeclaration } from './declaration.ts'
import { type PartitionFilter, partitionFilter, terseException } from './filter.ts'
import { kafkaTime, malformedTime } from './time.ts'

const lead = 'Error occurred: '

export const tool = adminTool(getOffsetsDeclaration, {
  check(options, { needsServer, server, machine }) {
    if (needsServer) requireOptions(options, 'bootstrap-server')
    if (server.kind === 'given') ensureAddresses(server.text)
    if (options.has('topic-partitions') && (options.has('topic') || options.has('partitions'))) {
      throw javaError(
        terseException,
        '--topic-partitions cannot be used with --topic or --partitions',
      )
    }
    return {
      spec: specOf(options.text('time')!, machine),
      filter: partitionFilter(options),
      pattern: options.text('topic'),
      excludeInternal: options.has('exclude-internal-topics'),
    }
  },
  async act({ cluster, wanted, machine, form, gaps }) {
    const found = await readOffsets(cluster, wanted, machine, gaps)
    await show(shown(found, gaps, { isSorted: isScreen(form, machine) }), { form, machine })
  },
  failure: (error) =>
    exceptionOf(error) === terseException ? inOneLine(error) : traced(error, { lead }),
  parserFailure: inOneLine,
})

function inOneLine(error: unknown): ToolError {
  const stderr = `${lead}${textOf(error)}\n`
  return new ToolError(describeError(error), { output: { stderr }, cause: error })
}

/** Parses --time: one of Kafka's names, or a time in any other form that people write. */
function specOf(text: string, machine: Machine): OffsetSpec {
  const spec = kafkaTime(text)
  if (spec !== null) return spec
  if (isKafkaScript(machine) && !applies('acceptMoreForms', machine)) throw malformedTime(text)
  const moment = momentOf(text, 'time', machine.clock.now())
  reportMoment(machine, 'time', text, moment)
  return toTimeSpec(moment)
}

type Wanted = {
  spec: OffsetSpec
  filter: PartitionFilter
  pattern: string | undefined
  excludeInternal: boolean
}
type Found = TopicPartition & { offset: bigint; timestamp: bigint | null }

/**
 * Sorted by name as text, so partition 10 precedes partition 2. Partitions without a matching
 * offset are left out.
 */
async function readOffsets(
  cluster: Cluster,
  { spec, ...wanted }: Wanted,
  machine: Machine,
  gaps: Gaps,
): Promise<Found[]> {
  const partitions = await findPartitions(cluster, wanted)
  const results = await listOffsets(
    cluster,
    partitions.map((each) => ({ ...each, spec })),
  )
  // Kafka's client logs its errors before the tool prints its own.
  const clientId = 'GetOffsetShell'
  for (const [at, result] of results) {
    if (!result.ok && gaps.isStrict) logOffsetFault(at, result.error, { machine, clientId })
  }
  return [...results].flatMap(([{ topic, partition }, result]) => {
    if (!result.ok) {
      if (gaps.isStrict) skip({ topic, partition }, result.error, machine)
      else gaps.missing.push(toMissing({ topic, partition }, result.error))
      return []
    }
    const { offset, timestamp } = result.value
    if (offset < 0n) return []
    return [{ topic, partition, offset, timestamp: timestamp < 0n ? null : timestamp }]
  })
}

async function findPartitions(
  cluster: Cluster,
  { filter, pattern, excludeInternal }: Omit<Wanted, 'spec'>,
): Promise<TopicPartition[]> {
  const topics = await listCandidates(cluster, pattern)
  const names = topics
    .filter(({ name, isInternal }) => filter.topic(name) && !(excludeInternal && isInternal))
    .map(({ name }) => name)
  const described = await describeTopics(cluster, names)
  const found = [...described.values()].flatMap((result) => {
    const { name: topic, partitions } = orThrow(result)
    return partitions
      .filter(({ partition }) => filter.partition(topic, partition))
      .map(({ partition }) => ({ topic, partition }))
  })
  if (found.length === 0) {
    const known = topics.map(({ name }) => name)
    const isName =
      pattern !== undefined &&
      /^[\w.-]+$/.test(pattern) &&
      !known.includes(pattern) &&
      names.length === 0
    throw javaError(
      terseException,
      'Could not match any topic-partitions with the specified filters',
      {
        sentence: isName
          ? await explainUnlisted(cluster, pattern, known)
          : 'no partition matches the filters',
      },
    )
  }
  return found.sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1))
}

function skip(at: TopicPartition, error: KafkaError, { stderr }: Machine): void {
  stderr.write(
    `Skip getting offsets for topic-partition ${keyOf(at)} due to error: ${javaText(error)}\n`,
  )
}

function shown(found: readonly Found[], gaps: Gaps, { isSorted }: { isSorted: boolean }) {
  const unknown = gaps.missing.map((missing) => {
    const { topic, partition } = missing
    return { topic, partition, offset: null, timestamp: null, missing: [missing] }
  })
  return {
    json: () => [...found, ...unknown],
    plain: () => found.map((each) => `${each.topic}:${each.partition}:${each.offset}\n`).join(''),
    table: () => ({
      head: ['TOPIC', 'PARTITION', 'OFFSET'],
      rows: (isSorted ? found.toSorted(comparePartitions) : found).map(
        ({ topic, partition, offset }) => [topic, String(partition), String(offset)],
      ),
      shapes: ['heading', 'right', 'right'] as const,
    }),
  }
}
