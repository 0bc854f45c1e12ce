/**
 * Finds the config that somebody meant by an unknown name. People do what a hint says, and
 * `retention.ms=30` for `retention.days=30` would delete their records, so a doubtful name gets none.
 */
import { editDistance } from '../../base/nearest.ts'
import { type Config, type Configs, own, parseConfig } from '../configs.ts'
import { convert, findUnit, type Unit } from './units.ts'

/** Where a config is set: on a topic, a group or a broker. */
export interface ConfigPlace {
  /** Every name that is valid here, and the declarations of those that have one. */
  readonly names: readonly string[]
  readonly configs: Configs
  /** The names that its configs have in other places. */
  readonly synonyms: readonly (readonly [other: string, name: string])[]
  readonly isIgnored: (name: string) => boolean
  /** Whether a value such as `30d` is valid. */
  readonly takesDurations: boolean
}

export interface MeantConfig {
  readonly name: string
  /** The converted value, if the unit differs. */
  readonly value?: string
}

export const formatMeantConfig = ({ name, value }: MeantConfig): string =>
  value === undefined ? name : `${name}=${value}`

/** Each broker config with the topic or group config that it's the default for. */
export const listBrokerSynonyms = (configs: Configs): [broker: string, name: string][] =>
  Object.values(configs).flatMap(({ name, brokerSynonyms = [] }) =>
    brokerSynonyms.map((synonym): [string, string] => [synonym.name, name]),
  )

/**
 * Whether the user's value would mean the same for `name` as for `typed`: both have the same unit,
 * and they agree in `min` or `max`. Check this for a suggestion that `suggestConfig` didn't make.
 */
export function keepsMeaning(typed: string, name: string): boolean {
  const [text, known] = [normalize(typed), normalize(name)]
  const findBound = (words: string) => /\b(min|max)\b/.exec(words)?.[0]
  return splitUnit(text).unit === splitUnit(known).unit && findBound(text) === findBound(known)
}

type Spelling = readonly [spelling: string, name: string]

/** Kafka's early name for the codec is still in many examples. */
const formerNames: readonly Spelling[] = [['compression.codec', 'compression.type']]

/** `value` is undefined if it's unknown. Null unless exactly one config fits. */
export function suggestConfig(
  typed: string,
  value: string | undefined,
  place: ConfigPlace,
): MeantConfig | null {
  const text = normalize(typed)
  const spellings: readonly Spelling[] = [
    ...place.names.map((name): Spelling => [normalize(name), name]),
    ...place.synonyms,
    ...formerNames.filter(([, name]) => place.names.includes(name)),
  ]
  const found = findSpelling(text, spellings)
  if (found === null) return null
  const [spelling, name] = found
  const isPlainTypo = measureTypo(text, normalize(name)) !== null
  if (place.isIgnored(name) && !isPlainTypo) return null
  // A misspelt unit is the one of the name that it resembles.
  const from = splitUnit(text).unit ?? splitUnit(spelling).unit
  const to = splitUnit(name).unit
  if (from === null || to === null || from.size === to.size) return { name }
  if (place.isIgnored(name)) return null
  return convertValue(value?.trim(), { from, to, name, place })
}

/** Environment variables and other formats use capitals, underscores and hyphens. */
const normalize = (name: string): string =>
  name
    .replace(/(?<=[a-z])(?=[A-Z][a-z])/g, '.')
    .toLowerCase()
    .replace(/[_-]/g, '.')

/** Tries the known names, then other units, and only then typos. */
function findSpelling(text: string, spellings: readonly Spelling[]): Spelling | null {
  // Most of a broker's names for a topic config only add `log.`.
  const bare = text.replace(/^(?:log|topic)\./, '')
  const variants = [...new Set([text, bare, `log.${bare}`])]
  for (const variant of variants) {
    const known = spellings.find(([spelling]) => spelling === variant)
    if (known !== undefined) return known
  }
  const { stem, unit } = splitUnit(text)
  if (unit === null) return findNearest(spellings, (spelling) => measureTypo(text, spelling))
  const ofDimension = spellings
    .map((spelling) => ({ spelling, ...splitUnit(spelling[0]) }))
    .filter((other) => other.unit?.dimension === unit.dimension)
  // Among the names for one setting, the typed unit needs no conversion, and the finest is exact.
  const rank = (other: Unit | null) => (other!.size === unit.size ? 0 : other!.size)
  const pick = (wanted: string | undefined) =>
    ofDimension
      .filter((other) => other.stem === wanted)
      .sort((a, b) => rank(a.unit) - rank(b.unit))[0]?.spelling
  for (const variant of variants) {
    const known = pick(splitUnit(variant).stem)
    if (known !== undefined) return known
  }
  const stems = ofDimension.map((other): Spelling => [other.stem, other.stem])
  return pick(findNearest(stems, (other) => measureTypo(stem, other))?.[0]) ?? null
}

/** Null if two configs are equally near. */
function findNearest(
  spellings: readonly Spelling[],
  measure: (spelling: string) => number | null,
): Spelling | null {
  const distances = spellings.map(([spelling]) => measure(spelling) ?? Infinity)
  const least = Math.min(...distances)
  const nearest = spellings.filter((_, index) => distances[index] === least)
  return least < Infinity && new Set(nearest.map(([, name]) => name)).size === 1
    ? nearest[0]!
    : null
}

const typoDistanceMax = 3

/**
 * The number of edits, or null if they make another word, such as `max` of `min` or `local` of
 * `log`. A word may have one edit, and a long one two.
 */
function measureTypo(text: string, name: string): number | null {
  if (Math.abs(text.length - name.length) > typoDistanceMax) return null
  const [words, known] = [text.split('.'), name.split('.')]
  if (words.length !== known.length) {
    // Misplaced dots, as in `min.in.sync.replicas`
    const distance = editDistance(words.join(''), known.join(''))
    return distance <= 1 ? distance + 1 : null
  }
  let sum = 0
  for (const [index, word] of words.entries()) {
    const distance = editDistance(word, known[index]!)
    if (distance > (Math.min(word.length, known[index]!.length) < 6 ? 1 : 2)) return null
    sum += distance
  }
  return sum <= typoDistanceMax ? sum : null
}

/** The last word of `bytes.per.second` is not the unit of its value. */
function splitUnit(name: string): { stem: string; unit: Unit | null } {
  const [, stem = name, word = ''] = /^(.+)(?<!\.per)\.([^.]+)$/.exec(name) ?? []
  const unit = findUnit(word)
  return { stem: unit === null ? name : stem, unit }
}

function convertValue(
  text: string | undefined,
  { from, to, name, place }: { from: Unit; to: Unit; name: string; place: ConfigPlace },
): MeantConfig | null {
  const converted = text === undefined ? null : convert(text, from, to)
  const config: Config | undefined = own(place.configs, name)
  if (converted === null || config === undefined || !parseConfig(config, converted.number).ok)
    return null
  return { name, value: (place.takesDurations && converted.duration) || converted.number }
}
