/** Tells the user which partitions a reset of all topics hasn't covered. */
import { plural } from '../../../base/format.ts'
import { byTopic, comparePartitions, type TopicPartition } from '../../../client/topic-partition.ts'
import { describeLeftOut } from '../../../operations/groups/left-out.ts'
import { warnAboutData } from '../../output/data-warning.ts'
import { isKafkaScript, isOwnCommand } from '../../run/audience.ts'
import { commandName } from '../../run/machine.ts'
import type { Run } from '../requests.ts'

const groupsMax = 10

/** By group: the partitions of its topics in which it has no commit. */
export type LeftOut = Map<string, readonly TopicPartition[]>

export function warnAboutLeftOut(leftOut: LeftOut, { options, machine }: Run, tool: string): void {
  const isStreams = tool === 'streams-groups'
  const [all, named] = isStreams
    ? (['all-input-topics', 'input-topic'] as const)
    : (['all-topics', 'topic'] as const)
  if (!options.has(all) || options.has('from-file') || isKafkaScript(machine)) return
  const command = commandName(tool, machine)
  const affected = [...leftOut].filter(([, partitions]) => partitions.length > 0)
  for (const [group, unsorted] of affected.slice(0, groupsMax)) {
    const partitions = unsorted.toSorted(comparePartitions)
    const scope = [...byTopic(partitions)].map(
      ([topic, own]) => `--${named} ${topic}:${own.map(({ partition }) => partition).join(',')}`,
    )
    const them = partitions.length === 1 ? 'it' : 'them'
    const whose = leftOut.size > 1 ? ` for ${group} alone,` : ''
    // The short form has added that option itself.
    const instead = isOwnCommand(machine) ? '' : ` instead of --${all}`
    const hint = `To reset ${them}, run this again${whose} with "${scope.join(' ')}"${instead}.`
    // Without a commit, there is nothing to shift from, and the current offset would be the end.
    const hints = options.has('shift-by') || options.has('to-current') ? [] : [hint]
    warnAboutData(machine, command, describeLeftOut(group, partitions), ...hints)
  }
  if (affected.length > groupsMax) {
    const more = plural(affected.length - groupsMax, 'more group')
    warnAboutData(machine, command, `partitions without a commit are also left out in ${more}`)
  }
}
