/** Calls for records: search them, read one, produce one, and send records again. */

import { type FormatName, isFormatName } from '../../base/format-names.ts'
import { isDate } from '../../base/is-date.ts'
import type { Cluster } from '../../client/cluster.ts'
import { findKeyPartition } from '../../client/producer/key-partition.ts'
import { AbortedRecords, markOutcome } from '../../inspect/messages/aborted.ts'
import { isFollowing } from '../../inspect/messages/coverage.ts'
import { parseFailure } from '../../inspect/messages/dead-letter-formats.ts'
import { getCachedTopic } from '../../inspect/messages/existing-topic.ts'
import { followName } from '../../inspect/messages/follow-name.ts'
import { matchBytesMax, matchOf } from '../../inspect/messages/match.ts'
import { decodedView, messageView } from '../../inspect/messages/message-view.ts'
import { readDecoded, readRecords } from '../../inspect/messages/records-at.ts'
import { recordOf } from '../../inspect/messages/scan.ts'
import type { MessageFilter, MessageView, PartView } from '../../inspect/messages/types.ts'
import { produceMessage } from '../../operations/messages/produce.ts'
import { resendMessages } from '../../operations/messages/resend.ts'
import { ensureSameRecords } from '../../operations/shown-offsets.ts'
import type { Header } from '../../protocol/batch/headers.ts'
import { recordValue } from '../../protocol/batch/reader.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { withFormats } from '../../record-json/format-decoder.ts'
import { revealCharacters } from '../../record-json/json-escapes.ts'
import { jsonLayout } from '../../record-json/json-layout.ts'
import { fieldPaths, fieldTexts, pathSteps } from '../../record-json/json-path.ts'
import { encodeTyped } from '../../record-json/part-encodings.ts'
import { partFormats } from '../../record-json/part-formats.ts'
import type { RecordDecoder } from '../../record-json/record-view.ts'
import { mentionsTime } from '../../record-json/where-times.ts'
import type {
  FieldsInput,
  FormatChoice,
  FullRecord,
  MessageRow,
  MessageUpdate,
  PartFault,
  Produced,
  ProduceInput,
  RecordPlace,
  RowsInput,
  Written,
} from '../api.ts'
import { toWire } from '../wire.ts'
import type { CallTable } from './console.ts'
import { holdStream } from './held-streams.ts'
import type { FindRegistry } from './schema-calls.ts'
import type { Reply } from './web-server.ts'

/** The number of bytes of a key or value that a list shows. */
const rowBytesMax = 400
/** The page only shows the beginning of larger values. */
const recordBytesMax = 4 * 1024 * 1024
const lineWidth = 72
/** A live search that catches up waits for the page to take this many rows, and then skips. */
const pacedRowsMax = 100_000

