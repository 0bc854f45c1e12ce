/** Runs the service twice without faults, and saves or compares its output. */
import { groupBy } from '../../base/group-by.ts'
import { UserError } from '../../base/user-error.ts'
import type { Disk } from '../../host/disk.ts'
import { readPrefix } from '../../registry/client/frames.ts'
import { choosePartition, type InputRecord } from '../input.ts'
import { selectTopic } from '../judge/baseline.ts'
import { checkTopic, type Placed, partitionName, type Recording } from '../judge/recording.ts'
import type { Plan } from '../plan.ts'
import { prepareInput } from '../prepare-input.ts'
import { NotReading, type Run, type Setup } from '../run.ts'
import { NoBaseline, observe, suggestReset } from '../run-baseline.ts'
import type { Surroundings } from '../run-drills.ts'
import { selectEnd } from '../service-log.ts'
import { TemporaryCluster } from '../temporary-cluster.ts'
import { Evaluator, NotRepeatable, parseOutput, type Runs } from './evaluate.ts'
import { formatSnapshot, hashInput, parseInput, type Snapshot } from './file.ts'
import {
  listClockNotes,
  listIgnoreNotes,
  listNoiseNotes,
  listTopicNotes,
  oldSnapshotNote,
} from './notes.ts'
import { compareOtherTopics, listOtherTopics } from './other-topics.ts'
import type { SnapshotPlan } from './plan.ts'
import type { SnapshotReport } from './report.ts'
import type { Input } from './sources.ts'
import { fetchStructures } from './structure.ts'
import type { Written } from './traits.ts'

type Outcome = Pick<SnapshotReport, 'notes' | 'baseline' | 'topics'>
type Evaluated = Omit<Outcome, 'baseline'>

interface Observed {
  readonly partitionCounts: ReadonlyMap<string, number>
  readonly inputs: readonly Input[]
  readonly output: Runs
}

/** The time over which the partitions get their input, one after the other. */
const feedMs = 300
/** A higher schema ID is more likely the start of other binary data. */
const plausibleIdLimit = 2 ** 24

export async function runSnapshot(
  plan: Plan,
  snapshot: SnapshotPlan,
  surroundings: Surroundings,
  disk: Disk,
): Promise<SnapshotReport> {
  const { clock, command } = surroundings
  const [startedAt, began] = [new Date(clock.now()).toISOString(), clock.monotonic()]
  const cluster = new TemporaryCluster(surroundings.cluster, clock)
  const runs: Run[] = []
  const notes: string[] = []
  let outcome: Outcome
  try {
    const prepared = await prepareInput(plan, surroundings.cluster.registryUrl)
    notes.push(...checkSchemaIds(plan.input, prepared.input))
    const setup = { ...plan, ...surroundings, ...prepared, cluster }
    const observed = await runTwice(plan, snapshot, setup, runs, surroundings.cluster.registryUrl)
    const evaluated =
      snapshot.saved === null
        ? saveOutput(plan, snapshot, observed, { disk, startedAt })
        : compareOutput(snapshot, snapshot.saved, observed, startedAt)
    notes.push(...evaluated.notes, ...listTopicNotes(snapshot.topics, observed.output[0]))
    outcome = { notes, topics: evaluated.topics, baseline: { failed: false, summary: '', log: [] } }
  } catch (error) {
    outcome = { ...describeFailure(error, plan, runs), notes }
  } finally {
    cluster.client.close()
  }
  const action = snapshot.saved === null ? 'save' : 'compare'
  const durationMs = Math.round(clock.monotonic() - began)
  return { version: 1, action, snapshot: snapshot.file, command, startedAt, durationMs, ...outcome }
}

/** Each run is added to `runs` as it starts, so that a failure can show its log. */
async function runTwice(
  plan: Plan,
  snapshot: SnapshotPlan,
  setup: Setup,
  runs: Run[],
  registryUrl: string | null,
): Promise<Observed> {
  await setup.cluster.prepare([...plan.reads, ...plan.writes])
  const partitionCounts = await countPartitions(setup.cluster, plan, snapshot)
  const inputs = placeInput(plan.input, setup.input, partitionCounts)
  const first = await record(setup, inputs, { runs, earlier: null, snapshot })
  const second = await record(setup, inputs, { runs, earlier: first, snapshot })
  const parse = (recording: Recording) => parseRecording(recording, registryUrl)
  return { partitionCounts, inputs, output: [await parse(first), await parse(second)] }
}

function saveOutput(
  plan: Plan,
  { file, topics, ignored }: SnapshotPlan,
  { partitionCounts, inputs, output }: Observed,
  { disk, startedAt }: { disk: Disk; startedAt: string },
): Evaluated {
  const evaluator = new Evaluator(inputs, output, ignored, Date.parse(startedAt))
  const results = topics.map((topic) => evaluator.save(topic))
  const writes = new Map(results.map(({ saved, report }) => [report.topic, saved]))
  const reads = describeInput(plan.input, partitionCounts)
  const otherTopics = listOtherTopics(output, topics)
  disk.replaceFile(file, Buffer.from(formatSnapshot({ reads, writes, ignored, otherTopics })))
  return {
    topics: results.map(({ report }) => report),
    notes: [
      ...listIgnoreNotes(ignored, evaluator),
      ...[...writes].flatMap(([topic, saved]) => listClockNotes(topic, saved, startedAt, inputs)),
    ],
  }
}

