/** Encodes keys and values with their schemas, on the path from the input to records. */
import { isUtf8 } from 'node:buffer'
import { decodeHeaders } from '../../../protocol/batch/headers.ts'
import { spanWidth } from '../../../protocol/batch/spans.ts'
import { convertParts } from '../../../record-input/converted-parts.ts'
import type { Doubt, OnDoubt } from '../../../record-input/doubt.ts'
import { EncodingAdvice } from '../../../record-input/encodings.ts'
import { rejectRecord, rejectWithAdvice } from '../../../record-input/input-error.ts'
import { packEach, RecordPacker } from '../../../record-input/packed-records.ts'
import type { SchemaSteps } from '../../../record-input/parser.ts'
import type { Taken } from '../../../record-input/parts.ts'
import { kafkaException } from '../../../record-input/reader.ts'
import { readPart } from '../../../record-input/stages.ts'
import { AdvisedError } from '../../../record-json/advised-error.ts'
import type { WrittenRecord } from '../../../record-json/record-json.ts'
import { RecordEncoder, RecordError } from '../../../registry/client/encode-record.ts'
import type { Targets } from '../../../registry/client/targets.ts'
import { createTypedFormatter } from '../../../registry/client/typed-cells.ts'
import { type ImplausibleDate, watchDates } from '../../../schemas/avro/encode.ts'
import { createCellChecks, createKeyReader } from './cell-checks.ts'

export function createSchemaSteps(
  targets: Targets,
  onDoubt: OnDoubt,
  advice = new EncodingAdvice(),
): SchemaSteps & { readonly encoder: RecordEncoder } {
  const { schema, message } = targets.value
  const isConditional = schema?.parsed.type === 'JSON'
  const encoder = new RecordEncoder(targets)
  const packer = new RecordPacker()
  const encode = (line: number, work: () => WrittenRecord): WrittenRecord => {
    try {
      return watchDates(work, (date) => onDoubt(doubtDate(line, date)))
    } catch (error) {
      throw rejectLine(line, error as Error)
    }
  }
  return {
    encoder,
    jsonParts: convertParts((json, line) => {
      if (!isUtf8(json)) throw advice.reject(line)
      return encode(line, () => encoder.encode(json.toString()))
    }),
    stage: (taken, lines) =>
      packEach(packer, { count: taken.slices.count, fault: taken.fault }, (i) =>
        packer.add(
          encode(lines[i]!, () => encoder.encodeBare(readRecord(taken, i))),
          lines[i]!,
        ),
      ),
    createFormatter:
      schema &&
      ((names) => createTypedFormatter(names, schema.parsed.codec, message, { isConditional })),
    readKey: targets.key.schema && createKeyReader(targets.key.schema.parsed.codec),
    createChecks:
      schema &&
      ((names, format) =>
        createCellChecks(names, format, schema.parsed.codec, { message, isConditional })),
  }
}

const doubtDate = (line: number, { field, number, meaning, form }: ImplausibleDate): Doubt => ({
  kind: `date in ${field}`,
  problem: `line ${line} has the number ${number}${field && ` in "${field}"`}, which its schema reads as ${meaning}`,
  advice: `If that is wrong, write it as ${form}.`,
})

function readRecord({ slices, partitions }: Taken, index: number): WrittenRecord {
  const { spans, headers: bytes = slices.source, timestamps } = slices
  const at = index * spanWidth
  return {
    key: readPart(slices, index, 'key'),
    value: readPart(slices, index, 'value'),
    headers: decodeHeaders(
      { bytes, position: spans[at + 5]!, end: spans[at + 6]! },
      spans[at + 4]!,
    ),
    timestamp: timestamps?.[index] ?? null,
    partition: partitions?.[index] ?? null,
  }
}

function rejectLine(line: number, error: Error): Error {
  if (!(error instanceof RecordError)) {
    // Advice on another --input format doesn't hold with a schema.
    const reason =
      error instanceof AdvisedError ? new AdvisedError(error.withoutInputAdvice) : error
    return rejectRecord(line, reason)
  }
  const text = `Line ${line} ${error.message}`
  return error.namesOption ? rejectWithAdvice(text) : kafkaException(text)
}
