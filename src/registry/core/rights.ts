/** Authorization. A caller's permissions on a subject are its permissions on the topic. */
import { type Answer, answer, refusalResponse } from './answer.ts'
import { addSchema } from './apply.ts'
import { chooseType } from './media-types.ts'
import type { RegistryRecord } from './records.ts'
import { Refusal } from './refusal.ts'
import type { RegistryIdentity, RegistryRequest } from './request.ts'
import { emptyState, highestIdsOf, modeInScope, type RegistryState } from './state.ts'
import { contextOf, parseSubject } from './subject-name.ts'

export interface Rights {
  readonly user: string
  /** Also true for producers, which need the schemas too. */
  mayRead(topic: string): boolean
  mayWrite(topic: string): boolean
  /** Whether the caller may change modes, choose IDs, and configure a context or the registry. */
  readonly mayConfigure: boolean
}

/** A subject without a `-key` or `-value` suffix maps to the topic of the same name. */
export const topicOf = (subject: string): string =>
  parseSubject(subject).name.replace(/-(key|value)$/, '')

/** Whether the scope of a setting or a record is a context or the whole registry. */
export const isContextWide = (scope: string): boolean => parseSubject(scope).name === ''

/** The subjects that `visibleTo` asks about. */
export const listKnownSubjects = (state: RegistryState): string[] =>
  [...new Set(listScopes(state))].filter((scope) => !isContextWide(scope))

function* listScopes(state: RegistryState): Iterable<string> {
  yield* state.subjects.keys()
  yield* state.settings.keys()
  yield* state.modes.keys()
  for (const { schema } of state.remembered.values()) yield schema.subject
}

export const hidesSubjects = (rights: Rights, state: RegistryState): boolean =>
  listKnownSubjects(state).some((subject) => !rights.mayRead(topicOf(subject)))

/** The part of the state that the caller may see. */
export function visibleTo(rights: Rights, state: RegistryState): RegistryState {
  if (!hidesSubjects(rights, state)) return state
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
      if (isContextWide(scope) || maySee(scope)) {
        ;(visible[kind] as Map<string, unknown>).set(scope, value)
      }
    }
  }
  return visible
}

const toScope = (record: RegistryRecord): string => ('subject' in record ? record.subject : '')

const mayChange = (rights: Rights, scope: string): boolean =>
  isContextWide(scope) ? rights.mayConfigure : rights.mayWrite(topicOf(scope))

/**
 * Whether the records change a mode or choose an ID. All subjects share the IDs, and a subject's
 * mode overrides the registry's. The mode of a subject that is deleted for good goes with it.
 */
function isAdministration(state: RegistryState, records: readonly RegistryRecord[]): boolean {
  const isDeleting = (subject: string) =>
    records.some((one) => one.kind === 'SCHEMA' && one.subject === subject && one.value === null)
  return records.some((record) => {
    if (record.kind === 'MODE') return record.value !== null || !isDeleting(record.subject)
    const isAdded = record.kind === 'SCHEMA' && record.value?.deleted === false
    return isAdded && modeInScope(state, record.subject) !== 'READWRITE'
  })
}

const wholeRegistry = ''

export interface AuthorizedAnswer extends Answer {
  /** The subjects and contexts that the request would change, for which the rights mattered. */
  readonly scopes: readonly string[]
}

/**
 * Answers a request for a caller: it may write every returned record, and see all of the response.
 *
 * The request runs on the caller's view first, which settles reads and refusals. A change then runs
 * on the whole state, because hidden subjects also hold IDs and references.
 */
export function answerWithRights(
  rights: Rights,
  state: RegistryState,
  request: RegistryRequest,
  identity: RegistryIdentity,
): AuthorizedAnswer {
  const view = visibleTo(rights, state)
  const seen = answer(view, request, identity)
  // A context that is missing from the view may exist, and then needs no record.
  const changed = seen.records
    .filter(
      (record) =>
        !(record.kind === 'CONTEXT' && record.value && state.contexts.has(record.context)),
    )
    .map(toScope)
  const isAdministering = isAdministration(state, seen.records)
  const scopes = isAdministering ? [...changed, wholeRegistry] : changed
  const refuse = (code: number, message: string): AuthorizedAnswer => ({
    records: [],
    response: refusalResponse(new Refusal(code, message), chooseType(request.accept)),
    scopes,
  })
  const deny = (where: string) =>
    refuse(40301, `User ${rights.user} is denied operation Write on ${where}`)
  const denied = changed.find((scope) => !mayChange(rights, scope))
  if (denied !== undefined) {
    return deny(isContextWide(denied) ? 'settings of the whole registry' : `subject ${denied}`)
  }
  if (isAdministering && !rights.mayConfigure) {
    const need = 'which is required to change a mode or to choose an ID'
    return refuse(
      40301,
      `User ${rights.user} is denied operation AlterConfigs on the cluster, ${need}`,
    )
  }
  if (seen.records.length === 0 || view === state) return { ...seen, scopes }

  const whole = answer(state, request, identity)
  // Only a hidden subject can cause a refusal from here on, and its name must stay hidden.
  if (whole.refusalCode !== undefined) {
    const reason = `The change conflicts with a subject that user ${rights.user} may not read`
    return refuse(whole.refusalCode, reason)
  }
  const isAllowed =
    whole.records.every((record) => mayChange(rights, toScope(record))) &&
    (rights.mayConfigure || !isAdministration(state, whole.records))
  if (isAllowed) return { ...whole, scopes }
  return deny('a subject that it may not read')
}
