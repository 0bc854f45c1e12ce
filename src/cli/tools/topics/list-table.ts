import type { Cluster } from '../../../client/cluster.ts'
import { isInternalTopic } from '../../../inspect/watch/topic-samples.ts'
import { sheetOf } from '../../output/declared-columns.ts'
import { colours, sheetText } from '../../output/table.ts'
import type { Machine } from '../../run/machine.ts'
import { readFigures } from './figures.ts'

/** The topics with their figures. Internal topics come last. */
export async function formatTopicList(
  names: readonly string[],
  { cluster, machine }: { cluster: Cluster; machine: Machine },
): Promise<string> {
  const colour = colours(machine)
  const topics = names
    .map((name) => {
      const { isInternal = false, partitions } = cluster.cache.topics.get(name) ?? {}
      return { name, partitions, isInternal: isInternalTopic({ name, isInternal }) }
    })
    .sort((a, b) => Number(a.isInternal) - Number(b.isInternal))
  const figures = await readFigures(cluster, names)
  const sheet = sheetOf(topics, [
    ['TOPIC', 'left', ({ name, isInternal }) => (isInternal ? colour.dim(name) : name)],
    ['PARTITIONS', 'right', ({ partitions }) => partitions?.length ?? '?'],
    ['REPLICAS', 'right', ({ partitions }) => partitions?.[0]?.replicas.length ?? '?'],
    ['RECORDS', 'right', ({ name }) => figures.records(name)],
    ['SIZE', 'right', ({ name }) => figures.size(name)],
  ])
  const expendable = ['REPLICAS', 'SIZE', 'PARTITIONS']
  return sheetText(sheet, machine, { expendable }) + colour.dim(figures.legend())
}