export function messageCalls(cluster: Cluster, decoder: RecordDecoder, findRegistry: FindRegistry) {
  const chooseDecoder = ({ keyFormat, valueFormat }: FormatChoice) =>
    (keyFormat ?? valueFormat) === undefined
      ? decoder
      : withFormats(decoder, { key: findFormat(keyFormat), value: findFormat(valueFormat) })
  return {
    messages: {
      run: (input, reply) =>
        (isFollowing(input) ? follow : search)(cluster, input, {
          ...reply,
          decoder: chooseDecoder(input),
        }),
    },
    explainNoMatch: {
      async run(input, { signal }) {
        const { sampleNoMatch } = await import('../../inspect/messages/explain-matches.ts')
        const checksKeys = input.filter?.key !== undefined
        const sample = await sampleNoMatch(cluster, input, {
          decoder: chooseDecoder(input),
          signal,
          checksKeys,
        })
        if (sample?.isEmpty) return ['this range has no records']
        const binary = 'binary keys only match once you choose their format in the Key menu'
        // The page has a field for conditions, and no option.
        const reasons =
          sample?.reasons.map((reason) => reason.replace('matches --where ', 'matches ')) ?? []
        return sample?.hasBinaryKey ? [binary, ...reasons] : reasons
      },
    },
    recordLines: {
      async run(input, reply) {
        const { sendCsv, sendJsonLines } = await import('./save-records.ts')
        if (input.format === 'json') return sendJsonLines(cluster, input, reply)
        const steps = stepsOf(input.fields)
        return sendCsv(cluster, input, reply, { decoder: chooseDecoder(input), steps })
      },
    },
    fields: { run: (input) => findFields(cluster, input, decoder) },
    record: {
      run: (input) => readFullRecord(cluster, input, chooseDecoder(input)),
    },
    produce: {
      isChange: true,
      run: (input) => produce(cluster, input, findRegistry),
    },
    formats: {
      run: async () => ({
        keyFormat: decoder.formatNames?.key,
        valueFormat: decoder.formatNames?.value,
      }),
    },
    topicSchemas: {
      async run({ topic }) {
        const { readTopicSchemas } = await import('./encode-parts.ts')
        return readTopicSchemas(await findRegistry('read'), topic)
      },
    },
    resend: {
      isChange: true,
      run: async (request, { signal }) => {
        const { topic, topicId, records, targets = [], ...copyOptions } = request
        await ensureSameRecords(cluster, request)
        if (Object.keys(copyOptions).length > 0) {
          return resendMessages(cluster, request, { signal })
        }
        const { sendBack } = await import('../../operations/redrive/send-back.ts')
        return sendBack(cluster, { topic, topicId, records, targets }, { signal })
      },
    },
    previewSendBack: {
      run: async ({ to, topic, topicId, records }, { signal }) => {
        const request = { topic, topicId, records }
        if (to !== undefined)
          return resendMessages(
            cluster,
            { ...request, to: { topic: to }, isDryRun: true },
            { signal },
          )
        const { sendBack } = await import('../../operations/redrive/send-back.ts')
        return sendBack(cluster, request, { signal, isDryRun: true })
      },
    },
  } satisfies Partial<CallTable>
}

/** Writes nothing unless both the key and the value fit their schemas or formats. */
async function produce(
  cluster: Cluster,
  input: ProduceInput,
  findRegistry: FindRegistry,
): Promise<Produced> {
  const { topic, topicId, partition } = input
  const parts = { key: bytesOf(input.key), value: bytesOf(input.value) }
  let headers: readonly Header[] = input.headers.map(({ key, value }) => ({
    key,
    value: bytesOf(value),
  }))
  const faults: PartFault[] = []
  for (const side of ['key', 'value'] as const) {
    const written = input[side]
    if (written?.format !== undefined) {
      const encoded = encodeTyped(side, parseFormatName(written.format), written.text)
      if ('fault' in encoded) faults.push({ side, path: null, text: encoded.fault })
      else parts[side] = encoded.bytes
    }
    if (written?.schema === undefined) continue
    const { encodePart } = await import('./encode-parts.ts')
    const encoded = await encodePart(await findRegistry('write'), { topic, side, written, headers })
    if ('fault' in encoded) faults.push(encoded.fault)
    else [parts[side], headers] = [encoded.bytes, encoded.headers]
  }
  if (faults.length > 0) return { faults }
  return produceMessage(cluster, { topic, topicId, partition, ...parts, headers })
}

/** A browser can't name a schema file, because it must not read the server's files. */
function parseFormatName(name: string): FormatName {
  if (isFormatName(name)) return name
  throw new KafkaError('INVALID_REQUEST', `there is no format "${name}"`)
}

const findFormat = (name: string | undefined) =>
  name === undefined ? undefined : partFormats[parseFormatName(name)]

/** How long a live search keeps its connection if other requests need one. */
const turnMs = 500

