import { ToolError } from '../../../compat/tool-error.ts'
import type { Doubt, DoubtKind, IsFlowing, OnDoubt, Refusal } from '../../../record-input/doubt.ts'
import { AdvisedInputError, rejectWithAdvice } from '../../../record-input/input-error.ts'
import type { Stage } from '../../../record-input/stages.ts'
import { isKafkaScript } from '../../run/audience.ts'
import type { Invocation } from '../../run/invocation.ts'
import { applies } from '../../run/terminal-rules.ts'
import type { ConsoleProducerOption } from './declaration.ts'
import type { ProducePlan } from './plan.ts'

/**
 * Reports evidence that the input is misread. Strong evidence stops the write, except in a script
 * that runs `console-producer`. It only stops a flowing input if data would be lost.
 */
export class Doubts {
  readonly #invocation: Invocation<ConsoleProducerOption>
  readonly #raised = new Map<DoubtKind, Doubt>()
  readonly #listeners = new Map<DoubtKind, () => void>()
  /** The one with the lowest line. */
  #refusal: (Doubt & Refusal) | null = null
  #isFlowing: boolean

  constructor(invocation: Invocation<ConsoleProducerOption>, { isTyped }: ProducePlan) {
    this.#invocation = invocation
    this.#isFlowing = isTyped
  }

  readonly isFlowing: IsFlowing = () => this.#isFlowing

  readonly raise: OnDoubt = (doubt) => {
    const { kind, level } = doubt
    // Kafka's tool replaces invalid UTF-8 without a message.
    const isInvalidText = kind === 'replaced bytes' || kind === 'archive'
    if (isInvalidText && isKafkaScript(this.#invocation.machine)) return
    // Better evidence replaces what hasn't been shown.
    const known = this.#raised.get(kind)
    if (known !== undefined && known.level !== 'hint' && known.level !== 'remark') return
    this.#raised.set(kind, doubt)
    this.#listeners.get(kind)?.()
    if (doubt.level === 'refusal' && this.#stopsWrite(doubt)) {
      if (doubt.line < (this.#refusal?.line ?? Infinity)) this.#refusal = doubt
    } else if (level === undefined || level === 'refusal') this.warn(doubt)
  }

  #stopsWrite({ isLossless }: Refusal): boolean {
    return applies('refuseEarly', this.#invocation.machine) && !(isLossless && this.#isFlowing)
  }

  /** Calls back if there is a doubt of this kind, now or later. */
  onFirst(kind: DoubtKind, listener: () => void): void {
    if (this.#raised.has(kind)) listener()
    else this.#listeners.set(kind, listener)
  }

  find(kind: DoubtKind): Doubt | undefined {
    return this.#raised.get(kind)
  }

  list(level: Doubt['level']): Doubt[] {
    return [...this.#raised.values()].filter((doubt) => doubt.level === level)
  }

  /** Ends the checks. Call this before anything is created or sent. */
  settle(): void {
    this.#isFlowing = !this.#invocation.machine.stdin.sizeBytes
    if (this.#refusal === null) return
    const { problem, advice } = this.#refusal
    this.#keepQuotes(problem, advice)
    throw new ToolError(`${problem}. Nothing was sent.`, { hint: advice })
  }

  /** Returns the records before a refused line, with the refusal as their fault. */
  readonly stopAtRefusal: Stage = (taken, lines) => {
    if (this.#refusal === null) return taken
    const { line, problem, advice } = this.#refusal
    // A refusal of the faulty line explains its fault.
    const parsedCount = taken.slices.count + (taken.fault === undefined ? 0 : 1)
    const count = lines.subarray(0, parsedCount).findIndex((number) => number >= line)
    if (count < 0) return taken
    // The evidence may only be complete once the refused line has been sent.
    const place = lines[count] === line ? 'that line' : `line ${lines[count]}`
    const fault = rejectWithAdvice(`${problem}. Stopped before ${place}.`, advice)
    return { ...taken, slices: { ...taken.slices, count }, fault }
  }

  /** The error for input that was rejected before anything was sent. */
  reject(error: Error): ToolError {
    this.#keepQuotes(error.message)
    const isAdvised = error instanceof AdvisedInputError
    return rejectInput(error, isAdvised ? error.hint : this.find('format')?.advice)
  }

  warn({ problem, advice }: Doubt): void {
    this.#keepQuotes(problem, advice)
    this.#invocation.presentation.warn(problem, ...(advice === undefined ? [] : [advice]))
  }

  /** These messages quote the input, so a command in them is the user's text, and not advice. */
  #keepQuotes(problem: string, advice = ''): void {
    this.#invocation.machine.homeAdvice?.keep(`${problem}\n${advice}`)
  }
}

export const rejectInput = ({ message }: Error, hint?: ToolError['hint']): ToolError =>
  new ToolError(`${message.replace(/\.$/, '')}. Nothing was sent.`, { hint: hint ?? null })
