import { momentForms, parseMoment } from '../../base/moment.ts'
import { keyOf } from '../../client/topic-partition.ts'
import { refused } from '../../compat/tool-error.ts'
import { describeNoOffsets, mayHideNames } from '../../inspect/hidden.ts'
import {
  previewReset,
  type ResetPreview,
  type ResetTarget,
  resetOffsets,
} from '../../operations/groups/reset.ts'
import type { Console, FormOptions } from './view.ts'

/** Moves a group's offsets, after a preview of the changes. */
export function resetForm({ cluster, clock, watch }: Console, group: string): FormOptions {
  let seen: { readonly asked: string; readonly preview: ResetPreview } | null = null
  let previews = 0
  return {
    title: `Reset offsets for ${group}`,
    fields: [
      {
        name: 'to',
        label: 'Reset to',
        text: 'earliest',
        hint: 'latest, 10m, 09:00, an offset, -100',
      },
      { name: 'topic', label: 'Topic', hint: "all of the group's topics" },
    ],
    readBasis() {
      const shown = watch.view.groups.find(({ id }) => id === group)
      return [shown?.members, shown?.state]
    },
    async preview(texts) {
      seen = null
      const number = ++previews
      const { to = '', topic = '' } = texts
      const target = targetOf(to.trim(), clock.now())
      const preview = await previewReset(cluster, { group, topic: topic.trim() || null, target })
      // Ignore the response if a later request has been sent.
      if (number === previews) seen = { asked: JSON.stringify(texts), preview }
      const rows = preview.rows.map(
        (row) => `${keyOf(row)}: ${row.committed ?? '-'} to ${row.offset}, ${row.text}`,
      )
      const refusal = preview.refusal === null ? [] : [preview.refusal]
      const total = rows.length === 0 ? [] : [`${group} would ${preview.effect}.`]
      // A small screen cuts the preview's end off.
      const all = [...refusal, ...preview.problems, ...total, ...rows]
      return all.length === 0
        ? [`The group ${describeNoOffsets(mayHideNames(cluster))}. Enter a topic.`]
        : all
    },
    async submit(texts) {
      // Throws if the text is invalid.
      targetOf((texts.to ?? '').trim(), clock.now())
      if (seen === null || seen.asked !== JSON.stringify(texts)) {
        throw refused('Wait for the preview.')
      }
      if (seen.preview.rows.length === 0) {
        throw refused('There is nothing to reset.')
      }
      await resetOffsets(cluster, seen.preview)
      const { effect, problems } = seen.preview
      return [`Reset ${group}: it will ${effect}.`, ...problems].join(' ')
    },
  }
}

/** A number is an offset. With a sign, it is a number of records to move forward or back. */
function targetOf(text: string, now: number): ResetTarget {
  if (text === 'earliest' || text === 'latest') return { to: text }
  if (/^[+-]\d{1,18}$/.test(text)) return { to: 'shift', by: BigInt(text) }
  if (/^\d{1,18}$/.test(text)) return { to: 'offset', offset: BigInt(text) }
  const time = parseMoment(text, now)
  if (time !== null) return { to: 'time', time }
  throw refused(`earliest, latest, an offset, +100, -100, or ${momentForms}`)
}
