/** `jackdaw share-groups archived`: prints or redrives a share group's archived records. */

import { plural } from '../../../base/format.ts'
import { OutputBuffer } from '../../../base/output-buffer.ts'
import { terminalText } from '../../../base/terminal-text.ts'
import type { Cluster } from '../../../client/cluster.ts'
import { refused } from '../../../compat/tool-error.ts'
import type { ConnectOptions } from '../../../inspect/connect-options.ts'
import {
  countOf,
  forgottenText,
  type OffsetRange,
  sameTopicText,
  sentTexts,
} from '../../../inspect/groups/deliveries.ts'
import { readRecords } from '../../../inspect/messages/records-at.ts'
import { recordOf } from '../../../inspect/messages/scan.ts'
import {
  chooseGivenUp,
  forgetGivenUp,
  type GivenUpChoice,
  portionsOf,
  sendGivenUp,
} from '../../../operations/groups/given-up.ts'
import { withNamedCluster } from '../../connect/cluster.ts'
import { openDecoder } from '../../connect/record-decoder.ts'
import { makeOutputFormatter } from '../../formatters/choice.ts'
import { shows } from '../../output/display.ts'
import { jsonLine } from '../../output/json.ts'
import type { Context } from '../../run/context.ts'
import type { Machine } from '../../run/machine.ts'
import { withoutStart } from '../../run/without-start.ts'

export type GivenUpOptions = ConnectOptions & {
  readonly topic?: string
  readonly sendTo?: string
  readonly sameTopic?: boolean
  readonly forget?: boolean
  readonly json?: boolean
  readonly output?: string
  readonly registry?: string
}

type Run = {
  readonly cluster: Cluster
  readonly machine: Machine
  readonly choice: GivenUpChoice
  readonly options: GivenUpOptions
}

/** The exit code is 1 if a broker does not answer, or if a record was not sent. */
export async function handleArchived(
  { machine }: Context,
  { group, places }: { readonly group: string; readonly places: readonly string[] },
  options: GivenUpOptions,
): Promise<number> {
  const { sendTo, forget = false, sameTopic = false, output } = options
  if (sendTo !== undefined && forget)
    throw refused(
      '--forget cannot be used with --send-to, which already forgets the records it sends',
    )
  if (sendTo === undefined && sameTopic) throw refused('--same-topic requires --send-to')
  if ((sendTo !== undefined || forget) && output !== undefined) {
    throw refused(
      '--output only applies to printed records\nUse --json to print the result as JSON.',
    )
  }
  const wanted = places.map(placeOf)
  return withNamedCluster(withoutStart(machine), options, async (cluster) => {
    const all = await chooseGivenUp(cluster, { group })
    const choice = { ...all, ranges: chosen(all.ranges, wanted, options) }
    const run = { cluster, machine, options, choice }
    const act = sendTo !== undefined ? send : forget ? forgetAll : print
    const problems = new Set([...all.missing, ...(await act(run))])
    for (const text of problems)
      machine.stderr.write(`jackdaw share-groups archived: ${terminalText(text)}\n`)
    return problems.size === 0 ? 0 : 1
  })
}

type Place = { readonly partition: number; readonly offset: bigint }

function placeOf(text: string): Place {
  const found = /^(\d{1,9}):(\d{1,18})$/.exec(text)
  if (found === null)
    throw refused(`a record must be PARTITION:OFFSET, such as 0:17, not "${text}"`)
  return { partition: Number(found[1]), offset: BigInt(found[2]!) }
}

function chosen(
  all: readonly OffsetRange[],
  places: readonly Place[],
  { topic }: GivenUpOptions,
): OffsetRange[] {
  const ranges = all.filter((range) => topic === undefined || range.topic === topic)
  if (places.length === 0) return ranges
  return places.map(({ partition, offset }) => {
    const [found, other] = ranges.filter(
      (each) =>
        each.partition === partition &&
        each.offset <= offset &&
        offset < each.offset + BigInt(each.count),
    )
    if (found === undefined) throw refused(`${partition}:${offset} is not an archived record`)
    if (other !== undefined)
      throw refused(
        `${partition}:${offset} matches records in several topics\nAdd --topic to choose one.`,
      )
    return { ...found, offset, count: 1 }
  })
}

async function print({ cluster, machine, choice, options }: Run): Promise<string[]> {
  const { group, ranges } = choice
  const { stdout, stderr } = machine
  const output = options.output ?? (shows('layout', machine) && !options.json ? 'pretty' : 'jsonl')
  const formatter = await makeOutputFormatter(output, machine)
  const decoder =
    output === 'pretty' || options.registry !== undefined
      ? await openDecoder(options, machine, (text) =>
          stderr.write(`jackdaw share-groups archived: ${terminalText(text)}\n`),
        )
      : null
  const out = new OutputBuffer()
  let printed = 0
  for (const { topic, records } of portionsOf(ranges)) {
    await readRecords(cluster, topic, records, async (matches) => {
      for (const match of matches) {
        const record = recordOf(topic, match)
        formatter.write(decoder === null ? record : await decoder.decode(record), out)
      }
      printed += matches.length
      stdout.write(out.take())
      return true
    })
  }
  const gone = countOf(ranges) - printed
  if (gone > 0) stderr.write(`${plural(gone, 'offset')} no longer had a record.\n`)
  if (ranges.length === 0 && shows('remarks', machine)) {
    stderr.write(`Share group ${terminalText(group)} has no archived records.\n`)
  }
  return []
}

async function send({ cluster, machine, choice, options }: Run): Promise<readonly string[]> {
  const { group, ranges } = choice
  const { sendTo: to = '', sameTopic: allowsSameTopic = false } = options
  if (!allowsSameTopic && ranges.some(({ topic }) => topic === to)) {
    throw refused(`${sameTopicText(to)}\nSpecify another topic, or add --same-topic.`)
  }
  const result = await sendGivenUp(cluster, { ...choice, to, allowsSameTopic })
  machine.stdout.write(
    options.json
      ? jsonLine({ version: 1, group, to, ...result })
      : `${terminalText(sentTexts(to, result).join(' '))}\n`,
  )
  return result.problems
}

async function forgetAll({ cluster, machine, choice, options }: Run): Promise<readonly string[]> {
  const result = await forgetGivenUp(cluster, choice)
  machine.stdout.write(
    options.json
      ? jsonLine({ version: 1, group: choice.group, ...result })
      : `${forgottenText(result)}\n`,
  )
  return result.problems
}
