/** Forms that change the cluster, or go to a place in it. */

import { bytesText, formatRecordsMax, plural } from '../../base/format.ts'
import { isFormatName } from '../../base/format-names.ts'
import { momentForms, momentText, parseMoment } from '../../base/moment.ts'
import { createTopics } from '../../client/admin/topics.ts'
import type { Cluster } from '../../client/cluster.ts'
import { findKeyPartition } from '../../client/producer/key-partition.ts'
import { orThrow } from '../../client/result.ts'
import { refused } from '../../compat/tool-error.ts'
import { getCachedTopic } from '../../inspect/messages/existing-topic.ts'
import { readMessage } from '../../inspect/messages/records-at.ts'
import type { MessageView, PartView } from '../../inspect/messages/types.ts'
import { stopsAtNewerText } from '../../inspect/removal-text.ts'
import type { TopicView } from '../../inspect/types.ts'
import { produceMessage } from '../../operations/messages/produce.ts'
import {
  addPartitions,
  previewRecords,
  type RecordsPreview,
  removeRecords,
} from '../../operations/removal.ts'
import type { Header } from '../../protocol/batch/headers.ts'
import { encodeTyped } from '../../record-json/part-encodings.ts'
import type { RecordDecoder } from '../../record-json/record-view.ts'
import type { Side } from '../../registry/client/frames.ts'
import type { Console, FormOptions } from './view.ts'

export function createTopicForm({ cluster }: Console): FormOptions {
  return {
    title: 'Create a topic',
    fields: [
      { name: 'name', label: 'Name' },
      { name: 'partitions', label: 'Partitions', hint: 'broker default' },
      { name: 'replicas', label: 'Replicas', hint: 'broker default' },
    ],
    async submit({ name = '', partitions = '', replicas = '' }) {
      const topic = {
        name: name.trim(),
        partitions: countOf(partitions, 'Partitions'),
        replicationFactor: countOf(replicas, 'Replicas'),
      }
      const results = await createTopics(cluster, [topic], { timeoutMs: 10_000 })
      orThrow(results.get(topic.name)!)
      return `Created topic ${topic.name}.`
    },
  }
}

export function addPartitionsForm(
  { cluster }: Console,
  { name, topicId, partitions }: TopicView,
): FormOptions {
  return {
    title: `Add partitions to ${name}`,
    fields: [{ name: 'count', label: 'Partitions', hint: `currently ${partitions}` }],
    async preview() {
      return ["Existing keys may map to a different partition. You can't remove partitions later."]
    },
    async submit({ count = '' }) {
      const wanted = countOf(count, 'Partitions')
      if (wanted <= partitions)
        throw refused(
          `The topic already has ${plural(partitions, 'partition')}. Enter a higher number.`,
        )
      await addPartitions(cluster, { topic: name, topicId, count: wanted })
      return `${name} now has ${wanted} partitions.`
    },
  }
}

/** Deletes the records that the last preview has counted. */
export function emptyForm(
  { cluster, clock }: Console,
  { name: topic, topicId }: TopicView,
): FormOptions {
  let seen: { readonly asked: string; readonly preview: RecordsPreview } | null = null
  let previews = 0
  return {
    title: `Delete records from ${topic}`,
    fields: [{ name: 'time', label: 'Older than', hint: 'all, or 10m, 2h, 2026-12-01T09:00' }],
    async preview({ time = '' }) {
      seen = null
      const number = ++previews
      if (time.trim() === '') return ['Enter "all" or a time.']
      const olderThan = time.trim() === 'all' ? null : parseMoment(time.trim(), clock.now())
      if (olderThan === null && time.trim() !== 'all') return [`all, or ${momentForms}`]
      const preview = await previewRecords(cluster, { topic, topicId, olderThan })
      // The form doesn't show the answer to an earlier request.
      if (number === previews) seen = { asked: time, preview }
      const before = olderThan === null ? '' : ` from before ${momentText(olderThan)}`
      const effect = `This deletes ${formatRecordsMax(preview.records)}${before} and can't be undone.`
      return olderThan === null ? [effect] : [effect, stopsAtNewerText]
    },
    async submit({ time = '' }) {
      if (seen === null || seen.asked !== time) throw refused('Wait for the preview.')
      await removeRecords(cluster, seen.preview)
      return `Deleted ${formatRecordsMax(seen.preview.records)} from ${topic}.`
    },
  }
}

/** −1 stands for the broker's default. */
function countOf(text: string, label: string): number {
  if (text.trim() === '') return -1
  if (/^[1-9]\d{0,5}$/.test(text.trim())) return Number(text)
  throw refused(`${label} must be a positive integer, not "${text}"`)
}

type WrittenTo = {
  readonly topic: string
  /** The topic that the screen shows. */
  readonly topicId?: string | undefined
  /**
   * The record that is written again. Fields that the user does not change keep its exact bytes.
   */
  readonly like?: MessageView
  /** Replaces the console's decoder. Typed parts are written in its formats. */
  readonly decoder?: RecordDecoder
}

