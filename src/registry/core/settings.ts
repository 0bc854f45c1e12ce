/** The config of a subject or context, such as its compatibility level. */
import { type CompatibilityLevel, compatibilityLevels } from '../../schemas/compatibility.ts'
import type { JsonValue } from '../../schemas/json-value.ts'
import { metadataJson, readMetadata, readRuleSet, ruleSetJson } from './contract.ts'
import { readBoolean, readText } from './fields.ts'
import type { Json } from './json-text.ts'

/** In the order in which records and responses list them. */
const readers = {
  alias: readText,
  aliasForDeks: readText,
  normalize: readBoolean,
  validateFields: readBoolean,
  validateNewSchemas: readBoolean,
  validateRules: readBoolean,
  compatibilityLevel: readLevel,
  compatibilityPolicy: readPolicy,
  compatibilityGroup: readText,
  defaultMetadata: readMetadata,
  overrideMetadata: readMetadata,
  defaultRuleSet: readRuleSet,
  overrideRuleSet: readRuleSet,
} as const

type SettingName = keyof typeof readers
const settingNames = Object.keys(readers) as SettingName[]

export type Settings = {
  readonly [Name in SettingName]?: ReturnType<(typeof readers)[Name]>
}

/** Null if the value isn't a compatibility level. */
export function readLevel(value: JsonValue | undefined): CompatibilityLevel | null {
  const text = readText(value)?.toUpperCase()
  return compatibilityLevels.find((level) => level === text) ?? null
}

function readPolicy(value: JsonValue | undefined): 'STRICT' | 'LENIENT' | null {
  const text = readText(value)?.toUpperCase()
  return text === 'STRICT' || text === 'LENIENT' ? text : null
}

export const readSettings = (members: ReadonlyMap<string, JsonValue>): Settings =>
  Object.fromEntries(settingNames.map((name) => [name, readers[name](members.get(name))]))

/**
 * An omitted setting is unchanged, and null removes it. Requests call the level `compatibility`.
 * Rules are dropped, as in Confluent's community edition.
 */
export function updateSettings(old: Settings, request: ReadonlyMap<string, JsonValue>): Settings {
  const hasRules = [request.get('defaultRuleSet'), request.get('overrideRuleSet')].some(Boolean)
  const update = (name: SettingName) => {
    if (hasRules && name.endsWith('RuleSet')) return null
    const value = request.get(name === 'compatibilityLevel' ? 'compatibility' : name)
    return value === undefined ? old[name] : readers[name](value)
  }
  return Object.fromEntries(settingNames.map((name) => [name, update(name)]))
}

export function settingsJson(
  settings: Settings,
  levelName: 'compatibilityLevel' | 'compatibility' = 'compatibilityLevel',
): { readonly [name: string]: Json | undefined } {
  const { defaultMetadata, overrideMetadata, defaultRuleSet, overrideRuleSet, ...plain } = settings
  const members = settingNames
    .filter((name) => name in plain)
    .map((name) => [
      name === 'compatibilityLevel' ? levelName : name,
      plain[name as keyof typeof plain] ?? undefined,
    ])
  return {
    ...Object.fromEntries(members.filter(([, value]) => value !== '')),
    defaultMetadata: metadataJson(defaultMetadata),
    overrideMetadata: metadataJson(overrideMetadata),
    defaultRuleSet: ruleSetJson(defaultRuleSet),
    overrideRuleSet: ruleSetJson(overrideRuleSet),
  }
}
