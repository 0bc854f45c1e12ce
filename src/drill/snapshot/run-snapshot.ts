/** Runs the service twice without faults, and saves or compares its output. */
import { groupBy } from '../../base/group-by.ts'
import { UserError } from '../../base/user-error.ts'
import type { Disk } from '../../host/disk.ts'
import { readPrefix } from '../../registry/client/frames.ts'
import { formatPath } from '../field-path.ts'
import { choosePartition, type InputRecord } from '../input.ts'
import { selectTopic } from '../judge/baseline.ts'
import { checkTopic, partitionName, type Recording } from '../judge/recording.ts'
import type { Plan } from '../plan.ts'
import { prepareInput } from '../prepare-input.ts'
import type { Node } from '../record-tree.ts'
import { NotReading, type Run, type Setup } from '../run.ts'
import { NoBaseline, observe, suggestReset } from '../run-baseline.ts'
import type { Surroundings } from '../run-drills.ts'
import { selectEnd } from '../service-log.ts'
import { TemporaryCluster } from '../temporary-cluster.ts'
import { Evaluator, NotRepeatable, parseOutput, type Runs } from './evaluate.ts'
import { formatSnapshot, hashInput, parseInput, type SavedTopic } from './file.ts'
import { listClockNotes, listNoiseNotes } from './notes.ts'
import type { SnapshotPlan } from './plan.ts'
import type { SnapshotReport } from './report.ts'
import type { Input } from './sources.ts'

type Outcome = Pick<SnapshotReport, 'notes' | 'baseline' | 'topics'>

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
  let outcome: Outcome
  let inputNotes: string[] = []
  try {
    const prepared = await prepareInput(plan, surroundings.cluster.registryUrl)
    inputNotes = checkSchemaIds(plan.input, prepared.input)
    await cluster.prepare([...plan.reads, ...plan.writes])
    const counts = await countPartitions(cluster, plan, snapshot)
    const inputs = placeInput(plan.input, prepared.input, counts)
    const setup = { ...plan, ...surroundings, ...prepared, cluster }
    const first = await record(setup, inputs, { runs, earlier: null, snapshot })
    const second = await record(setup, inputs, { runs, earlier: first, snapshot })
    const output: Runs = [parseRecording(first), parseRecording(second)]
    const ignored = [...(snapshot.saved?.ignored ?? []), ...snapshot.ignored]
    const evaluator = new Evaluator(inputs, output, ignored)
    const writes = new Map<string, SavedTopic>()
    const topics = snapshot.topics.map((topic) => {
      if (snapshot.saved !== null)
        return evaluator.compare(topic, snapshot.saved.writes.get(topic)!)
      const { saved, report } = evaluator.save(topic)
      writes.set(topic, saved)
      return report
    })
    if (snapshot.saved === null) {
      const reads = [...groupBy(plan.input, ({ topic }) => topic)].map(
        ([topic, records]) =>
          [
            topic,
            { records: records.length, partitions: counts.get(topic)!, sha256: hashInput(records) },
          ] as const,
      )
      disk.replaceFile(
        snapshot.file,
        Buffer.from(formatSnapshot({ reads: new Map(reads), writes, ignored })),
      )
    }
    const unchecked = [...output[0].keys()].filter((topic) => !snapshot.topics.includes(topic))
    const notes = [
      ...inputNotes,
      ...snapshot.ignored
        .filter((pattern) => !evaluator.hasUsed(pattern))
        .map((pattern) => `--ignore ${formatPath(pattern)} matches no field.`),
      ...[...writes].flatMap(([topic, saved]) => listClockNotes(topic, saved, startedAt)),
      ...[...(snapshot.saved?.writes ?? writes)].flatMap(([topic, saved]) =>
        listNoiseNotes(
          topic,
          saved,
          output.map((run) => run.get(topic) ?? []),
        ),
      ),
      ...snapshot.topics
        .filter((topic) => !output[0].has(topic))
        .map((topic) => `The service wrote nothing to ${topic}. To wait longer, use --patience.`),
      ...(unchecked.length > 0
        ? [
            `The service also writes ${unchecked.join(', ')}. To include that, save the snapshot with --writes ${unchecked.join(' --writes ')}.`,
          ]
        : []),
    ]
    outcome = { notes, topics, baseline: { failed: false, summary: '', log: [] } }
  } catch (error) {
    outcome = { ...describeFailure(error, plan, runs), notes: inputNotes }
  } finally {
    cluster.client.close()
  }
  const action = snapshot.saved === null ? 'save' : 'compare'
  const durationMs = Math.round(clock.monotonic() - began)
  return { version: 1, action, snapshot: snapshot.file, command, startedAt, durationMs, ...outcome }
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

function parseRecording(recording: Recording): Map<string, Node[]> {
  const byTopic = groupBy(recording.written, ({ topic }) => topic)
  if (byTopic.has(checkTopic)) byTopic.set(checkTopic, selectTopic(recording, checkTopic))
  return new Map([...byTopic].map(([topic, records]) => [topic, records.map(parseOutput)]))
}
