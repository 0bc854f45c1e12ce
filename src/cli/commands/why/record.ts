/** `jackdaw why orders 0:17`: which groups have read past a record. */

import { terminalText } from '../../../base/terminal-text.ts'
import { listOffsets } from '../../../client/admin/offsets.ts'
import { recordTimes } from '../../../client/admin/record-times.ts'
import { noSuchTopic } from '../../../client/admin/topics.ts'
import { describeMissingDetail } from '../../../client/details.ts'
import { orThrow } from '../../../client/result.ts'
import { keyOf } from '../../../client/topic-partition.ts'
import { Unanswered } from '../../../client/unavailable.ts'
import { refused } from '../../../compat/tool-error.ts'
import type { ConnectOptions } from '../../../inspect/connect-options.ts'
import { readReverted, skipReverted } from '../../../inspect/lag/reverted.ts'
import { describeGaps, Gaps } from '../../../inspect/why/gaps.ts'
import { isoText, passageLines, passageText } from '../../../inspect/why/passage-text.ts'
import { type Passage, passagesOf } from '../../../inspect/why/passages.ts'
import { warnAboutData } from '../../output/data-warning.ts'
import { jsonLine } from '../../output/json.ts'
import { formatNotes } from '../../output/table.ts'
import { formatTime } from '../../output/times.ts'
import type { Context } from '../../run/context.ts'
import { withExaminedCluster } from './connect.ts'
import { listMissing } from './missing.ts'

/** Exits with 0 if there are groups and all have read past it, or 2 if some are unknown. */
export async function whyRecord(
  context: Context,
  { name: topic, place }: { readonly name: string; readonly place: string },
  { json = false, ...options }: ConnectOptions & { readonly json?: boolean },
): Promise<number> {
  const found = /^(\d{1,9}):(\d{1,18})$/.exec(place)
  if (found === null) throw refused(`expected PARTITION:OFFSET, such as 0:17, not "${place}"`)
  const at = { topic, partition: Number(found[1]), offset: BigInt(found[2]!) }
  return withExaminedCluster(context.machine, options, async (cluster, machine) => {
    cluster.details.doWithout()
    cluster.outages.treatMissingAsDeleted()
    const since = machine.clock.monotonic()
    await cluster.metadata([topic])
    const known = cluster.cache.topics.get(topic)?.partitions ?? []
    if (known.length === 0) throw refused(await noSuchTopic(cluster, topic))
    if (at.partition >= known.length) {
      throw refused(`${topic} has no partition ${at.partition}`)
    }
    const end = { ...at, spec: 'latest' as const }
    const { offset } = orThrow((await listOffsets(cluster, [end])).get(end)!)
    if (at.offset >= offset) {
      throw refused(
        `that record doesn't exist yet: the log end offset of ${keyOf(at)} is ${offset}`,
      )
    }
    const reverted = (await readReverted(cluster, [at])).get(keyOf(at))
    if (skipReverted(reverted, at.offset) > at.offset) {
      throw refused(`${topic} ${place} was removed when the cluster was reverted to its checkpoint`)
    }
    const time = (await recordTimes(cluster, [at])).get(at)
    const written = time?.ok && time.value !== null ? Number(time.value) : null
    const writtenAt = written === null ? null : isoText(written)
    const gaps = new Gaps()
    const passages = await passagesOf(cluster, at, { gaps })
    const limits = describeGaps(gaps.list())
    if (json) {
      const groups = passages.map(({ isByMember: _, ...each }) => ({
        ...each,
        at: each.at === null ? null : isoText(each.at),
      }))
      machine.stdout.write(
        jsonLine({ version: 1, ...at, writtenAt, groups, ...listMissing(gaps.list()) }),
      )
    } else {
      const fate =
        time?.ok === false && time.error instanceof Unanswered
          ? "couldn't be read in time"
          : written === null
            ? 'was deleted or is unreadable'
            : `was written at ${formatTime(written, machine, { hasMs: true })}`
      const describe = (passage: Passage) =>
        passageText(passage, at.offset, (moment) => formatTime(moment, machine))
      const lines = [
        `${keyOf(at)} at ${at.offset} ${fate}.`,
        ...(passages.length === 0 && limits.length > 0 ? [] : passageLines(passages, describe)),
        ...limits,
      ]
      machine.stdout.write(formatNotes(lines.map(terminalText), machine))
    }
    for (const missing of cluster.details.listUnanswered(since))
      warnAboutData(machine, 'jackdaw why', describeMissingDetail(missing))
    if (passages.some(({ hasPassed }) => !hasPassed)) return 1
    return limits.length > 0 ? 2 : passages.length > 0 ? 0 : 1
  })
}
