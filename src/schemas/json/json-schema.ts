/** JSON Schema as a format of schemas: drafts 4, 6, 7, 2019-09 and 2020-12. */

import {
  type CompareOptions,
  checkSize,
  DataError,
  type Difference,
  type ParseOptions,
  type Schema,
  SchemaError,
  type SchemaFormat,
} from '../format.ts'
import { isJsonObject, type JsonValue, parseJson } from '../json-value.ts'
import { refusing } from '../refusing.ts'
import { JsonCodec } from './codec.ts'
import { findDifferences } from './compare/compare.ts'
import type { PlacedFinding } from './compare/list-findings.ts'
import { draftOf } from './model/drafts.ts'
import type { Node } from './model/nodes.ts'
import { readSchema } from './model/read-schema.ts'
import { canonicalText, withSortedKeys } from './value-text.ts'

export const jsonSchema: SchemaFormat = {
  type: 'JSON',
  parse: (text, options = {}) => parseJsonSchema(text, options),
}

export function parseJsonSchema(text: string, options: ParseOptions = {}): JsonSchema {
  return refusing(SchemaError, () => {
    checkSize(text, options.references)
    return new JsonSchema(parseJson(text), options)
  })
}

export class JsonSchema implements Schema {
  readonly type = 'JSON'
  readonly name: string | undefined
  readonly canonical: string
  readonly codec: JsonCodec
  /** Neither checks the records that it writes nor those that it reads. */
  readonly uncheckedCodec: JsonCodec
  readonly #root: Node
  #normalized: string | undefined

  constructor(json: JsonValue, options: ParseOptions) {
    this.#root = readSchema(json, options)
    this.canonical = canonicalText(json)
    this.name = this.#root.title
    const isNewerDraft = isJsonObject(json) && draftOf(json.get('$schema')) >= 2019
    this.codec = new JsonCodec(this.#root, { isChecked: true, isNewerDraft })
    this.uncheckedCodec = new JsonCodec(this.#root, { isChecked: false, isNewerDraft })
  }

  get normalized(): string {
    this.#normalized ??= canonicalText(withSortedKeys(parseJson(this.canonical)))
    return this.#normalized
  }

  formatted(): string {
    return this.canonical
  }

  differencesFrom(writer: Schema, { reader, isLenient }: CompareOptions): Difference[] {
    try {
      return refusing(SchemaError, () =>
        findDifferences((writer as JsonSchema).#root, this.#root, { isLenient }).map((finding) =>
          differenceText(finding, reader),
        ),
      )
    } catch (error) {
      // A pattern for names of properties can take too long, as with records.
      if (!(error instanceof SchemaError || error instanceof DataError)) throw error
      const message = `{errorType:"TYPE_CHANGED", description:"${error.message}'}`
      const advice = `The schemas cannot be compared: ${error.message}. This is a limit of Jackdaw, not a known incompatibility. To register the schema anyway, set the subject's compatibility to NONE.`
      return [{ kind: 'TYPE_CHANGED', path: '#/', isCompatible: false, message, advice }]
    }
  }
}

function differenceText(finding: PlacedFinding, reader: CompareOptions['reader']): Difference {
  const { kind, fault, field } = finding
  const path = `#/${finding.path}`
  if (fault === undefined) return { kind, path, isCompatible: true, message: '', advice: '' }
  const writer = reader === 'new' ? 'old' : 'new'
  const description = fault.sentence(path, reader, writer)
  return {
    kind,
    path,
    isCompatible: false,
    // The single quote at the end is Confluent's.
    message: `{errorType:"${kind}", description:"${description}'}`,
    advice: fault.advice(field === '' ? 'The schema' : `Field \`${field}\``, reader, writer),
  }
}
