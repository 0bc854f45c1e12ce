/** Says which groups are past the first record that `find` has printed. */
import { compareNames } from '../../../base/compare-names.ts'
import type { Cluster } from '../../../client/cluster.ts'
import { keyOf } from '../../../client/topic-partition.ts'
import { type ConnectOptions, formatCommand } from '../../../inspect/connect-options.ts'
import { passageText } from '../../../inspect/why/passage-text.ts'
import { passagesOf, type RecordPlace } from '../../../inspect/why/passages.ts'
import { ignoreKafkaError } from '../../../protocol/errors.ts'
import { formatTable } from '../../output/table.ts'
import { formatTime } from '../../output/times.ts'
import type { Machine } from '../../run/machine.ts'

const groupsShownMax = 10

/** `found` is the number of records that were printed. */
export async function describeReaders(
  cluster: Cluster,
  place: RecordPlace,
  found: number,
  { options, machine }: { options: ConnectOptions; machine: Machine },
): Promise<string> {
  const passages = (await passagesOf(cluster, place).catch(ignoreKafkaError)) ?? []
  if (passages.length === 0) return ''
  const rows = passages
    .toSorted((a, b) => compareNames(a.group, b.group))
    .slice(0, groupsShownMax)
    .map((passage) => [
      passage.group,
      passageText(passage, place.offset, (at) => formatTime(at, machine)),
    ])
  const why = formatCommand(['why', place.topic, `${place.partition}:${place.offset}`], options)
  const isAll = found === 1 && passages.length <= groupsShownMax
  return formatTable(
    {
      ...(found > 1 && { title: { name: `${keyOf(place)} at ${place.offset}` } }),
      head: ['', ''],
      rows,
      shapes: ['left', 'prose'],
      notes: isAll ? [] : [`For every group, or another record, run "${why}".`],
    },
    machine,
  )
}
