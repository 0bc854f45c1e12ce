/**
 * Turns bytes into records, as a reading and the options say. A cutter finds the items, `Parts`
 * gives their keys, values and headers as byte ranges, and a stage for each option adjusts those.
 */
import { refused } from '../compat/tool-error.ts'
import { readKcatJson } from '../record-json/kcat-json.ts'
import { BadLines } from './bad-lines.ts'
import { convertParts } from './converted-parts.ts'
import type { CreateChecks, CreateFormatter, ReadKey } from './csv/row-cutter.ts'
import { createCutter } from './cutters.ts'
import type { IsFlowing, OnDoubt } from './doubt.ts'
import { EncodingAdvice } from './encodings.ts'
import { rejectRecord } from './input-error.ts'
import { JsonParts } from './json-parts.ts'
import { KeySeparator } from './key-separator.ts'
import type { InputOptions } from './options.ts'
import { watchOwnJson } from './own-json.ts'
import { packedParts } from './packed-records.ts'
import type { Cutter, LateParts, Parts } from './parts.ts'
import { isValuePerLine, type Reading } from './reading.ts'
import { addHeaders, addKey, nullEmptyParts, type Stage, withStages } from './stages.ts'
import { valueParts } from './value-parts.ts'

export interface Parser {
  readonly cutter: Cutter
  /** It keeps no position, so it can take the items of a cutter and of its clone. */
  readonly parts: Parts | LateParts
  /** Raises the doubts that depend on all the input so far. */
  review?(): void
}

/** What a schema contributes. */
export interface SchemaSteps {
  /** Parses and encodes JSON that may be records or bare values. */
  readonly jsonParts: Parts
  /** Encodes keys and values that are text. */
  readonly stage: Stage
  readonly createFormatter: CreateFormatter | undefined
  readonly createChecks?: CreateChecks | undefined
  readonly readKey?: ReadKey | undefined
}

export interface ParserSetup {
  readonly reading: Reading
  readonly options: InputOptions
  readonly topic: string
  readonly onDoubt: OnDoubt
  readonly isFlowing?: IsFlowing
  readonly schema?: SchemaSteps | undefined
  /** The reader of Kafka's or Confluent's tool, if its options are set. */
  readonly lineParts?: Parts | LateParts | undefined
}

export async function createParser(setup: ParserSetup): Promise<Parser> {
  const { reading, options, onDoubt, schema } = setup
  const { framing, meaning, key, reason } = reading
  const { format, isStated, fixedKey, headers = [], keyFormat, valueFormat } = options
  const isConfirmed = isStated && (format === 'plain' || framing === 'whole')
  const confirmation = isConfirmed ? null : `--input ${framing === 'whole' ? 'file' : 'plain'}`
  const split =
    key.kind === 'separator' ? new KeySeparator(key.text).split(onDoubt, confirmation) : null
  const badLines = planBadLines(setup)
  const stages = [
    framing === 'json' && reason === 'content' && watchSharedLines(onDoubt, reading.keyAdvice),
    split?.stage,
    key.kind === 'field' &&
      framing !== 'csv' &&
      (await import('./key-field.ts')).takeKeyField(key.name),
    fixedKey !== undefined && addKey(Buffer.from(fixedKey)),
    options.isEmptyNull && nullEmptyParts,
    headers.length > 0 && addHeaders(headers),
    meaning !== 'record' && schema?.stage,
    ...(keyFormat || valueFormat ? (await import('./part-encoding.ts')).encodeParts(options) : []),
    badLines?.restoreSizes,
  ].filter((stage) => typeof stage === 'function')
  const parser = { cutter: await loadCutter(setup, badLines), review: () => split?.review() }
  const parts = chooseParts(setup)
  if (stages.length === 0) return { ...parser, parts }
  if ('isLate' in parts)
    throw refused("--key-format and --value-format don't work with this reader")
  return { ...parser, parts: withStages(parts, stages) }
}

/** Undefined unless the lines are stored as they are. */
function planBadLines({
  reading,
  options,
  isFlowing,
  lineParts,
}: ParserSetup): BadLines | undefined {
  const { outlastsBadLines, hasSchema, keyFormat, valueFormat, key } = options
  const isParsed = hasSchema || keyFormat || valueFormat || lineParts || key.kind === 'field'
  const isLines = reading.meaning === 'value' && !['csv', 'whole'].includes(reading.framing)
  return outlastsBadLines && isFlowing && isLines && !isParsed ? new BadLines(isFlowing) : undefined
}

/** Only bare values can keep bytes that aren't text, and not if they are parsed or in an array. */
export function createEncodingAdvice({ reading, options, lineParts }: ParserSetup): EncodingAdvice {
  const { hasSchema, valueFormat, key } = options
  const hasSchemaReader = lineParts !== undefined && 'isLate' in lineParts
  const isParsed = hasSchema || hasSchemaReader || valueFormat !== undefined || key.kind === 'field'
  const isBare = reading.meaning === 'value' && reading.framing !== 'csv' && !isParsed
  const asBytes = isBare && (reading.framing !== 'json' || isValuePerLine(reading))
  const isNamed = /^utf-?8$/i.test(options.encoding ?? '')
  return new EncodingAdvice({ asBytes, asFile: isBare && lineParts === undefined, isNamed })
}

async function loadCutter(setup: ParserSetup, badLines: BadLines | undefined): Promise<Cutter> {
  const { reading, options, onDoubt, isFlowing, schema } = setup
  const advice = createEncodingAdvice(setup)
  if (reading.framing !== 'csv')
    return createCutter(reading, options, onDoubt, advice, isFlowing, badLines)
  const { table } = reading
  if (!table) return noRows
  const { RowCutter } = await import('./csv/row-cutter.ts')
  return new RowCutter({
    table,
    options,
    createFormatter: schema?.createFormatter,
    createChecks: schema?.createChecks,
    readKey: schema?.readKey,
    onDoubt,
    advice,
  })
}

const noRows: Cutter = { *push() {}, finish: () => null, ensureFits() {}, clone: () => noRows }

function chooseParts(setup: ParserSetup): Parts | LateParts {
  const { reading, topic, onDoubt, schema, lineParts } = setup
  const { framing, meaning, reason } = reading
  if (framing === 'whole' || framing === 'csv') return packedParts
  if (meaning === 'value') return lineParts ?? valueParts
  if (meaning === 'kcat') return convertParts(readKcat)
  if (schema !== undefined) return schema.jsonParts
  const parts = new JsonParts(createEncodingAdvice(setup))
  return reason === 'content' ? watchOwnJson(parts, topic, onDoubt) : parts
}

function readKcat(json: Buffer, line: number): ReturnType<typeof readKcatJson> {
  try {
    return readKcatJson(json)
  } catch (error) {
    throw rejectRecord(line, error as Error)
  }
}

/** Notices records that start on the same line. */
function watchSharedLines(onDoubt: OnDoubt, keyAdvice = ''): Stage {
  let last = 0
  return (taken, lines) => {
    for (let i = 0; i < taken.slices.count && last >= 0; i++) {
      last = lines[i] === last ? -1 : lines[i]!
      if (last >= 0) continue
      const advice = `${keyAdvice} To keep each line whole, use --input plain.`.trimStart()
      onDoubt({ kind: 'shared line', problem: `line ${lines[i]} becomes several records`, advice })
    }
    return taken
  }
}
