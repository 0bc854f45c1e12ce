/**
 * Assembles the path from the input to records. A cutter finds the pieces, a parser gives their
 * keys, values and headers as byte ranges, and a stage for each option adjusts those.
 */
import { refused } from '../../../compat/tool-error.ts'
import type { Head } from '../../../host/look-ahead.ts'
import type { Input } from '../../../host/stdio.ts'
import type { CreateFormatter } from '../../../record-input/csv/row-cutter.ts'
import { createCutter, createKcatParts } from '../../../record-input/cutters.ts'
import type { OnDoubt } from '../../../record-input/doubt.ts'
import { JsonParts } from '../../../record-input/json-parts.ts'
import type { KeySeparator } from '../../../record-input/key-separator.ts'
import { packedParts } from '../../../record-input/packed-records.ts'
import type { Cutter, LateParts, Parts } from '../../../record-input/parts.ts'
import { kafkaException } from '../../../record-input/reader.ts'
import {
  addHeaders,
  addKey,
  nullEmptyParts,
  type Stage,
  withStages,
} from '../../../record-input/stages.ts'
import { valueParts } from '../../../record-input/value-parts.ts'
import type { Invocation } from '../../run/invocation.ts'
import type { OpenInput } from './input.ts'
import type { LineReader } from './line-reader.ts'
import type { OwnJsonWarning } from './own-json.ts'
import type { ProducePlan } from './plan.ts'
import type { Summary } from './summary.ts'

/** The check and the feed each read the input from its start, with a new cutter and parser. */
export interface Source {
  readonly input: Input
  /** The beginning of `input`, if it has been read already. */
  readonly head?: Head | undefined
  /** The cutter throws once an unfinished record is certain to exceed `recordBytesMax`. */
  makeCutter(recordBytesMax?: number): Cutter
  makeParts(): Parts | LateParts
}

export interface SourceOptions {
  readonly plan: ProducePlan
  readonly invocation: Invocation
  readonly lineReader: LineReader
  readonly separator: KeySeparator | null
  readonly ownJson: OwnJsonWarning | null
  readonly summary: Summary
  readonly onDoubt: OnDoubt
}

/** What a schema contributes. */
export interface SchemaSteps {
  /** Parses and encodes JSON that may be records or bare values. */
  makeJsonParts(): Parts
  /** Encodes keys and values that are text. */
  makeStage(): Stage
  readonly createFormatter: CreateFormatter | undefined
}

export async function createSource(
  opened: OpenInput,
  options: SourceOptions,
  schema?: SchemaSteps,
): Promise<Source> {
  const { input, head } = opened
  const [makeCutter, makeParts] = await Promise.all([
    prepareCutter(opened, options, schema),
    prepareParts(opened, options, schema),
  ])
  return { input, head, makeCutter, makeParts }
}

async function prepareCutter(
  { reading }: OpenInput,
  { plan, invocation, separator, onDoubt }: SourceOptions,
  schema: SchemaSteps | undefined,
): Promise<Source['makeCutter']> {
  const { encoding, key } = plan.input
  if (reading.format === 'csv' && reading.table !== null) {
    const { RowCutter } = await import('../../../record-input/csv/row-cutter.ts')
    const keyField = key.kind === 'field' ? key.name : undefined
    const rows = { table: reading.table, keyField, createFormatter: schema?.createFormatter }
    return (limit) => new RowCutter({ ...rows, limit, onDoubt })
  }
  // Kafka's tool replaces invalid UTF-8 without a message.
  let isWarned = invocation.presentation.isKafkaScript
  const onReplaced = (line: number) => {
    if (encoding !== undefined)
      throw kafkaException(`Line ${line} is not valid UTF-8; check --input-encoding`)
    if (isWarned) return
    isWarned = true
    invocation.presentation.warn(
      `line ${line} is not UTF-8, so invalid bytes become U+FFFD (--input-encoding sets the encoding: latin1, windows-1252, bytes)`,
    )
  }
  const isText = encoding !== 'bytes'
  return (limit) => createCutter(reading, { limit, isText, onReplaced, separator, onDoubt })
}

async function prepareParts(
  opened: OpenInput,
  options: SourceOptions,
  schema: SchemaSteps | undefined,
): Promise<Source['makeParts']> {
  const { format } = opened.reading
  const { plan, summary } = options
  const { fixedKey, headers, isEmptyNull, formats } = plan
  const makeKeyStage = await prepareKeyStage(opened, options)
  const encoding =
    (formats.key ?? formats.value) && (await import('../../../record-input/part-encoding.ts'))
  return () => {
    const parts = makeBaseParts(opened, options, schema)
    const stages = [
      summary.makeStage(),
      makeKeyStage?.(),
      fixedKey !== undefined && addKey(Buffer.from(fixedKey)),
      isEmptyNull && nullEmptyParts,
      headers.length > 0 && addHeaders(headers),
      format !== 'records' && schema?.makeStage(),
      ...(['key', 'value'] as const).map((side) => {
        const name = formats[side] ?? 'string'
        return name !== 'string' && encoding?.encodeParts(side, name)
      }),
    ].filter((stage) => typeof stage === 'function')
    if (stages.length === 0) return parts
    if ('isLate' in parts)
      throw refused("--key-format and --value-format don't work with this reader")
    return withStages(parts, stages)
  }
}

function makeBaseParts(
  { reading }: OpenInput,
  { lineReader, ownJson }: SourceOptions,
  schema: SchemaSteps | undefined,
): Parts | LateParts {
  switch (reading.format) {
    case 'argument':
    case 'whole':
    case 'csv':
      return packedParts
    case 'records':
      return schema?.makeJsonParts() ?? ownJson?.watch(new JsonParts()) ?? new JsonParts()
    case 'kcat':
      return createKcatParts()
    default:
      return lineReader.makeParts?.() ?? valueParts
  }
}

async function prepareKeyStage(
  { reading: { key, format } }: OpenInput,
  { plan, separator, onDoubt }: SourceOptions,
): Promise<(() => Stage) | null> {
  if (key.kind === 'field' && format !== 'csv') {
    const { takeKeyField } = await import('../../../record-input/key-field.ts')
    return () => takeKeyField(key.name)
  }
  const isConfirmed = plan.input.isStated && (plan.input.format === 'plain' || format === 'whole')
  const confirmation = format === 'whole' ? '--input file' : '--input plain'
  return separator && (() => separator.createStage(isConfirmed ? () => {} : onDoubt, confirmation))
}
