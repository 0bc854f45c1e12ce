/** Reads feature levels from the command line, and knows the levels of each release. */

import { ToolError } from '../../../compat/tool-error.ts'
import {
  features,
  freshLevel,
  type MetadataVersion,
  metadataVersion,
  metadataVersionDefault,
  metadataVersionOf,
  metadataVersions,
} from '../../../protocol/features.ts'
import type { Options } from '../../options/options.ts'
import type { FeaturesOption } from './declaration.ts'

export type Levels = Map<string, number>

/**
 * The levels that `upgrade` and `downgrade` ask for. `verb` appears in the message if there are
 * none.
 */
export function parseLevels(
  options: Options<FeaturesOption>,
  verb: string,
  warn: (text: string) => void,
): Levels {
  const release = options.text('release-version')
  const named = options.text('metadata')
  if (release !== undefined) {
    if (named !== undefined || options.has('feature')) {
      throw new ToolError('Can not specify `release-version` with other feature flags.')
    }
    // In the order of their names. An upgrade to level 0 is left out, because it cannot be
    // requested.
    const all = [...levelsOf(versionNamed(release))].filter(
      ([, level]) => level > 0 || verb !== 'upgrade',
    )
    return new Map(all.sort(([a], [b]) => (a < b ? -1 : 1)))
  }
  const levels: Levels = new Map()
  if (named !== undefined) {
    warn(' `metadata` flag is deprecated and may be removed in a future release.\n')
    levels.set('metadata.version', versionNamed(named).level)
  }
  for (const text of options.all('feature')) {
    const { name, level } = parseLevel(text)
    if (levels.has(name)) throw new ToolError(`Feature ${name} was specified more than once.`)
    levels.set(name, level)
  }
  if (levels.size === 0) throw new ToolError(`You must specify at least one feature to ${verb}`)
  return new Map([...levels].sort(([a], [b]) => (a < b ? -1 : 1)))
}

const shortMax = 32767

export function parseLevel(text: string): { name: string; level: number } {
  const equals = text.indexOf('=')
  const lead = `Can't parse feature=level string ${text}: `
  if (equals < 0) throw new ToolError(`${lead}equals sign not found.`)
  const [name, level] = [text.slice(0, equals).trim(), text.slice(equals + 1).trim()]
  if (/^[+-]?\d+$/.test(level) && Math.abs(Number(level)) <= shortMax) {
    return { name, level: Number(level) }
  }
  throw new ToolError(`${lead}unable to parse ${level} as a short.`)
}

export function versionNamed(text: string): MetadataVersion {
  const found = metadataVersionOf(text)
  if (found !== undefined) return found
  const known = metadataVersions.map(({ name }) => name).join(', ')
  throw new ToolError(
    `Unknown metadata.version '${text}'. Supported metadata.version are: ${known}`,
  )
}

/** The feature levels of a new cluster with this metadata version. */
export function levelsOf({ level }: MetadataVersion): Levels {
  return new Map([
    ['metadata.version', level],
    ...features.map((each) => [each.name, freshLevel(each, level)] as const),
  ])
}

export const defaultVersion = (): MetadataVersion => metadataVersion(metadataVersionDefault)!

/** `metadata.version` is written by name, other levels as numbers. */
export function levelText(feature: string, level: number): string {
  if (feature !== 'metadata.version') return String(level)
  return metadataVersion(level)?.name ?? `UNKNOWN ${level}`
}

/** The levels of other features that a level needs. Throws for an unknown level. */
export function needsOf({ name, level }: { name: string; level: number }): [string, number][] {
  if (name === 'metadata.version') {
    if (metadataVersion(level) === undefined)
      throw new ToolError(`Unknown metadata.version ${level}`)
    return []
  }
  const feature = features.find((each) => each.name === name)
  if (feature === undefined) throw new ToolError(`Unknown feature: ${name}`)
  if (level < feature.minimum || level > feature.maximum) {
    throw new ToolError(`No feature:${name} with feature level ${level}`)
  }
  return Object.entries(feature.needs?.[level] ?? {})
}