export function produceForm(
  { cluster, findSubjects, decoder: usualDecoder }: Console,
  { topic, topicId, like, decoder = usualDecoder }: WrittenTo,
): FormOptions {
  const findFormat = (side: Side) => {
    const name = decoder?.formatNames?.[side] ?? ''
    // A part that doesn't fit the format is shown as text, and is edited as text.
    const isMisfit = textOf(like?.[side]) !== null
    return isFormatName(name) && !isMisfit ? name : 'string'
  }
  const addFormat = (label: string, side: Side) =>
    findFormat(side) === 'string' ? label : `${label} (${findFormat(side)})`
  const encode = (side: Side, text: string) => {
    const encoded = encodeTyped(side, findFormat(side), text)
    if ('fault' in encoded) throw refused(encoded.fault)
    return encoded.bytes
  }
  const texts = {
    key: textOf(like?.key) ?? '',
    value: textOf(like?.value) ?? '',
    headers: headersText(like?.headers ?? []) ?? '',
  }
  const headersHint = like?.headers.length
    ? `${like.headers.length} from the original record`
    : null
  const kept = like === undefined ? '' : String(like.partition)
  let subjects: Promise<readonly Side[]> | undefined
  let original: Promise<string[]> | undefined
  return {
    title: `Produce a record to ${topic}`,
    fields: [
      {
        name: 'key',
        label: addFormat('Key', 'key'),
        text: texts.key,
        hint: hintOf(like?.key) ?? 'none',
      },
      {
        name: 'value',
        label: addFormat('Value', 'value'),
        text: texts.value,
        hint: hintOf(like?.value) ?? (findFormat('value') === 'string' ? valueHint : ''),
      },
      {
        name: 'headers',
        label: 'Headers',
        text: texts.headers,
        hint: headersHint ?? 'name=value, name=value',
      },
      {
        name: 'partition',
        label: 'Partition',
        text: kept,
        hint: 'chosen by key',
        follow: ({ key }) => (key === texts.key ? kept : ''),
      },
    ],
    async preview(fields) {
      const isCopied = like !== undefined && fields.key === texts.key && fields.partition === kept
      if (isCopied) original ??= describePlacement(cluster, like)
      const placement = isCopied ? await original! : []
      subjects ??= findSubjects?.(topic)
      // The registry may be slow, and an unchanged part keeps its bytes.
      const typed = (['key', 'value'] as const).filter(
        (side) => fields[side] !== texts[side] && findFormat(side) === 'string',
      )
      const encoded = typed.length === 0 ? [] : ((await subjects) ?? [])
      const hints = typed.flatMap((side) =>
        encoded.includes(side)
          ? `The registry has the subject ${topic}-${side}, but this form writes plain text. To encode the ${side}, use "jackdaw produce" with ${side === 'key' ? '--key-schema' : '--schema'} latest.`
          : [],
      )
      return [...placement, ...hints]
    },
    async submit({ key = '', value = '', headers = '', partition: number = '' }) {
      if (!/^\d{0,9}$/.test(number.trim()))
        throw refused(`Partition must be a number, not "${number}"`)
      const old = like === undefined ? null : await readMessage(cluster, like)
      // After a rollback, another record can have its offset.
      if (like !== undefined && old?.timestamp !== like.timestamp) {
        throw refused('The record no longer exists.')
      }
      const { partition, offset, problem } = await produceMessage(cluster, {
        topic,
        topicId,
        partition: number.trim() === '' ? null : Number(number),
        key: old !== null && key === texts.key ? old.key : key === '' ? null : encode('key', key),
        value: old !== null && value === texts.value ? old.value : encode('value', value),
        headers: old !== null && headers === texts.headers ? old.headers : headersOf(headers),
      })
      return (
        problem ??
        `Produced to partition ${partition}${offset === null ? '' : `, offset ${offset}`}.`
      )
    },
  }
}

async function describePlacement(cluster: Cluster, like: MessageView): Promise<string[]> {
  const key = (await readMessage(cluster, like))?.key
  const { length } = getCachedTopic(cluster, like.topic).partitions
  const chosen = key ? findKeyPartition(cluster.settings.partitioning, length, key) : null
  return chosen === null || chosen === like.partition
    ? []
    : [
        `The original is in partition ${like.partition}, but the partitioner would choose ${chosen} for its key.`,
      ]
}

const valueHint = 'text or JSON'

/** Longer texts cannot be edited in one line. */
const textMax = 4000

/** Null if a field cannot show the value. */
function textOf(part: PartView | null | undefined): string | null {
  if (part == null || part.kind === 'binary' || part.isCut || part.text.length > textMax)
    return null
  // Changed JSON would be written without the schema.
  if (part.schema !== undefined) return null
  return part.text.replaceAll(/\s*\n\s*/g, ' ')
}

/** Describes the value that an empty field keeps. Null if an empty field means no value. */
function hintOf(part: PartView | null | undefined): string | null {
  if (part === undefined || textOf(part) !== null) return null
  return part === null
    ? 'null, as in the original record'
    : `${bytesText(part.size)} from the original record`
}

function headersText(headers: MessageView['headers']): string | null {
  const texts = headers.map(({ key, value }) => ({ key, text: textOf(value) }))
  if (texts.some(({ text }) => text === null)) return null
  return texts.map(({ key, text }) => `${key}=${text}`).join(', ')
}

function headersOf(text: string): Header[] {
  if (text.trim() === '') return []
  return text.split(/\s*,\s*(?=[^,=]+=)/).map((part) => {
    const equals = part.indexOf('=')
    if (equals > 0)
      return { key: part.slice(0, equals).trim(), value: Buffer.from(part.slice(equals + 1)) }
    throw refused(`a header must be name=value, not "${part}"`)
  })
}

export function goToForm({ clock }: Console, goTo: (time: number) => void): FormOptions {
  return {
    title: 'Jump to a time',
    isForView: true,
    fields: [{ name: 'time', label: 'Time', hint: '10m, 2h, 2026-12-01T09:00' }],
    async submit({ time = '' }) {
      const moment = parseMoment(time.trim(), clock.now())
      if (moment === null) {
        throw refused(`Time must be ${momentForms}`)
      }
      goTo(moment)
      return `Showing records since ${momentText(moment)}. Press G for the newest.`
    },
  }
}
