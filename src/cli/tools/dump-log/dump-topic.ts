/** `dump-log --topic` */
import { basename, join } from 'node:path'
import { systemDisk } from '../../../host/disk.ts'
import {
  logSuffix,
  offsetIndexSuffix,
  offsetOf,
  timeIndexSuffix,
} from '../../../log/directories/names.ts'
import { chosenForm } from '../../output/form.ts'
import { formatNotes, formatTable } from '../../output/table.ts'
import { context } from '../../run/context.ts'
import type { LazyInvocation } from '../../run/invocation.ts'
import type { DumpLogOption } from './declaration.ts'
import { dump } from './dump.ts'
import { findLocalReplicas, type LocalReplica } from './local-replicas.ts'
import { findLogStarts } from './log-starts.ts'
import { OffsetGaps } from './offset-gaps.ts'
import { printFiles, readingOf } from './print-files.ts'
import {
  describeSegments,
  type Segment,
  summarizeSegment,
  tabulateSegments,
} from './segment-table.ts'

/** Returns the exit code. */
export async function dumpTopic(
  { options, machine, presentation }: LazyInvocation<DumpLogOption>,
  topic: string,
): Promise<number> {
  const { home } = context(machine, { home: options.text('home') })
  const { replicas, missing } = findLocalReplicas(home, topic, options.integer('partition'))
  const reading = readingOf(options)
  const checksIndexes = options.has('index-sanity-check') || options.has('verify-index-only')
  const suffixes = checksIndexes ? [offsetIndexSuffix, timeIndexSuffix] : [logSuffix]
  const isTable = chosenForm(options, machine) === 'table' && !checksIndexes && !reading.log().deep
  const read: Segment[][] = []
  const gaps = new OffsetGaps()
  const starts = await findLogStarts(home, topic, checksIndexes ? [] : replicas)
  for (const replica of replicas) {
    const { name, directory } = replica
    const paths = listFiles(directory, suffixes)
    const details = describeReplica(replica)
    const logStart = starts.offsets.get(name) ?? 0n
    if (!isTable) {
      machine.stderr.write(`Reading ${name} from ${details}.\n`)
      const firstOffset = offsetOf(basename(paths[0] ?? ''), logSuffix)
      if (firstOffset !== null && firstOffset < logStart)
        machine.stderr.write(`Its records before offset ${logStart} are deleted.\n`)
      if (checksIndexes && paths.length === 0)
        presentation.warn(`${name} has no index files to check`)
      await printFiles(paths, options, machine, (entries) => gaps.judge(entries))
      continue
    }
    const segments = paths.map((path) => ({
      ...summarizeSegment(path, dump(systemDisk, [path], reading), logStart),
      isCutOff:
        options.has('max-bytes') && (systemDisk.stat(path)?.size ?? 0) > reading.log().bytesMax,
    }))
    const sheet = { ...tabulateSegments(segments), title: { name, details }, preface: [directory] }
    machine.stdout.write((read.length > 0 ? '\n' : '') + formatTable(sheet, machine))
    read.push(segments)
  }
  if (read.length > 0) machine.stdout.write(formatNotes(describeSegments(read.flat()), machine))
  const aboutGaps = gaps.describe()
  if (aboutGaps !== null) machine.stderr.write(`${aboutGaps}\n`)
  for (const id of starts.silentBrokers)
    presentation.warn(
      `broker ${id} didn't say where its logs start, so more of these records may be deleted`,
    )
  for (const name of missing) presentation.warn(`no local broker has the files of ${name}`)
  return missing.length > 0 ? 1 : 0
}

const describeReplica = ({ broker, mayBeBehind }: LocalReplica): string =>
  `the replica on broker ${broker}${mayBeBehind ? ', which may lack records' : ''}`

const listFiles = (directory: string, suffixes: readonly string[]): string[] =>
  systemDisk
    .names(directory)
    .filter((name) => suffixes.some((suffix) => offsetOf(name, suffix) !== null))
    .sort()
    .map((name) => join(directory, name))
