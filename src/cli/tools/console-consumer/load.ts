/**
 * `--exec`: the read goes into a file, the program reads that file, and only then does the group
 * commit. Unlike a pipe, a file never ends halfway when `consume` is killed, and programs can open it
 * as /dev/stdin, which they can't do with the sockets that Node.js uses as pipes.
 */

import { plural } from '../../../base/format.ts'
import { describeGroups } from '../../../client/admin/describe-groups.ts'
import type { Consumer } from '../../../client/consumer.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { systemProcesses } from '../../../host/processes.ts'
import { SpoolFile } from '../../../host/spool-file.ts'
import { ignoreKafkaError, KafkaError } from '../../../protocol/errors.ts'
import type { Invocation } from '../../run/invocation.ts'
import { runProgram, toExitCode } from '../../run/run-program.ts'
import { unlessStuck } from '../../run/unless-stuck.ts'

export interface LoadFailure {
  readonly code: number
  /** The last line of the output. */
  readonly text: string
}

export class Load {
  /** Takes the place of standard output. */
  readonly file = new SpoolFile('Read fewer records at a time with -n')
  readonly #program: readonly string[]
  readonly #invocation: Invocation
  readonly #stopping = new AbortController()
  #isRunning = false

  constructor(program: readonly string[], invocation: Invocation) {
    this.#program = program
    this.#invocation = invocation
  }

  /** A member would keep some partitions, and its rebalances would have to wait for the program. */
  async refuseMembers({ cluster, settings }: Consumer, timeoutMs: number): Promise<void> {
    const id = settings.groupId!
    const groups = await describeGroups(cluster, [id], { timeoutMs }).catch(ignoreKafkaError)
    const group = groups?.get(id)
    if (!group?.ok || group.value.members.length === 0) return
    const members = plural(group.value.members.length, 'member')
    throw new ToolError(`--exec needs a group without members, but ${id} has ${members}`, {
      hint: `An earlier run may still be loading. A member that was killed stays until its session ends, usually after ${settings.sessionTimeoutMs / 1000} s.`,
    })
  }

  /** A program may answer a signal with 0 before it has read everything. */
  stop(signal: string): void {
    this.#stopping.abort(signal)
  }

  /** For a second signal, which ends this process without waiting for the program. */
  reportAbandoned(): void {
    if (!this.#isRunning) return
    this.#invocation.presentation.warn(
      `${this.#program[0]} is still running, but nothing will be committed`,
    )
  }

  /**
   * Call this when the read has ended. It doesn't poll, so the partitions stay with this member, and
   * another that joins waits for the commit.
   */
  async finish(consumer: Consumer, recordCount: number): Promise<LoadFailure | null> {
    const { machine, presentation } = this.#invocation
    const { signal: stop } = this.#stopping
    const name = this.#program[0]!
    const { groupId } = consumer.settings
    const giveUp = (code: number, cause: string): LoadFailure => ({
      code,
      text: `${cause}, so ${groupId} has committed nothing, and the next run repeats the records`,
    })
    if (this.file.isBroken) return giveUp(1, `${name} wasn't started`)
    this.#isRunning = !stop.aborted && recordCount > 0
    const { code, obstacle } = this.#isRunning
      ? await runProgram(systemProcesses, this.#program, {
          env: machine.env,
          input: this.file.descriptor,
          onStopSignal: (signal) => this.stop(signal),
        })
      : { code: 0, obstacle: null }
    this.#isRunning = false
    if (stop.aborted) return giveUp(toExitCode(stop.reason), `${stop.reason} ended the load`)
    if (obstacle !== null) {
      presentation.warn(obstacle, ...(/\s/.test(name) ? [shellHint] : []))
      return giveUp(code, "the program couldn't be started")
    }
    if (code !== 0) return giveUp(code, `${name} exited with ${code}`)
    let reason = 'a signal ended the wait'
    try {
      const { ended } = await unlessStuck(consumer.commit(), { stop, clock: machine.clock })
      if (ended) return null
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      reason = error.message
    }
    const text = `the commit for ${groupId} failed, so the next run may repeat the records: ${reason}`
    return { code: 1, text }
  }
}

const shellHint =
  '--exec runs no shell, so pass the program and each argument as a word of its own.'
