/** Makes nodes of a JSON schema. Everything that they refer to is read, and must exist. */
import { javaHashMapOrder } from '../../../protocol/java-hash-map.ts'
import { javaHashCode } from '../../../protocol/names.ts'
import { type ParseOptions, SchemaError } from '../../format.ts'
import { isJsonObject, type JsonObject, type JsonValue } from '../../json-value.ts'
import { formatDrafts } from '../validate/formats.ts'
import { Pattern } from '../validate/pattern.ts'
import { valueKey } from '../value-text.ts'
import { child, Documents, locationOf, type Place } from './documents.ts'
import { type Draft, draftAt, idKeyword } from './drafts.ts'
import { isZero, Keywords, wrongType } from './keywords.ts'
import type {
  ArrayNode,
  Node,
  Notes,
  NumberNode,
  ObjectNode,
  Others,
  ReferenceNode,
  StringNode,
} from './nodes.ts'

export function readSchema(
  json: JsonValue,
  { references = [], isNew = false }: ParseOptions = {},
): Node {
  return new SchemaReader(new Documents(json, references), isNew).root()
}

/** The keywords that belong to a type, whether the schema names the type or not. */
const typeKeywords = {
  array: 'items additionalItems minItems maxItems uniqueItems contains prefixItems'.split(' '),
  object: (
    'properties required minProperties maxProperties dependencies patternProperties ' +
    'additionalProperties propertyNames dependentRequired dependentSchemas'
  ).split(' '),
  number: 'minimum maximum exclusiveMinimum exclusiveMaximum multipleOf'.split(' '),
  string: 'minLength maxLength pattern format'.split(' '),
}

type LimitedType = keyof typeof typeKeywords

/** Keywords that a draft doesn't know, or that limit nothing by themselves. */
const unknownKeywords: { readonly [draft in Draft]: ReadonlySet<string> } = {
  4: new Set('contains propertyNames prefixItems dependentRequired dependentSchemas'.split(' ')),
  6: new Set('prefixItems dependentRequired dependentSchemas'.split(' ')),
  7: new Set('prefixItems dependentRequired dependentSchemas'.split(' ')),
  2019: new Set(['prefixItems', 'additionalItems', 'format']),
  2020: new Set(['additionalItems', 'format']),
}

/** Allows about 2000 different patterns. The first record that needs them all waits a second. */
const patternCostMax = 200_000
/** What a pattern costs beside its characters. */
const patternCost = 100

type Unresolved = { -readonly [key in keyof ReferenceNode]: ReferenceNode[key] }

class SchemaReader {
  readonly #documents: Documents
  readonly #isNew: boolean
  readonly #nodes = new Map<JsonObject, Node>()
  /** What a reference names is read later, because it can be what contains the reference. */
  readonly #references: { node: Unresolved; place: Place }[] = []

  readonly #patterns = new Map<string, Pattern>()
  #patternCost = 0

  constructor(documents: Documents, isNew: boolean) {
    this.#documents = documents
    this.#isNew = isNew
  }

  root(): Node {
    const root = this.#read(this.#documents.root)
    for (const { node, place } of this.#references) node.target = this.#read(place)
    for (const { node } of this.#references) skipReferences(node)
    return root
  }

  #read(place: Place): Node {
    const { json } = place
    if (typeof json === 'boolean') return { kind: json ? 'any' : 'never', location: place }
    if (!isJsonObject(json)) throw wrongType(place, 'Boolean or JsonObject')
    const known = this.#nodes.get(json)
    if (known !== undefined) return known
    const node = this.#readObject(place, new Keywords(place, json))
    this.#nodes.set(json, node)
    return node
  }

  #readObject(place: Place, keywords: Keywords): Node {
    const parts = this.#parts(place, keywords)
    const node: Node =
      parts.length === 0
        ? { kind: 'any', location: place }
        : parts.length === 1
          ? parts[0]!
          : combined('allOf', parts, place)
    this.#addNotes(node, keywords)
    return node
  }

