/** Authorization. A caller's permissions on a subject are its permissions on the topic. */
import { addSchema } from './apply.ts'
import type { RegistryRecord } from './records.ts'
import { Refusal } from './refusal.ts'
import { emptyState, highestIdsOf, type RegistryState } from './state.ts'
import { contextOf, parseSubject } from './subject-name.ts'

export interface Rights {
  readonly user: string
  /** Also true for producers, which need the schemas too. */
  mayRead(topic: string): boolean
  mayWrite(topic: string): boolean
  /** Whether the caller may change the settings of a context or of the whole registry. */
  readonly mayConfigure: boolean
}

/** A subject without a `-key` or `-value` suffix maps to the topic of the same name. */
export const topicOf = (subject: string): string =>
  parseSubject(subject).name.replace(/-(key|value)$/, '')

/** The subjects that `visibleTo` asks about. They may repeat. */
export function* listKnownSubjects(state: RegistryState): Iterable<string> {
  yield* state.subjects.keys()
  for (const { schema } of state.remembered.values()) yield schema.subject
}

/** The part of the state that the caller may see. */
export function visibleTo(rights: Rights, state: RegistryState): RegistryState {
  const maySee = (subject: string) => rights.mayRead(topicOf(subject))
  const remembered = [...state.remembered].filter(([, { schema }]) => maySee(schema.subject))
  const visible = emptyState(highestIdsOf(state), remembered)
  for (const [subject, versions] of state.subjects) {
    if (!maySee(subject)) continue
    for (const schema of versions.values()) addSchema(visible, schema)
    if (state.contexts.has(contextOf(subject))) visible.contexts.add(contextOf(subject))
  }
  for (const kind of ['settings', 'modes'] as const) {
    for (const [scope, value] of state[kind]) {
      const isContextWide = parseSubject(scope).name === ''
      if (isContextWide || maySee(scope)) (visible[kind] as Map<string, unknown>).set(scope, value)
    }
  }
  return visible
}

/** Throws a Refusal. */
export function ensureMayWrite(rights: Rights, records: readonly RegistryRecord[]): void {
  for (const record of records) {
    const subject = 'subject' in record ? record.subject : ''
    const isContextWide = parseSubject(subject).name === ''
    if (isContextWide ? rights.mayConfigure : rights.mayWrite(topicOf(subject))) continue
    const where = isContextWide ? 'settings of the whole registry' : `subject ${subject}`
    throw new Refusal(40301, `User ${rights.user} is denied operation Write on ${where}`)
  }
}
