/** The `/mode` endpoints. A mode determines whether a subject is writable, and who assigns IDs. */
import { findReferrers, tombstone } from '../delete.ts'
import { readText } from '../fields.ts'
import { type Mode, modes, type RegistryRecord } from '../records.ts'
import { notPermitted, Refusal, referenceExists, subjectNotFound } from '../refusal.ts'
import { type Call, isSet, type Result, readBody } from '../request.ts'
import {
  hasSubjects,
  modeInScope,
  type RegistryState,
  subjectsWithin,
  versionsOf,
} from '../state.ts'
import { contextOf, globalContext, parseSubject } from '../subject-name.ts'
import { hasDefault, readScope, readWritableScope } from './scope.ts'

export function getMode(call: Call): Result {
  const scope = readScope(call)
  const { state } = call
  if (isSet(call, 'defaultToGlobal')) return { body: { mode: modeInScope(state, scope) } }
  const mode = ownMode(state, scope)
  if (mode !== undefined) return { body: { mode } }
  throw new Refusal(40409, `Subject '${scope}' does not have subject-level mode configured`)
}

const ownMode = (state: RegistryState, scope: string): Mode | undefined =>
  state.modes.get(scope) ?? (hasDefault(scope) ? 'READWRITE' : undefined)

export function putMode(call: Call): Result {
  const argument = call.parts.length === 0 ? 'updateTopLevelMode.arg1' : 'updateMode.arg2'
  const request = readBody(call, 'ModeUpdateRequest', argument)
  const subject = readWritableScope(call)
  const text = readText(request.get('mode'))
  const value = modes.find((mode) => mode === text?.toUpperCase()) ?? null
  if (value === null && (text !== null || !request.has('mode'))) {
    throw new Refusal(
      42204,
      'Invalid mode. Valid values are READWRITE, READONLY, IMPORT and FORWARD.',
    )
  }
  if (value === 'FORWARD' && subject !== `:${globalContext}:`) {
    throw new Refusal(42204, 'Forward mode only supported on global level')
  }
  const isStart = value === 'IMPORT' && modeInScope(call.state, subject) !== 'IMPORT'
  const cleared = isStart && !isSet(call, 'force') ? clearForImport(call.state, subject) : []
  return { body: { mode: text }, records: [...cleared, { kind: 'MODE', subject, value }] }
}

/** Importing with explicit IDs and versions requires an empty scope. */
function clearForImport(state: RegistryState, scope: string): RegistryRecord[] {
  if (hasSubjects(state, scope)) throw notPermitted('Cannot import since found existing subjects')
  const deleted = subjectsWithin(state, scope).flatMap((subject) => versionsOf(state, subject))
  const referred = deleted.find((schema) => findReferrers(state, schema, true).length > 0)
  if (referred !== undefined) throw referenceExists(referred)
  return [...deleted.map(tombstone), { kind: 'CLEAR_SUBJECT', subject: scope, value: true }]
}

/** `recursive` also deletes the modes of the subjects in a context. */
export function deleteMode(call: Call): Result {
  const { state } = call
  const scope = readScope(call)
  const isRecursive = isSet(call, 'recursive')
  const old = ownMode(state, scope)
  if (old === undefined && !isRecursive) throw subjectNotFound(scope)
  const below =
    isRecursive && parseSubject(scope).name === ''
      ? [...state.modes.keys()].filter(
          (subject) => subject !== scope && contextOf(subject) === contextOf(scope),
        )
      : []
  return {
    body: { mode: old ?? null },
    records: [scope, ...below.sort()].map((subject) => ({ kind: 'MODE', subject, value: null })),
  }
}
