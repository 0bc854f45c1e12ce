/** One value and one node of a schema, while they are compared. */
import type { JsonObject, JsonValue } from '../../json-value.ts'
import type { Place } from '../model/documents.ts'
import { javaType } from '../model/keywords.ts'
import type { Node } from '../model/nodes.ts'
import type { Evaluated } from './evaluated.ts'
import type { Failure, Step } from './failure.ts'

export interface Validation {
  /** Whether the value fits. It stops at the first failure. */
  fits(node: Node, value: JsonValue, evaluated?: Evaluated): boolean
  /** All that is wrong with a value that doesn't fit. */
  explain(node: Node, value: JsonValue, place: Step | undefined): Failure
  /** Throws a LimitError if the record has taken too many steps. */
  spend(steps: number): void
  /** So much is wrong that more would help nobody. */
  readonly isFull: boolean
  /** Whether every alternative that fits matters, because it may have defaults. */
  readonly isCollecting: boolean
  /** The record lacks a member that has a default. */
  addDefault(object: JsonObject, name: string, value: JsonValue): void
}

/** Where a value is in the record, and what has been found wrong with it. */
export interface Report {
  readonly location: Place
  readonly place: Step | undefined
  readonly failures: Failure[]
}

export class Visit {
  readonly validation: Validation
  /** Undefined if no schema around asks for it. */
  readonly evaluated: Evaluated | undefined
  hasFailed = false
  /** Undefined if only the verdict is needed. */
  readonly #report: Report | undefined

  constructor(validation: Validation, evaluated: Evaluated | undefined, report?: Report) {
    this.validation = validation
    this.evaluated = evaluated
    this.#report = report
  }

  get isExplaining(): boolean {
    return this.#report !== undefined
  }

  /** Whether further rules would change nothing. */
  get isDone(): boolean {
    return this.hasFailed && (this.#report === undefined || this.validation.isFull)
  }

  fail(message: string, keyword: string, causes: readonly Failure[] = []): void {
    if (this.#report !== undefined && !this.isDone) {
      const { location, place, failures } = this.#report
      failures.push({ location, place, message, keyword, causes })
    }
    this.hasFailed = true
  }

  /** Why the same value fits none of these nodes. Empty if nobody needs that, or it's too much. */
  listCauses(misfits: readonly Node[], value: JsonValue): Failure[] {
    if (this.#report === undefined) return []
    const { validation } = this
    const { place } = this.#report
    const causes = misfits.flatMap((node) =>
      validation.isFull ? [] : validation.explain(node, value, place),
    )
    return validation.isFull ? [] : causes
  }

  failType(expected: string, value: JsonValue): void {
    if (this.#report === undefined) this.hasFailed = true
    else this.fail(`expected type: ${expected}, found: ${javaType(value)}`, 'type')
  }

  /** `true` allows any value. */
  member(node: Node | true, value: JsonValue, name: string): void {
    this.evaluated?.addName(name)
    if (node !== true) this.inner(node, value, name)
  }

  element(node: Node | true, value: JsonValue, index: number): void {
    this.evaluated?.addIndex(index)
    if (node !== true) this.inner(node, value, index)
  }

  /** Validates the property or element at `key` against `node`, and reports its faults. */
  inner(node: Node, value: JsonValue, key: string | number): void {
    if (this.isDone || this.validation.fits(node, value)) return
    const outer = this.#report?.place
    this.#add(node, value, { key: String(key), isElement: typeof key === 'number', outer })
  }

  /** Adds what is wrong if the same value does not fit another node. */
  same(node: Node, value: JsonValue): void {
    if (!this.isDone && !this.fits(node, value)) this.#add(node, value, this.#report?.place)
  }

  /** Whether the same value fits another node. If it doesn't, that isn't a failure yet. */
  fits(node: Node, value: JsonValue): boolean {
    return this.validation.fits(node, value, this.evaluated)
  }

  #add(node: Node, value: JsonValue, place: Step | undefined): void {
    const failure = this.#report && this.validation.explain(node, value, place)
    if (failure !== undefined && !this.isDone) this.#report!.failures.push(failure)
    this.hasFailed = true
  }
}
