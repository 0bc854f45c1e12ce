import { repeated } from '../../../base/repeated.ts'
import { keyOf, type TopicPartition } from '../../../client/topic-partition.ts'
import { illegalArgument, javaError } from '../../../compat/exceptions.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import type { Committed } from '../../../inspect/lag/rows.ts'
import { javaHashMapOrder, topicPartitionHash } from '../../../protocol/java-hash-map.ts'
import type { Options } from '../../options/options.ts'

/** The new offset of a partition. */
export type Target = TopicPartition & { readonly offset: bigint }

/** The new offset of a group in a partition. */
export type GroupTarget = Target & { readonly group: string }

/** The requests and the output that a scenario needs. */
export type Scene = {
  earliest(partitions: readonly TopicPartition[]): Promise<ReadonlyMap<string, bigint>>
  latest(partitions: readonly TopicPartition[]): Promise<ReadonlyMap<string, bigint>>
  /**
   * The first offset at or after a time. Partitions without such a record are missing in the
   * result.
   */
  atTime(
    partitions: readonly TopicPartition[],
    timestamp: bigint,
  ): Promise<ReadonlyMap<string, bigint>>
  committed(): Promise<ReadonlyMap<string, Committed>>
  /** What `--to-datetime` or `--by-duration` means, in milliseconds since the epoch. */
  time(): number
  /** Prints to stdout, as Kafka's tool does. */
  say(text: string, sentence: string): void
  /** Logs a warning. */
  warn(message: string, sentence: string): void
}

/**
 * Kafka's tool parses these options first, whatever the action. If --to-offset, --to-datetime or
 * --from-file is repeated, it uses the first one.
 */
export function readScenarioValues(options: Options): void {
  options.longs('to-offset')
  options.text('by-duration')
  options.long('shift-by')
}

/**
 * Computes the new offsets for the scenario that the options name, in the order in which Kafka's
 * tool prints them. Null if the options name none.
 */
export async function playScenario(
  options: Options,
  named: readonly TopicPartition[],
  scene: Scene,
): Promise<Target[] | null> {
  const partitions = inKafkasOrder(named)
  const spec = (name: string) => () => `org.apache.kafka.clients.admin.OffsetSpec$${name}Spec@0`
  if (options.has('to-offset')) {
    const offset = options.longs('to-offset')[0]!
    ensureOnce(named, () => String(offset))
    return moveWithinBounds(
      partitions.map((at) => ({ ...at, offset })),
      scene,
    )
  }
  if (options.has('to-earliest')) {
    ensureOnce(named, spec('Earliest'))
    return targets(partitions, await scene.earliest(partitions))
  }
  if (options.has('to-latest')) {
    ensureOnce(named, spec('Latest'))
    return targets(partitions, await scene.latest(partitions))
  }
  if (options.has('to-datetime') || options.has('by-duration')) {
    ensureOnce(named, spec('Timestamp'))
    return findByTime(partitions, scene.time(), scene)
  }
  if (options.has('shift-by')) return shiftCommitted(named, options.long('shift-by')!, scene)
  if (options.has('to-current')) return findCurrent(named, scene)
  return null
}

/**
 * Kafka's tool keeps partitions in a hash map. That removes duplicates and determines their order.
 */
export function inKafkasOrder<T extends TopicPartition>(targets: readonly T[]): T[] {
  const once = new Map(targets.map((each) => [keyOf(each), each]))
  return javaHashMapOrder([...once.values()], { hash: topicPartitionHash })
}

/**
 * Throws what Kafka's tool throws if a partition is named twice. `text` formats the map value for
 * the message.
 */
function ensureOnce<T extends TopicPartition>(named: readonly T[], text: (at: T) => string): void {
  const [name] = repeated(named.map(keyOf))
  const twice = named.find((at) => keyOf(at) === name)
  if (twice === undefined) return
  throw javaError(
    'java.lang.IllegalStateException',
    `Duplicate key ${keyOf(twice)} (attempted merging values ${text(twice)} and ${text(twice)})`,
  )
}

/**
 * For a file. Retention explains an offset before the start of a log, but not one beyond its end,
 * which would skip all its records.
 */