  /** Most schemas have none or few of them. */
  #addNotes(node: Notes, keywords: Keywords): void {
    const notes: { -readonly [name in keyof Notes]: Notes[name] } = node
    const { draft } = keywords.place
    const id = idKeyword(draft)
    if (keywords.has(id)) notes.id = keywords.text(id)
    if (keywords.has('title')) notes.title = keywords.text('title')
    if (keywords.has('description')) notes.description = keywords.text('description')
    if (keywords.has('default')) notes.default = keywords.value('default')
    if (keywords.has('connect.type')) notes.connectType = keywords.value('connect.type')
    if (draft < 2019) return
    notes.unevaluated = this.#unevaluated(keywords)
    notes.hidesNewKeywords = keywords.has('$schema', '$defs')
  }

  #unevaluated(keywords: Keywords) {
    if (!keywords.has('unevaluatedProperties', 'unevaluatedItems')) return undefined
    return {
      properties: this.#schema(keywords, 'unevaluatedProperties'),
      items: this.#schema(keywords, 'unevaluatedItems'),
    }
  }

  #parts(place: Place, keywords: Keywords): Node[] {
    const { draft } = place
    const parts: Node[] = []
    for (const name of ['$ref', '$dynamicRef', '$recursiveRef']) {
      if (!keywords.has(name) || (name !== '$ref' && draft < 2019)) continue
      parts.push(this.#reference(keywords.text(name)!, place))
      // Up to draft 7, a reference stands alone.
      if (draft < 2019) return parts
    }
    parts.push(...this.#generalParts(keywords), ...this.#typeParts(keywords))
    if (draft === 7 ? keywords.has('if', 'then', 'else') : draft > 7 && keywords.has('if')) {
      const [condition, then, otherwise] = ['if', 'then', 'else'].map((name) =>
        this.#schema(keywords, name),
      )
      parts.push({ kind: 'condition', location: place, if: condition, then, else: otherwise })
    }
    return parts
  }

  #generalParts(keywords: Keywords): Node[] {
    const { place: location } = keywords
    const { draft } = location
    const parts: Node[] = []
    const values = keywords.array('enum')
    if (values !== undefined) {
      const byKey = new Map(values.map(({ json }) => [valueKey(json), json]))
      parts.push({ kind: 'enum', location, values: byKey })
    }
    for (const criterion of ['allOf', 'anyOf', 'oneOf'] as const) {
      const schemas = keywords.array(criterion)?.map((each) => this.#read(each))
      if (schemas !== undefined) {
        parts.push({ kind: 'combined', location, criterion, schemas, areListed: true })
      }
    }
    const forbidden = this.#schema(keywords, 'not')
    if (forbidden !== undefined) parts.push({ kind: 'not', location, schema: forbidden })
    const value = draft === 4 ? undefined : keywords.value('const')
    if (value !== undefined) parts.push({ kind: 'const', location, value, key: valueKey(value) })
    return parts
  }

  #typeParts(keywords: Keywords): Node[] {
    const { place: location } = keywords
    const covered = new Set<string>()
    const typed = (type: string): Node => {
      covered.add(type === 'integer' ? 'number' : type)
      return this.#typed(type, keywords)
    }
    const parts: Node[] = []
    const type = keywords.value('type')
    if (typeof type === 'string') parts.push(typed(type))
    else if (type !== undefined) {
      const schemas = keywords.texts('type')!.map(typed)
      parts.push(combined('anyOf', schemas, location))
    }
    // Limits of other types are for values of these types.
    for (const [name, names] of Object.entries(typeKeywords)) {
      const unknown = unknownKeywords[keywords.place.draft]
      const isLimited = names.some((each) => keywords.has(each) && !unknown.has(each))
      if (isLimited && !covered.has(name)) {
        parts.push(this.#limited(name as LimitedType, keywords, false))
      }
    }
    return parts
  }

  #typed(type: string, keywords: Keywords): Node {
    const { place: location } = keywords
    switch (type) {
      case 'null':
      case 'boolean':
        return { kind: type, location }
      case 'integer':
        return { ...this.#number(keywords, true), isInteger: true }
      case 'number':
      case 'string':
      case 'array':
      case 'object':
        return this.#limited(type, keywords, true)
      default:
        throw new SchemaError(`${locationOf(location)}: unknown type: [${type}]`)
    }
  }

  #limited(type: LimitedType, keywords: Keywords, isRequired: boolean): Node {
    if (type === 'number') return this.#number(keywords, isRequired)
    if (type === 'string') return this.#string(keywords, isRequired)
    if (type === 'array') return this.#array(keywords, isRequired)
    return this.#object(keywords, isRequired)
  }

  #string(keywords: Keywords, isRequired: boolean): StringNode {
    const pattern = keywords.text('pattern')
    const { place: location } = keywords
    const { draft } = location
    // From 2019-09 on, a format is only an annotation.
    const format = draft >= 2019 ? undefined : keywords.text('format')
    return {
      kind: 'string',
      location,
      isRequired,
      minLength: keywords.count('minLength'),
      maxLength: keywords.count('maxLength'),
      pattern: pattern === undefined ? undefined : this.#pattern(pattern, location),
      format: (formatDrafts.get(format ?? '') ?? 4) <= draft ? format : undefined,
    }
  }

  #number(keywords: Keywords, isRequired: boolean): NumberNode {
    const { place: location } = keywords
    const { draft } = location
    const multipleOf = keywords.number('multipleOf')
    if (multipleOf !== undefined && isZero(multipleOf)) {
      throw new SchemaError(`${locationOf(location)}: multipleOf should not be 0`)
    }
    const isFlag = draft === 4
    return {
      kind: 'number',
      location,
      isRequired,
      isInteger: false,
      isDecimalAllowed: draft >= 2019,
      minimum: keywords.number('minimum'),
      maximum: keywords.number('maximum'),
      exclusiveMinimum: isFlag ? undefined : keywords.number('exclusiveMinimum'),
      exclusiveMaximum: isFlag ? undefined : keywords.number('exclusiveMaximum'),
      isMinimumExclusive: isFlag && keywords.flag('exclusiveMinimum') === true,
      isMaximumExclusive: isFlag && keywords.flag('exclusiveMaximum') === true,
      multipleOf,
    }
  }

  #array(keywords: Keywords, isRequired: boolean): ArrayNode {
    const { place: location } = keywords
    const { draft } = location
    const items = keywords.value('items')
    const first = draft === 2020 ? 'prefixItems' : Array.isArray(items) ? 'items' : undefined
    let firstItems = first && keywords.array(first)?.map((place) => this.#read(place))
    if (draft === 2020 && typeof items === 'boolean') firstItems ??= []
    // Confluent's registry ignores `additionalItems: false` beside a single `items`.
    const isIgnored =
      draft >= 2019 || (items !== undefined && keywords.value('additionalItems') === false)
    const hasOthers = firstItems !== undefined || !isIgnored
    const others = draft === 2020 ? 'items' : 'additionalItems'
    return {
      kind: 'array',
      location,
      isRequired,
      minItems: keywords.count('minItems'),
      maxItems: keywords.count('maxItems'),
      isUnique: keywords.flag('uniqueItems') === true,
      items: firstItems === undefined ? this.#schema(keywords, 'items') : undefined,
      firstItems,
      otherItems: hasOthers ? this.#others(keywords, others) : undefined,
      contains: draft === 4 ? undefined : this.#schema(keywords, 'contains'),
      minContains: draft >= 2019 ? keywords.count('minContains') : undefined,
      maxContains: draft >= 2019 ? keywords.count('maxContains') : undefined,
    }
  }

  #object(keywords: Keywords, isRequired: boolean): ObjectNode {
    const { place: location } = keywords
    const { draft } = location
    const schemas = (name: string) =>
      keywords.members(name).map(([key, place]): [string, Node] => [key, this.#read(place)])
    const dependencies = keywords.members(draft >= 2019 ? 'dependentRequired' : 'dependencies')
    const dependentSchemas = new Map(draft >= 2019 ? schemas('dependentSchemas') : [])
    const dependentNames = new Map<string, ReadonlySet<string>>()
    for (const [name, place] of dependencies) {
      if (!Array.isArray(place.json)) dependentSchemas.set(name, this.#read(place))
      else if (place.json.length > 0)
        dependentNames.set(name, new Set(place.json.map((_, at) => textAt(place, at))))
    }
    return {
      kind: 'object',
      location,
      isRequired,
      minProperties: keywords.count('minProperties'),
      maxProperties: keywords.count('maxProperties'),
      required: new Set(keywords.texts('required')),
      // Confluent's registry reports differences in this order.
      properties: new Map(
        javaHashMapOrder(schemas('properties'), { hash: ([name]) => javaHashCode(name) }),
      ),
      patterns: schemas('patternProperties').map(([source, node]) => [
        this.#pattern(source, location),
        node,
      ]),
      otherProperties: this.#others(keywords, 'additionalProperties'),
      names: draft === 4 ? undefined : this.#schema(keywords, 'propertyNames'),
      dependentNames,
      dependentSchemas,
    }
  }

  #pattern(source: string, location: Place): Pattern {
    const known = this.#patterns.get(source)
    if (known !== undefined) return known
    this.#patternCost += patternCost + source.length
    if (this.#patternCost > patternCostMax) {
      throw new SchemaError(`${locationOf(location)}: there are too many or too long patterns`)
    }
    const pattern = new Pattern(source)
    if (this.#isNew && !pattern.isKnown) {
      const text = JSON.stringify(source)
      throw new SchemaError(
        `${locationOf(location)}: ${text} is no regular expression of RE2 or JavaScript`,
      )
    }
    this.#patterns.set(source, pattern)
    return pattern
  }

  #others(keywords: Keywords, name: string): Others {
    const value = keywords.value(name)
    if (typeof value === 'boolean') return value
    return this.#schema(keywords, name)
  }

  #schema(keywords: Keywords, name: string): Node | undefined {
    const place = child(keywords.place, name)
    return place === undefined ? undefined : this.#read(place)
  }

  #reference(name: string, place: Place): Node {
    const found = this.#documents.find(name, place)
    if (found !== undefined) {
      const node = { kind: 'reference', name, location: place } as Unresolved
      this.#references.push({ node, place: found })
      return node
    }
    // A schema of schemas. Whether a record is a valid schema is not checked.
    if (draftAt(name) !== undefined) return { kind: 'any', location: place }
    // Other registries load such schemas, so stored ones can refer to them.
    if (!this.#isNew && /^https?:/.test(name)) return { kind: 'any', location: place }
    throw new SchemaError(
      `${locationOf(place)}: $ref "${name}" is neither in the schema nor in its references`,
    )
  }
}

const combined = (
  criterion: 'allOf' | 'anyOf',
  schemas: readonly Node[],
  location: Place,
): Node => ({ kind: 'combined', location, criterion, schemas, areListed: false })

function textAt(place: Place, index: number): string {
  const element = child(place, String(index))!
  if (typeof element.json === 'string') return element.json
  throw wrongType(element, 'String')
}

function skipReferences(node: Unresolved): void {
  const passed = new Set<Node>()
  let target: Node = node
  while (target.kind === 'reference') {
    if (passed.has(target)) {
      throw new SchemaError(
        `${locationOf(node.location)}: $ref "${node.name}" leads back to itself`,
      )
    }
    passed.add(target)
    target = target.target
  }
  for (const each of passed) (each as Unresolved).target = target
}
