/** The `/config` endpoints: compatibility levels and other settings of subjects and contexts. */
import { readText } from '../fields.ts'
import { Refusal, subjectNotFound } from '../refusal.ts'
import { checkWritable } from '../register.ts'
import { type Call, isSet, type Result, readBody } from '../request.ts'
import { readLevel, settingsJson, updateSettings } from '../settings.ts'
import { settingsInScope, withLevel } from '../state.ts'
import { hasDefault, readScope, readWritableScope } from './scope.ts'

export function getConfig(call: Call): Result {
  const scope = readScope(call)
  const { state } = call
  if (isSet(call, 'defaultToGlobal')) return { body: settingsJson(settingsInScope(state, scope)) }
  const settings = state.settings.get(scope)
  if (settings === undefined && !hasDefault(scope)) {
    throw new Refusal(
      40408,
      `Subject '${scope}' does not have subject-level compatibility configured`,
    )
  }
  return { body: settingsJson(withLevel(settings ?? {})) }
}

export function putConfig(call: Call): Result {
  const isTop = call.parts.length === 0
  const argument = isTop ? 'updateTopLevelConfig.arg1' : 'updateSubjectLevelConfig.arg2'
  const request = readBody(call, 'ConfigUpdateRequest', argument)
  const level = request.get('compatibility')
  if (readText(level) !== null && readLevel(level) === null) {
    throw new Refusal(
      42203,
      'Invalid compatibility level. Valid values are none, backward, forward, full, ' +
        'backward_transitive, forward_transitive, and full_transitive',
    )
  }
  const subject = readWritableScope(call)
  checkWritable(call.state, subject)
  const value = updateSettings(call.state.settings.get(subject) ?? {}, request)
  return {
    body: settingsJson(value, 'compatibility'),
    records: [{ kind: 'CONFIG', subject, value }],
  }
}

export function deleteConfig(call: Call): Result {
  const subject = readScope(call)
  const old = call.state.settings.get(subject)
  if (old === undefined && !hasDefault(subject)) throw subjectNotFound(subject)
  checkWritable(call.state, subject)
  return {
    body: settingsJson(withLevel(old ?? {})),
    records: [{ kind: 'CONFIG', subject, value: null }],
  }
}