function compareOutput(
  { topics, ignored }: SnapshotPlan,
  saved: Snapshot,
  { inputs, output }: Observed,
  startedAt: string,
): Evaluated {
  const allIgnored = [...saved.ignored, ...ignored]
  const evaluator = new Evaluator(inputs, output, allIgnored, Date.parse(startedAt))
  const reports = topics.map((topic) => evaluator.compare(topic, saved.writes.get(topic)!))
  const { otherTopics } = saved
  if (otherTopics !== undefined)
    reports.push(...compareOtherTopics(otherTopics, listOtherTopics(output, topics), allIgnored))
  return {
    topics: reports,
    notes: [
      ...(otherTopics === undefined ? [oldSnapshotNote] : []),
      ...listIgnoreNotes(ignored, evaluator),
      ...[...saved.writes].flatMap(([topic, { noise }]) =>
        listNoiseNotes(topic, evaluator.findPartlyStable(topic, noise)),
      ),
    ],
  }
}

function describeInput(
  input: readonly InputRecord[],
  partitionCounts: ReadonlyMap<string, number>,
): Snapshot['reads'] {
  return new Map(
    [...groupBy(input, ({ topic }) => topic)].map(([topic, records]) => {
      const partitions = partitionCounts.get(topic)!
      return [topic, { records: records.length, partitions, sha256: hashInput(records) }]
    }),
  )
}

function describeFailure(error: unknown, plan: Plan, runs: readonly Run[]): Omit<Outcome, 'notes'> {
  const fail = (summary: string, log: readonly string[]) => ({
    topics: [],
    baseline: { failed: true, summary, log },
  })
  if (error instanceof NoBaseline || error instanceof NotReading)
    return fail(error.message, selectEnd(runs.at(-1)!.service.log.list()))
  if (!(error instanceof NotRepeatable)) throw error
  return fail(`Two runs differ: ${error.message}${suggestReset(plan)}`, [])
}

/** The IDs in records from another cluster mean something else in the temporary registry. */
function checkSchemaIds(
  records: readonly InputRecord[],
  encoded: readonly InputRecord[],
): string[] {
  const isFramed = ({ bytes: { value } }: InputRecord) => {
    const framed = value && readPrefix(value, 0, value.length)
    return framed !== null && framed.data.length > 0 && Number(framed.schema) < plausibleIdLimit
  }
  const index = records.findIndex(isFramed)
  if (index < 0) return []
  const problem = `${records[index]!.origin} seems to start with a schema ID of another registry`
  const advice =
    'export the records as JSON with jackdaw consume --registry, and declare the schema with --apply'
  const hasSchema = encoded[index] !== records[index]
  if (hasSchema) throw new UserError(`${problem}; ${advice}`)
  return [`${problem}. If so, ${advice}.`]
}

async function countPartitions(
  cluster: TemporaryCluster,
  { reads }: Plan,
  { saved, file }: SnapshotPlan,
): Promise<Map<string, number>> {
  const partitions = groupBy(await cluster.listPartitions(reads), ({ topic }) => topic)
  for (const [topic, { length }] of partitions) {
    const before = saved?.reads.get(topic)?.partitions ?? length
    if (before === length) continue
    throw new UserError(
      `${file} was saved when the partition count of ${topic} was ${before}, not ${length}; use the same count, or save the snapshot again`,
    )
  }
  return new Map([...partitions].map(([topic, { length }]) => [topic, length]))
}

/** A record's place depends only on its own file, so it has the same name in every run. */
export function placeInput(
  records: readonly InputRecord[],
  encoded: readonly InputRecord[],
  counts: ReadonlyMap<string, number>,
): Input[] {
  const lengths = new Map<string, number>()
  const countNext = (name: string) => lengths.set(name, (lengths.get(name) ?? 0) + 1).get(name)! - 1
  return records.map((record, index) => {
    const { topic, key, value, origin } = record
    const partition = choosePartition(encoded[index]!, countNext(topic), counts.get(topic)!)
    const offset = countNext(partitionName({ topic, partition }))
    return { topic, partition, offset, key, value, index, origin, tree: parseInput(record) }
  })
}

/**
 * Kafka doesn't order records across partitions. The two runs get the partitions in opposite
 * orders, so that an order-dependent field, such as a counter, is detected as noise.
 */
async function record(
  setup: Setup,
  inputs: readonly Input[],
  { runs, earlier, snapshot }: { runs: Run[]; earlier: Recording | null; snapshot: SnapshotPlan },
): Promise<Recording> {
  const batches = [...groupBy(inputs, ({ partition }) => partition)].sort(([a], [b]) => a - b)
  if (earlier !== null) batches.reverse()
  const input = batches.flatMap(([, batch]) => batch.map(({ index }) => setup.input[index]!))
  const feed = async (run: Run) => {
    for (const [partition, { length }] of batches) {
      if (run.position > 0) await run.wait(feedMs / batches.length)
      await run.feed(run.position + length, new Map(setup.reads.map((topic) => [topic, partition])))
    }
  }
  const { settleMs } = snapshot
  const requiresOutput = snapshot.saved === null
  return (await observe({ ...setup, input }, runs, earlier, { feed, requiresOutput, settleMs }))
    .recording
}

async function parseRecording(
  recording: Recording,
  registryUrl: string | null,
): Promise<Map<string, Written[]>> {
  const findStructures = await fetchStructures(recording.written, registryUrl)
  const parse = (record: Placed): Written => ({
    ...parseOutput(record),
    partition: record.partition,
    structures: findStructures(record),
  })
  const byTopic = groupBy(recording.written, ({ topic }) => topic)
  if (byTopic.has(checkTopic)) byTopic.set(checkTopic, selectTopic(recording, checkTopic))
  return new Map([...byTopic].map(([topic, records]) => [topic, records.map(parse)]))
}
