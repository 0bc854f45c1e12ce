/** Suggests the config that an unknown name is probably a misspelling of. */
import { nearest } from '../../base/nearest.ts'
import { brokerConfigs } from '../../protocol/configs/broker.ts'
import { groupConfigs } from '../../protocol/configs/group.ts'
import {
  type ConfigPlace,
  formatMeantConfig,
  keepsMeaning,
  listBrokerSynonyms,
  suggestConfig,
} from '../../protocol/configs/suggest.ts'
import { topicConfigs } from '../../protocol/configs/topic.ts'
import { authorizerConfigs } from './authorizer-configs.ts'
import { startWarnings } from './start-warnings.ts'
import { isPerListener, supportOf } from './supported-configs.ts'

const knownNames: readonly string[] = [...Object.keys(brokerConfigs), ...authorizerConfigs]

/** With or without a listener prefix. */
export const isTlsOrSaslConfig = (name: string): boolean =>
  /^(?:listener\.name\.[^.]+\.(?:[^.]+\.)?)?(?:ssl|sasl)\./i.test(name)

/** Whether a config affects authentication, encryption or authorization. */
export const controlsAccess = (name: string): boolean =>
  isTlsOrSaslConfig(name) ||
  /^(?:authori[sz]|super\.user|allow\.everyone|delegation\.token|listener\.security|security\.inter|principal\.|connections\.max\.reauth)/i.test(
    name,
  )

/** A file that brokers and clients share may contain these. They don't control access. */
const clientOnlyConfigs = ['sasl.mechanism', 'sasl.oauthbearer.header.urlencode']

/** Whether an unknown name looks like an access control, so that ignoring it would be unsafe. */
export const resemblesAccessConfig = (name: string): boolean =>
  !clientOnlyConfigs.includes(name) &&
  (controlsAccess(name) || controlsAccess(findLookalike(name)?.name ?? ''))

export function describeUnknownConfig(name: string, value: string): string {
  const meant = findMeant(spellVariable(name), value)
  return `${startWarnings.unknownConfig}${name}${meant === null ? '' : `; did you mean ${meant}?`}`
}

const describeBrokerPlace = (): ConfigPlace => ({
  names: knownNames,
  configs: brokerConfigs,
  synonyms: [topicConfigs, groupConfigs]
    .flatMap(listBrokerSynonyms)
    .map(([broker, name]) => [name, broker]),
  isIgnored,
  takesDurations: false,
})

const isIgnored = (name: string): boolean => supportOf('broker', name)?.fate !== 'obeyed'

function findMeant(name: string, value: string): string | null {
  const [, prefix = '', plain = name] = listenerPrefix.exec(name) ?? []
  const meant = suggestConfig(plain, value, describeBrokerPlace())
  if (meant !== null) return (isPerListener(meant.name) ? prefix : '') + formatMeantConfig(meant)
  // A looser guess explains why the name stops the start, or repairs a listener's prefix.
  const similar = findLookalike(name)
  if (similar === null || isIgnored(similar.name) || !keepsMeaning(name, similar.name)) return null
  const isPrefixed = /^listener/i.test(name) && name.endsWith(`.${similar.name}`)
  return controlsAccess(similar.name) || isPrefixed ? similar.prefix + similar.name : null
}

/** Translates an environment variable of Kafka's container images. Other names stay as they are. */
const spellVariable = (name: string): string =>
  /^KAFKA_(?:CFG_)?(.+)/
    .exec(name)?.[1]
    ?.toLowerCase()
    .replace(/_{1,3}/g, ({ length }) => '._-'[length - 1]!) ?? name

interface Lookalike {
  /** A listener prefix, such as `listener.name.internal.`, or empty. */
  readonly prefix: string
  readonly name: string
}

/** Goes by spelling alone, and generously: it decides which names stop a broker's start. */
function findLookalike(name: string): Lookalike | null {
  const [, prefix = '', plain = name] = listenerPrefix.exec(name) ?? []
  // Environment variables and other formats use capitals, underscores and hyphens.
  const text = plain.toLowerCase().replace(/[_-]/g, '.')
  const similar = nearest(text, knownNames) ?? findBySuffix(text)
  if (similar !== null) return { prefix: isPerListener(similar) ? prefix : '', name: similar }
  if (!/^listener/i.test(name)) return null
  // The prefix itself is misspelt.
  const ending = knownNames
    .filter((candidate) => text.endsWith(`.${candidate}`))
    .sort(longestFirst)[0]
  if (ending === undefined) return null
  return { prefix: isPerListener(ending) ? 'listener.name.LISTENER.' : '', name: ending }
}

const listenerPrefix = /^(listener\.name\.[^.]+\.(?:[^.]+\.(?=ssl\.|sasl\.))?)(.+)$/

/** The only config with this suffix, such as `ssl.client.auth` for `client.auth`. */
function findBySuffix(text: string): string | null {
  const found = text.includes('.')
    ? knownNames.filter((candidate) => candidate.endsWith(`.${text}`))
    : []
  return found.length === 1 ? found[0]! : null
}

const longestFirst = (a: string, b: string): number => b.length - a.length
