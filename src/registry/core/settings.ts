/** The compatibility level of a subject or a context, and what else its configuration has. */
import { type CompatibilityLevel, compatibilityLevels } from '../../schemas/compatibility.ts'
import type { JsonValue } from '../../schemas/json-value.ts'
import { metadataJson, readMetadata, readRuleSet, ruleSetJson } from './contract.ts'
import { readBoolean, readText } from './fields.ts'
import type { Json } from './json-text.ts'

/** In the order in which the topic and the answers have them. */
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

/** Null if the text names no level. */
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
 * A request leaves out what stays as it was, and has null for what is removed. It calls the level
 * `compatibility`. Rules need Confluent's enterprise registry: the free one drops them.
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
