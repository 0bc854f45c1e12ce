/** The differences of two nodes, without those of inner nodes, to which they lead. */
import type { Node } from '../model/nodes.ts'
import type { Fault } from './faults.ts'

export interface Finding {
  readonly kind: string
  /** From the two nodes on, such as `required/a`. Empty: the nodes themselves. */
  readonly path: string
  /** The inner field that it concerns. */
  readonly field?: string
  /** Undefined if the reader can still read the writer's data. */
  readonly fault: Fault | undefined
}

/** Inner nodes, whose differences belong here. */
export interface Inclusion {
  readonly writer: Node
  readonly reader: Node
  readonly step: Step
}

/** A way from a node to an inner one. `field` is missing if the data is the same. */
export interface Step {
  readonly path: string
  readonly field?: string
}

export interface Comparison {
  readonly isLenient: boolean
  /** Throws a SchemaError if the comparison has taken too many steps. */
  spend(steps: number): void
  /** Whether the reader can read the writer's data, as far as it is known by now. */
  fits(writer: Node, reader: Node): boolean
}

export class Findings {
  readonly list: (Finding | Inclusion)[] = []
  readonly #comparison: Comparison
  #isCompatible = true

  constructor(comparison: Comparison) {
    this.#comparison = comparison
  }

  get isCompatible(): boolean {
    return this.#isCompatible
  }

  /** A difference that harms no reader. */
  note(kind: string, path = ''): void {
    this.list.push({ kind, path, fault: undefined })
  }

  refuse(kind: string, fault: Fault, at: Step | string = ''): void {
    const isAllowed = fault.isAllowedIfLenient === true && this.#comparison.isLenient
    if (!isAllowed) this.#isCompatible = false
    const step = typeof at === 'string' ? { path: at } : at
    this.list.push({ kind, ...step, fault: isAllowed ? undefined : fault })
  }

  spend(steps: number): void {
    this.#comparison.spend(steps)
  }

  fits(writer: Node, reader: Node): boolean {
    return this.#comparison.fits(writer, reader)
  }

  /** Adds the differences of inner nodes, and returns whether the reader's fits. */
  include(writer: Node, reader: Node, step: Step): boolean {
    const isFitting = this.fits(writer, reader)
    if (!isFitting) this.#isCompatible = false
    this.list.push({ writer, reader, step })
    return isFitting
  }
}
