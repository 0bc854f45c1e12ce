/** What Ctrl-C and SIGTERM do to a producer. */

import { ToolError } from '../../../compat/tool-error.ts'
import type { Input } from '../../../host/stdio.ts'
import { rejectTruncatedLines } from '../../../host/typed-input.ts'
import { describeError } from '../../../protocol/describe-error.ts'
import { shows } from '../../output/display.ts'
import { isKafkaScript, isOwnCommand } from '../../run/audience.ts'
import { InterruptibleInput } from '../../run/interruptible-input.ts'
import type { Invocation } from '../../run/invocation.ts'
import { exitCodeOf } from '../../run/machine.ts'
import { applies } from '../../run/terminal-rules.ts'
import type { ConsoleProducerOption } from './declaration.ts'
import { type Feed, nothingSent } from './feed.ts'
import { describeGroupLoss } from './group-note.ts'
import type { ProducePlan } from './plan.ts'

/** Longer than a pipe is drained, and shorter than the ten seconds that `docker stop` waits. */
const silenceMsMax = 6000

/** Unwinds the steps before the first record. */
class Abandoned extends Error {}

export class Signals {
  readonly stdin: InterruptibleInput
  /** The steps use this one: a signal ends its input, and answers its open question with no. */
  readonly invocation: Invocation<ConsoleProducerOption>
  /** Set once sending has begun. */
  feed: Feed | undefined

  constructor(plan: ProducePlan, invocation: Invocation<ConsoleProducerOption>) {
    const { machine } = invocation
    const stdin = new InterruptibleInput(guardTypedLines(invocation), machine.clock, plan)
    const { readAnswer: read } = machine
    const readAnswer = read && (() => Promise.race([read(), stdin.signalled.then(() => '')]))
    this.stdin = stdin
    this.invocation = {
      ...invocation,
      machine: { ...machine, stdin, ...(readAnswer && { readAnswer }) },
    }
  }

  /** Runs the steps. After a signal, reports what wasn't sent and returns its exit code. */
  async handle(runSteps: () => Promise<number>): Promise<number> {
    const { stdin } = this
    const { machine } = this.invocation
    machine.onSignal(
      (signal) => {
        stdin.interrupt(signal)
        machine.clock.schedule(silenceMsMax, this.#reportUnconfirmed)
      },
      () => {
        this.#reportStop()
        this.noteGroup()
      },
    )
    try {
      const code = await runSteps()
      return stdin.signal === null ? code : exitCodeOf[stdin.signal]
    } catch (cause) {
      const isAbandoned = cause instanceof Abandoned
      if (stdin.signal === null || (isKafkaScript(machine) && !isAbandoned)) throw cause
      if (this.feed === undefined) this.#reportStop()
      if (isAbandoned) return exitCodeOf[stdin.signal]
      throw new ToolError(describeError(cause), { cause, code: exitCodeOf[stdin.signal] })
    }
  }

  /** Waits for a step that precedes the first record, unless a signal makes that pointless. */
  async race<T>(step: Promise<T>): Promise<T> {
    const result = await this.stdin.awaitSetup(step)
    if (result === null) throw new Abandoned()
    return result
  }

  /** Null unless a group may have committed records that the write leaves unsent. */
  findGroupNote(): ReturnType<typeof describeGroupLoss> {
    const isLoss = isOwnCommand(this.invocation.machine) && (this.feed?.hasUnwritten ?? true)
    return isLoss ? describeGroupLoss(this.stdin.pipeStart) : null
  }

  /** Call this last. */
  noteGroup(): void {
    const note = this.findGroupNote()
    if (note !== null) this.invocation.presentation.warn(...note)
  }

  readonly #reportUnconfirmed = (): void => {
    const { machine, presentation } = this.invocation
    const isWatched = shows('progress', machine)
    if (isKafkaScript(machine) && !isWatched) return
    const state = this.feed?.describeUnconfirmed() ?? 'Nothing was sent.'
    const advice = isWatched ? ' Press Ctrl-C again to give up.' : ''
    presentation.warn(`Still waiting for the brokers. ${state}${advice}`)
  }

  readonly #reportStop = (): void => {
    const { machine, presentation } = this.invocation
    if (!isKafkaScript(machine)) presentation.warn(this.feed?.describeStop() ?? nothingSent)
  }
}

function guardTypedLines({ machine, presentation }: Invocation<ConsoleProducerOption>): Input {
  if (!applies('readTypedLines', machine)) return machine.stdin
  return rejectTruncatedLines(machine.stdin, (reason) =>
    presentation.warn(
      `${reason}, so it may be truncated. It won't be sent, nor will any later line.`,
      'Press Ctrl-D, then pipe long lines in or use --file.',
    ),
  )
}
