/**
 * A JSON schema as the compatibility rules see it. One JSON object of a schema can allow several
 * things at once, such as a type and an enum. It is then an `allOf` of its parts.
 */
import type { JsonNumber, JsonValue } from '../../json-value.ts'
import type { Pattern } from '../validate/pattern.ts'
import type { Place } from './documents.ts'

export type Node =
  | AnyNode
  | NeverNode
  | PlainNode
  | StringNode
  | NumberNode
  | ArrayNode
  | ObjectNode
  | EnumNode
  | ConstNode
  | NotNode
  | ConditionNode
  | CombinedNode
  | ReferenceNode

export interface Notes {
  readonly location: Place
  readonly id?: string | undefined
  readonly title?: string | undefined
  readonly description?: string | undefined
  readonly default?: JsonValue | undefined
  /** The keywords `unevaluatedProperties` and `unevaluatedItems`. */
  readonly unevaluated?: Unevaluated | undefined
  /** Kafka Connect's name of the type. */
  readonly connectType?: JsonValue | undefined
  /**
   * Confluent's comparison overlooks keywords that are newer than draft 7 in a schema that also has
   * others, such as `$schema`.
   */
  readonly hidesNewKeywords?: boolean
}

export interface Unevaluated {
  readonly properties?: Node | undefined
  readonly items?: Node | undefined
}

export interface AnyNode extends Notes {
  readonly kind: 'any'
}

export interface NeverNode extends Notes {
  readonly kind: 'never'
}

export interface PlainNode extends Notes {
  readonly kind: 'boolean' | 'null'
}

/** Without `isRequired`, values of other types fit too, and the limits are not for them. */
export interface StringNode extends Notes {
  readonly kind: 'string'
  readonly isRequired: boolean
  readonly minLength: number | undefined
  readonly maxLength: number | undefined
  readonly pattern: Pattern | undefined
  readonly format: string | undefined
}

export interface NumberNode extends Notes {
  readonly kind: 'number'
  readonly isRequired: boolean
  readonly isInteger: boolean
  /** From 2019-09 on, `1.0` is an integer. */
  readonly isDecimalAllowed: boolean
  readonly minimum: JsonNumber | undefined
  readonly maximum: JsonNumber | undefined
  readonly exclusiveMinimum: JsonNumber | undefined
  readonly exclusiveMaximum: JsonNumber | undefined
  /** Draft 4 has `exclusiveMinimum: true`, which changes what `minimum` means. */
  readonly isMinimumExclusive: boolean
  readonly isMaximumExclusive: boolean
  readonly multipleOf: JsonNumber | undefined
}

export interface ArrayNode extends Notes {
  readonly kind: 'array'
  readonly isRequired: boolean
  readonly minItems: number | undefined
  readonly maxItems: number | undefined
  readonly isUnique: boolean
  /** For each element, unless the schema has a list for the first ones. */
  readonly items: Node | undefined
  readonly firstItems: readonly Node[] | undefined
  /** For the elements after the first ones. `false`: there must be none. */
  readonly otherItems: Others
  readonly contains: Node | undefined
  readonly minContains: number | undefined
  readonly maxContains: number | undefined
}

export interface ObjectNode extends Notes {
  readonly kind: 'object'
  readonly isRequired: boolean
  readonly minProperties: number | undefined
  readonly maxProperties: number | undefined
  readonly required: ReadonlySet<string>
  readonly properties: ReadonlyMap<string, Node>
  readonly patterns: readonly (readonly [Pattern, Node])[]
  readonly otherProperties: Others
  readonly names: Node | undefined
  readonly dependentNames: ReadonlyMap<string, ReadonlySet<string>>
  readonly dependentSchemas: ReadonlyMap<string, Node>
}

/**
 * What else an array or object may have: anything, nothing, or what fits a schema. Undefined also
 * allows anything, and means that the schema does not mention it.
 */
export type Others = boolean | Node | undefined

export interface EnumNode extends Notes {
  readonly kind: 'enum'
  /** By their `valueKey`. */
  readonly values: ReadonlyMap<string, JsonValue>
}

export interface ConstNode extends Notes {
  readonly kind: 'const'
  readonly value: JsonValue
  /** The value's `valueKey`. */
  readonly key: string
}

export interface NotNode extends Notes {
  readonly kind: 'not'
  readonly schema: Node
}

export interface ConditionNode extends Notes {
  readonly kind: 'condition'
  readonly if: Node | undefined
  readonly then: Node | undefined
  readonly else: Node | undefined
}

export interface CombinedNode extends Notes {
  readonly kind: 'combined'
  readonly criterion: 'allOf' | 'anyOf' | 'oneOf'
  readonly schemas: readonly Node[]
  /** The text has this list. Otherwise these are types, or parts of one schema. */
  readonly areListed: boolean
}

export interface ReferenceNode extends Notes {
  readonly kind: 'reference'
  readonly name: string
  /** Never a reference itself. */
  readonly target: Node
}

export const followed = (node: Node): Node => (node.kind === 'reference' ? node.target : node)
