/** Says so if a key or value is given as text, although its topic has a schema for it. */
import type { FormatName } from '../../../base/format-names.ts'
import type { Side } from '../../../registry/client/frames.ts'
import { shows } from '../../output/display.ts'
import { isOwnCommand } from '../../run/audience.ts'
import type { Job } from './open.ts'
import { readerOptions } from './plan.ts'

type Warn = (problem: string, advice: string) => void

export class SchemaHints {
  readonly #job: Job
  /** At a terminal, the registry is asked while the records are sent. */
  #asking: ReturnType<typeof ask> | null = null
  #hasShown = false

  constructor(job: Job) {
    this.#job = job
    const sides = listTextSides(job)
    if (sides.length > 0 && shows('remarks', job.invocation.machine)) this.#asking = ask(job, sides)
  }

  /** Someone who types records should know before the end. */
  showEarly(warn: Warn): void {
    void this.#asking?.then(async ({ lookup, describe }) =>
      this.#print(await lookup.sides, describe, warn),
    )
  }

  /**
   * Returns the sides that were text although the registry has a subject for them. In a script, it's
   * only asked if a tombstone may have had no value to delete.
   */
  async finish({ mayKeyBeAbsent }: { mayKeyBeAbsent: boolean }): Promise<readonly Side[]> {
    if (mayKeyBeAbsent && listTextSides(this.#job, { hasTombstones: true }).includes('key'))
      this.#asking ??= ask(this.#job, ['key'])
    if (this.#asking === null) return []
    const { lookup, describe } = await this.#asking
    const sides = await lookup.finish()
    this.#print(sides, describe, this.#job.invocation.presentation.warn)
    return sides
  }

  #print(sides: readonly Side[], describe: (side: Side) => Parameters<Warn>, warn: Warn): void {
    if (this.#hasShown) return
    this.#hasShown = true
    for (const side of sides) warn(...describe(side))
  }
}

async function ask({ plan: { topic }, invocation }: Job, sides: readonly Side[]) {
  const { describeSubject, SubjectLookup } = await import('../../connect/subjects.ts')
  const lookup = new SubjectLookup(topic, sides, invocation.target.options, invocation.machine)
  return { lookup, describe: (side: Side) => describeSubject(topic, side) }
}

/**
 * The sides that a person has typed or passed as arguments, and that nothing encodes. The keys of
 * piped tombstones count too.
 */
function listTextSides(
  { plan, hasSchema, invocation: { options, machine } }: Job,
  { hasTombstones } = { hasTombstones: false },
): Side[] {
  const { origin, key, keyFormat, valueFormat } = plan.input
  if (readerOptions.some((name) => options.has(name))) return []
  const isTyped = plan.isTyped && isOwnCommand(machine) && !options.has('input')
  const isGiven = isTyped || origin === 'argument'
  // Either schema option also encodes the other side, and hexadecimal may be encoded already.
  const isText = (format: FormatName | undefined) =>
    format === undefined ? !hasSchema : format !== 'hex'
  const has = {
    key:
      (key.kind === 'fixed' || hasTombstones || (isGiven && key.kind !== 'none')) &&
      isText(keyFormat),
    value: isGiven && !options.has('no-value') && isText(valueFormat),
  }
  return (['key', 'value'] as const).filter((side) => has[side])
}
