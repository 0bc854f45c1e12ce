/** Checks the options of `--save` and `--compare`, and reads the snapshot. */
import { plural } from '../../base/format.ts'
import { groupBy } from '../../base/group-by.ts'
import { UserError } from '../../base/user-error.ts'
import { fileExists, isFile } from '../../host/files.ts'
import { type Pattern, parsePathOption, readSnapshotPath } from '../field-path.ts'
import { readText } from '../input.ts'
import { checkTopic } from '../judge/recording.ts'
import type { DrillOptions, Plan } from '../plan.ts'
import { hashInput, parseSnapshot, type Snapshot } from './file.ts'

export interface SnapshotPlan {
  readonly file: string
  /** Null for `--save`. */
  readonly saved: Snapshot | null
  /** The output topics, and `checkTopic`. */
  readonly topics: readonly string[]
  readonly ignored: readonly Pattern[]
  /** How long to wait for more output once the input is committed. */
  readonly settleMs: number
}

const defaultSettleMs = 5000

export function planSnapshot(
  options: DrillOptions,
  { input, writes, check, patienceMs }: Plan,
): SnapshotPlan {
  const file = options.save ?? options.compare!
  const topics = [...writes, ...(check === null ? [] : [checkTopic])]
  if (topics.length === 0)
    throw new UserError(`--${options.save ? 'save' : 'compare'} requires --writes or --check`)
  const ignored = (options.ignore ?? []).map(
    (path) => readSnapshotPath(path) ?? parsePathOption('--ignore', path),
  )
  const settleMs = options.patience === undefined ? defaultSettleMs : patienceMs
  if (options.save !== undefined) {
    ensureReplaceable(file)
    return { file, saved: null, topics, ignored, settleMs }
  }
  const saved = parseSnapshot(readText(file), file)
  const inputs = groupBy(input, ({ topic }) => topic)
  ensureSameTopics(file, 'input', [...saved.reads.keys()], [...inputs.keys()])
  ensureSameTopics(file, 'output', [...saved.writes.keys()], topics)
  for (const [topic, records] of inputs) {
    const { sha256, records: count } = saved.reads.get(topic)!
    if (sha256 === hashInput(records)) continue
    const other =
      count === records.length
        ? 'other records'
        : `${plural(count, 'record')}, not ${records.length},`
    throw new UserError(
      `${file} was saved with ${other} in ${topic}; use the same input, or save the snapshot again with the old version of the service`,
    )
  }
  return { file, saved, topics, ignored, settleMs }
}

/** A typo must not overwrite the input, which may be the only copy. */
function ensureReplaceable(file: string): void {
  if (!fileExists(file)) return
  if (isFile(file) && /^\s*$|"jackdaw-drill-snapshot"/.test(readText(file))) return
  throw new UserError(`${file} exists and isn't a snapshot; delete it, or choose another file`)
}

function ensureSameTopics(
  file: string,
  side: string,
  saved: readonly string[],
  given: readonly string[],
): void {
  const [before, now] = [saved, given].map((topics) => [...topics].sort().join(', '))
  if (before === now) return
  throw new UserError(
    `${file} was saved with the ${side} ${before}, not ${now}; use the same options, or save the snapshot again`,
  )
}