/** Searches until the page leaves or has had its turn. It then continues at its last bookmark. */
function follow(
  cluster: Cluster,
  input: RowsInput,
  reply: Reply<MessageUpdate> & { readonly decoder: RecordDecoder },
): Promise<MessageUpdate> {
  return holdStream('live', async (isCrowded) => {
    const turn = new AbortController()
    reply.signal.addEventListener('abort', () => turn.abort())
    let hasBookmark = false
    const send = (update: MessageUpdate) => {
      hasBookmark ||= update.bookmark !== undefined
      return reply.send(update)
    }
    const { clock } = cluster.settings.host
    const check = (): void => {
      if (hasBookmark && isCrowded()) turn.abort()
      else cancel = clock.schedule(turnMs, check)
    }
    let cancel = clock.schedule(turnMs, check)
    try {
      await search(cluster, input, { ...reply, send, signal: turn.signal })
      return { found: [] }
    } finally {
      cancel()
    }
  })
}

/** Searches records. While the page is busy, collects new matches and sends them together. */
async function search(
  cluster: Cluster,
  { fields, ...query }: RowsInput,
  { signal, send, decoder }: Reply<MessageUpdate> & { readonly decoder: RecordDecoder },
): Promise<MessageUpdate> {
  const { text = '', where = [] } = query.filter ?? {}
  const filter = text === '' && where.length === 0 ? null : query.filter!
  const steps = stepsOf(fields)
  const isLive = isFollowing(query)
  const waitingMax = query.limit ?? Number.POSITIVE_INFINITY
  let waiting: MessageRow[] = []
  let update: Omit<MessageUpdate, 'found'> | null = null
  let sending: Promise<void> | null = null
  const sendAll = async () => {
    while (update !== null) {
      const next: MessageUpdate = { ...update, found: waiting }
      waiting = []
      update = null
      await send(next)
    }
    sending = null
  }
  const queue = (more: Omit<MessageUpdate, 'found'>) => {
    update = { ...update, ...more }
    sending ??= sendAll()
  }
  /** Live rows leave together with their bookmark, so that a lost connection can't part them. */
  let held = { rows: [] as MessageRow[], skipped: 0 }
  let released = 0
  const release = (more: Pick<MessageUpdate, 'bookmark' | 'progress'>) => {
    waiting = waiting.concat(held.rows)
    const late = Math.max(0, waiting.length - waitingMax)
    waiting = waiting.slice(late)
    const skipped = (update?.skipped ?? 0) + held.skipped + late
    released += held.rows.length
    held = { rows: [], skipped: 0 }
    queue({ ...more, skipped })
  }
  const result = await followName(
    cluster,
    { ...query, partBytesMax: filter === null && steps.length === 0 ? rowBytesMax : matchBytesMax },
    {
      signal,
      decoder,
      timeZone: where.some(mentionsTime)
        ? Intl.DateTimeFormat().resolvedOptions().timeZone
        : undefined,
      onFound: (messages, { skipped }) => {
        held = { rows: messages.map((each) => rowOf(each, filter, steps, isLive)), skipped }
        if (!isLive) release({})
      },
      onAdvance: async (bookmark, progress) => {
        release({ bookmark: toWire(bookmark), progress })
        if (released <= pacedRowsMax) await sending
      },
      onTopicChange: (topicChange) => {
        waiting = []
        update = null
        queue({ topicChange })
      },
      onProgress: (progress) => queue({ progress }),
    },
  )
  await sending
  return { found: [], result }
}

function stepsOf(paths: readonly string[]): string[][] {
  return paths.map((path) => {
    const steps = pathSteps(path)
    if (steps !== null) return steps
    throw new KafkaError(
      'INVALID_REQUEST',
      `a field must be a path such as $.customer.city, not "${path}"`,
    )
  })
}