export function refuseBeyondEnd(
  wanted: readonly Target[],
  { starts, ends }: Record<'starts' | 'ends', ReadonlyMap<string, bigint>>,
): void {
  for (const target of wanted) {
    const name = keyOf(target)
    const end = ends.get(name)
    if (end === undefined || target.offset <= end || starts.get(name) === end) continue
    throw new ToolError(
      `the file has the offset ${target.offset} for ${name}, which ends at ${end}, so nothing was changed`,
      {
        hint: `Offsets from another cluster don't match copied records. "jackdaw copy" translates them.`,
      },
    )
  }
}

/** Moves offsets outside the log to its nearer end, with a warning, unless `check` throws. */
export async function moveWithinBounds(
  wanted: readonly Target[],
  scene: Scene,
  check?: typeof refuseBeyondEnd,
): Promise<Target[]> {
  const [starts, ends] = [await scene.earliest(wanted), await scene.latest(wanted)]
  check?.(wanted, { starts, ends })
  return wanted.map((target) => {
    const name = keyOf(target)
    const [start, end] = [starts.get(name), ends.get(name)]
    if (end !== undefined && target.offset > end) {
      scene.warn(
        `New offset (${target.offset}) is higher than latest offset for topic partition ${name}. Value will be set to ${end}`,
        `${name} ends at ${end}, so it's reset to that instead of ${target.offset}`,
      )
      return { ...target, offset: end }
    }
    if (start !== undefined && target.offset < start) {
      scene.warn(
        `New offset (${target.offset}) is lower than earliest offset for topic partition ${name}. Value will be set to ${start}`,
        `${name} begins at ${start}, so it's reset to that instead of ${target.offset}`,
      )
      return { ...target, offset: start }
    }
    return target
  })
}

function targets(
  partitions: readonly TopicPartition[],
  offsets: ReadonlyMap<string, bigint>,
): Target[] {
  return partitions.flatMap((at) => {
    const offset = offsets.get(keyOf(at))
    return offset === undefined ? [] : [{ ...at, offset }]
  })
}

async function findByTime(
  partitions: readonly TopicPartition[],
  time: number,
  scene: Scene,
): Promise<Target[]> {
  const found = await scene.atTime(partitions, BigInt(time))
  const without = partitions.filter((at) => !found.has(keyOf(at)))
  for (const { topic, partition } of without) {
    scene.say(
      `\nWarn: Partition ${partition} from topic ${topic} is empty. Falling back to latest known offset.\n`,
      `${topic}-${partition} has no record at or after that time, so it moves to its end`,
    )
  }
  const ends = without.length === 0 ? new Map<string, bigint>() : await scene.latest(without)
  return targets(partitions, new Map([...found, ...ends]))
}

async function shiftCommitted(
  partitions: readonly TopicPartition[],
  by: bigint,
  scene: Scene,
): Promise<Target[]> {
  const committed = await scene.committed()
  const wanted = partitions.map((at) => {
    const commit = committed.get(keyOf(at))
    if (commit === undefined) {
      throw illegalArgument(
        `Cannot shift offset for partition ${keyOf(at)} since there is no current committed offset`,
      )
    }
    return { ...at, offset: commit.offset + by }
  })
  ensureOnce(wanted, ({ offset }) => String(offset))
  return moveWithinBounds(inKafkasOrder(wanted), scene)
}

async function findCurrent(partitions: readonly TopicPartition[], scene: Scene): Promise<Target[]> {
  const committed = await scene.committed()
  const without = partitions.filter((at) => !committed.has(keyOf(at)))
  const ends = without.length === 0 ? new Map<string, bigint>() : await scene.latest(without)
  ensureOnce(
    partitions.filter((at) => committed.has(keyOf(at))),
    (at) => {
      const { offset, leaderEpoch } = committed.get(keyOf(at))!
      return `OffsetAndMetadata{offset=${offset}, leaderEpoch=${leaderEpoch}, metadata=''}`
    },
  )
  const current = [...committed].map(([name, { offset }]) => [name, offset] as const)
  const found = targets(inKafkasOrder(partitions), new Map([...current, ...ends]))
  if (without.length < partitions.length) return found
  // Without committed offsets, Kafka's tool copies the map into one that is just large enough.
  const capacity = Math.floor(found.length / 0.75) + 1
  return javaHashMapOrder(found, { hash: topicPartitionHash, capacity })
}
