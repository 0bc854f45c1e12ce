/** Notices that a key or value which is given as text belongs to a topic with a schema. */
import { UserError } from '../../base/user-error.ts'
import { within } from '../../client/within.ts'
import type { Side } from '../../registry/client/frames.ts'
import { versionsOf } from '../../registry/client/versions.ts'
import { type Machine, silent } from '../run/machine.ts'
import { withoutStart } from '../run/without-start.ts'
import { findRegistryOfRecords, isRegistryNamed } from './find-registry.ts'
import { hasOwnSchemas } from './local-registry.ts'
import type { TargetOptions } from './target.ts'

/**
 * How long an answer is worth waiting for, once the command has done its work. A local cluster's
 * registry is known to run, but may have to load its schemas first.
 */
const waitMs = { own: 3000, named: 300 }

export class SubjectLookup {
  /** The sides that have a subject. It has none if the registry is unusable. */
  readonly sides: Promise<Side[]>
  readonly #machine: Machine
  #waitMs = waitMs.named

  /** Only asks a registry that the user has named, or that stores its schemas in this cluster. */
  constructor(topic: string, sides: readonly Side[], options: TargetOptions, machine: Machine) {
    this.#machine = silent(withoutStart(machine))
    this.sides = this.#find(topic, sides, options).catch((error) => {
      // A hint is no reason to fail a command that doesn't use the registry.
      if (error instanceof UserError) return []
      throw error
    })
  }

  /** `sides`, or none if the registry is late. */
  async finish(): Promise<Side[]> {
    const answer = await within(this.#machine.clock, this.#waitMs, this.sides)
    return answer.ended ? answer.value : []
  }

  async #find(topic: string, sides: readonly Side[], options: TargetOptions): Promise<Side[]> {
    const machine = this.#machine
    if (hasOwnSchemas(options, machine)) this.#waitMs = waitMs.own
    else if (!isRegistryNamed(options, machine)) return []
    const registry = await findRegistryOfRecords(options, machine, { isTentative: true })
    if (registry === null || registry.isBorrowed) return []
    const versions = await Promise.all(
      sides.map((side) => versionsOf(registry, `${topic}-${side}`)),
    )
    return sides.filter((_, index) => versions[index]!.length > 0)
  }
}

/** A clause, and a sentence that names the option. */
export const describeSubject = (topic: string, side: Side): [problem: string, advice: string] => [
  `the registry has the subject ${topic}-${side}, but this ${side} isn't encoded with it${side === 'key' ? ', so it is another key than the encoded one' : ''}`,
  `To encode it, produce it with ${side === 'key' ? '--key-schema' : '--schema'} latest.`,
]
