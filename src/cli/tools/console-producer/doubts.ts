import { ToolError } from '../../../compat/tool-error.ts'
import type { Doubt, OnDoubt } from '../../../record-input/doubt.ts'
import type { Invocation } from '../../run/invocation.ts'
import { applies } from '../../run/terminal-rules.ts'

/**
 * Reports evidence that the input is misread. A terminal refuses such input while nothing has been
 * sent. Otherwise it's a warning, because a script may rely on the records that it gets.
 */
export class Doubts {
  readonly #invocation: Invocation
  readonly #kinds = new Set<Doubt['kind']>()
  /** Null once sending has begun. */
  #waiting: Doubt[] | null = []

  constructor(invocation: Invocation) {
    this.#invocation = invocation
  }

  readonly raise: OnDoubt = (doubt) => {
    if (this.#kinds.has(doubt.kind)) return
    this.#kinds.add(doubt.kind)
    if (this.#waiting === null) this.#warn(doubt)
    else this.#waiting.push(doubt)
  }

  has(kind: Doubt['kind']): boolean {
    return this.#kinds.has(kind)
  }

  /** Call this before anything is created or sent. */
  settle(): void {
    const waiting = this.#waiting ?? []
    this.#waiting = null
    const grave = waiting.find(({ isOnlyWarning }) => !isOnlyWarning)
    if (grave !== undefined && applies('refuseDoubtfulInput', this.#invocation.machine))
      throw new ToolError(`${grave.problem}. Nothing was sent.`, { hint: grave.advice })
    for (const doubt of waiting) this.#warn(doubt)
  }

  #warn({ problem, advice }: Doubt): void {
    this.#invocation.presentation.warn(problem, advice)
  }
}
