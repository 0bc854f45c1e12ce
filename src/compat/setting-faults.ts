/**
 * Finds errors in the settings of readers and formatters: misspelt names, and values that are
 * neither true nor false. Kafka's tools ignore them silently.
 */
import { nearest } from '../base/nearest.ts'
import { canQuoteName, locateName } from '../base/secret-settings.ts'

export type KnownSettings = { readonly [name: string]: 'boolean' | 'text' }

/** Returns a sentence for each error. */
export function settingFaults(given: ReadonlyMap<string, string>, known: KnownSettings): string[] {
  const faults = [...given].flatMap(([name, value]) => {
    if (!Object.hasOwn(known, name)) return [noSuchSetting(name, given, Object.keys(known))]
    const isWrong = known[name] === 'boolean' && !/^\s*(true|false)\s*$/i.test(value)
    return isWrong ? [`${name} must be true or false, not "${value}"`] : []
  })
  return [...new Set(faults)]
}

/** `there is no setting parse.keys; did you mean parse.key?` */
export function noSuchSetting(
  name: string,
  given: ReadonlyMap<string, string>,
  known: readonly string[],
): string {
  const meant = nearest(name, known)
  const hint = meant === null ? null : `; did you mean ${meant}?`
  if (canQuoteName(name, given, known)) return `there is no setting ${name}${hint ?? ''}`
  const advice = hint ?? '; end a line with \\ to continue it'
  return `${locateName(name, given, known)} isn't a known setting${advice}`
}

const escapes = new Map([
  ['\\t', 'tab'],
  ['\\n', 'newline'],
])

/**
 * Explains how to type a tab or a line end, if the value is a backslash and a letter. `names` are
 * the settings whose values are used literally.
 */
export function escapeHints(
  given: ReadonlyMap<string, string>,
  names: readonly string[],
): string[] {
  return names.flatMap((name) => {
    const value = given.get(name) ?? ''
    const meant = escapes.get(value)
    if (meant === undefined) return []
    return [
      `${name} is two characters, a backslash and "${value[1]}"; for a ${meant} type ${name}=$'${value}'`,
    ]
  })
}
