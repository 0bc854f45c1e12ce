/** Leaves out schemas that say the same as another one in their list. */
import { isJsonArray, isJsonObject, type JsonValue } from '../../json-value.ts'
import type { CombinedNode, Node } from '../model/nodes.ts'
import { valueKey } from '../value-text.ts'

export class DistinctSchemas {
  /** One number for all values that are equal. Long schemas are looked at once. */
  readonly #numbers = new Map<string, number>()
  readonly #known = new Map<JsonValue, number>()

  of({ schemas, areListed }: CombinedNode): readonly Node[] {
    if (schemas.length < 2 || !areListed) return schemas
    const byText = new Map<number, Node>()
    for (const schema of schemas) {
      const text = this.identify(schema)
      if (!byText.has(text)) byText.set(text, schema)
    }
    return [...byText.values()]
  }

  /** The same number for schemas with the same text. */
  identify(schema: Node): number {
    return this.#numberOf(schema.location.json)
  }

  #numberOf(value: JsonValue): number {
    const known = this.#known.get(value)
    if (known !== undefined) return known
    const key = this.#keyOf(value)
    const number = this.#numbers.get(key) ?? this.#numbers.size
    this.#numbers.set(key, number)
    if (typeof value === 'object') this.#known.set(value, number)
    return number
  }

  #keyOf(value: JsonValue): string {
    if (isJsonArray(value)) return `[${value.map((each) => this.#numberOf(each)).join()}]`
    if (!isJsonObject(value)) return valueKey(value)
    const members = Array.from(
      value,
      ([name, each]) => `${JSON.stringify(name)}:${this.#numberOf(each)}`,
    )
    return `{${members.sort().join()}}`
  }
}