async function findFields(
  cluster: Cluster,
  { topic, records }: FieldsInput,
  decoder: RecordDecoder,
): Promise<string[]> {
  const values: string[] = []
  await readRecords(cluster, topic, records, async (matches) => {
    for (const match of matches) {
      const { cursor } = await decoder.decode(recordOf(topic, match))
      values.push(Buffer.from(recordValue(cursor) ?? []).toString())
    }
    return true
  })
  return fieldPaths(values)
}

function rowOf(
  message: MessageView,
  filter: MessageFilter | null,
  fields: readonly (readonly string[])[],
  isLive: boolean,
): MessageRow {
  const { partition, offset, timestamp, key, value } = message
  const match = filter === null ? null : matchOf(message, filter)
  return {
    ...(message.isAborted && { isAborted: true }),
    // A live row is sent once, so its label would outlast the transaction.
    ...(message.isUnstable && !isLive && { isUnstable: true }),
    partition,
    offset: String(offset),
    timestamp: Number(timestamp),
    ...(!isDate(timestamp) && { rawTimestamp: String(timestamp) }),
    key: shortText(key),
    value: shortText(value),
    ...(value?.schema !== undefined && { schema: value.schema }),
    ...(fields.length > 0 && {
      fields: fieldTexts(value?.text ?? '', fields).map((text) =>
        value?.isCut ? '?' : (text?.slice(0, rowBytesMax) ?? null),
      ),
    }),
    ...(match !== null && { match }),
  }
}

function shortText(part: PartView | null): string | null {
  if (part === null) return null
  return part.kind === 'binary'
    ? `0x${Buffer.from(part.text, 'base64').subarray(0, rowBytesMax).toString('hex')}`
    : revealCharacters(part.text.slice(0, rowBytesMax))
}

async function readFullRecord(
  cluster: Cluster,
  place: RecordPlace,
  decoder: RecordDecoder,
): Promise<FullRecord> {
  const found = await readDecoded(cluster, place, decoder)
  if (found === null) {
    const text = `no record at offset ${place.offset} of partition ${place.partition}; it may have been deleted`
    throw new KafkaError('OFFSET_OUT_OF_RANGE', text)
  }
  const { message, decoded, problem, isTransactional } = found
  const outcome = isTransactional
    ? await new AbortedRecords(cluster).findOutcome(place, place.offset)
    : 'committed'
  const { key, value } = decodedView(message, decoded, recordBytesMax)
  const { partitions } = getCachedTopic(cluster, place.topic)
  return {
    ...markOutcome(messageView(message, recordBytesMax), outcome),
    keyPartition:
      message.key &&
      findKeyPartition(cluster.settings.partitioning, partitions.length, message.key),
    origin: parseFailure(message.headers)?.origin ?? null,
    layouts: { key: layoutOf(key), value: layoutOf(value) },
    schemas: { key: decoded.keySchema ?? null, value: decoded.schema ?? null },
    schemaOrigins: {
      key: restorable(key, decoded.origins?.key),
      value: restorable(value, decoded.origins?.value),
    },
    formats: { key: decoded.keyFormat ?? null, value: decoded.valueFormat ?? null },
    problem,
  }
}

/** Text that was cut, or that is shown in base64, can't be edited and encoded again. */
const restorable = (part: PartView | null, describeOrigin?: () => string): string | null =>
  part === null || part.isCut || part.kind === 'binary' ? null : (describeOrigin?.() ?? null)

function layoutOf(part: PartView | null): string | null {
  if (part?.kind === 'json' && !part.isCut) return jsonLayout(part.text, lineWidth).join('\n')
  return part?.schema === undefined ? null : part.text
}

function bytesOf(written: Written | null): Uint8Array | null {
  if (written === null) return null
  const { text, isHex } = written
  if (!isHex) return Buffer.from(text)
  const digits = text.replaceAll(/\s/g, '')
  if (/^([\da-f]{2})*$/i.test(digits)) return Buffer.from(digits, 'hex')
  throw new KafkaError('INVALID_REQUEST', 'bytes must be pairs of hexadecimal digits')
}
