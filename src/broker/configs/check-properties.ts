/** Checks a broker's properties file for errors and for configurations without effect. */
import { connectionOverridesFault } from '../../protocol/configs/connection-overrides.ts'
import { BrokerConfigs, brokerConfig, type Properties } from '../../protocol/configs/effective.ts'
import { brokerConfigsFault } from '../../protocol/configs/rules.ts'
import { type Config, type ConfigValue, parseConfig } from '../../protocol/configs.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { checkSelector } from '../fetching/replica-selector.ts'
import { checkAssignors } from '../groups/config.ts'
import { parseListeners } from '../network/listener-addresses.ts'
import { protocolsOf } from '../network/security-protocols.ts'
import { authorizerConfigs, authorizerSettings, authorizerWarnings } from './authorizer-configs.ts'
import { own, ownConfigs } from './jackdaw-configs.ts'
import {
  controlsAccess,
  describeUnknownConfig,
  isTlsOrSaslConfig,
  resemblesAccessConfig,
} from './misspelt-configs.ts'
import { startWarnings } from './start-warnings.ts'
import { isPerListener, type Support, supportOf } from './supported-configs.ts'

/**
 * Returns warnings for the log. Throws INVALID_CONFIG for an invalid value, with Kafka's message,
 * and for a configuration that the broker does not support but must not ignore.
 */
export function checkProperties(properties: Properties): string[] {
  const configs = new BrokerConfigs({ fixed: properties })
  const fault = configs.faults()[0]
  if (fault !== undefined) throw new KafkaError('INVALID_CONFIG', fault)
  const unknown: string[] = []
  const misspelt: string[] = []
  const refused = new Map<string, string[]>()
  const unused = new Map<string, string[]>()
  for (const [name, text] of properties) {
    if (Object.hasOwn(ownConfigs, name)) {
      own(properties, name as keyof typeof ownConfigs)
      continue
    }
    const support = supportOfName(name)
    if (support === null) {
      const isMisspelt = resemblesAccessConfig(name) && text.trim() !== ''
      ;(isMisspelt ? misspelt : unknown).push(describeUnknownConfig(name, text))
    } else if (support.fate !== 'obeyed' && !hasNoEffect(brokerConfig(name), text)) {
      const found = support.fate === 'refused' ? refused : unused
      found.set(support.why, [...(found.get(support.why) ?? []), name])
    }
  }
  if (refused.size > 0) throw new KafkaError('INVALID_CONFIG', refusal(refused))
  // Without `ssl.client.auth` a listener would let everybody in, for example, and without
  // `authorizer.class.name` everybody may do everything.
  if (misspelt.length > 0) {
    throw new KafkaError('INVALID_CONFIG', misspelt.join('; '))
  }
  const overrides = connectionOverridesFault(configs.get('max.connections.per.ip.overrides'))
  if (overrides !== null) throw new KafkaError('INVALID_CONFIG', overrides)
  checkSelector(properties)
  authorizerSettings(properties)
  checkAssignors(properties)
  const contradiction = brokerConfigsFault(configs)
  return [
    ...authorizerWarnings(properties),
    ...securityWarnings(configs, properties),
    ...unknown,
    ...[...unused].map(([why, names]) => `ignored configs: ${names.join(', ')} (${why})`),
    ...(contradiction === null ? [] : [`Apache Kafka would not start with this: ${contradiction}`]),
  ]
}

/**
 * Finds settings of TLS and SASL for listeners that are PLAINTEXT. Throws INVALID_CONFIG if a
 * listener only lacks its entry in `listener.security.protocol.map`: its owner wants it secured.
 */
function securityWarnings(configs: BrokerConfigs, properties: Properties): string[] {
  const names = [...properties].flatMap(([name, text]) =>
    isTlsOrSaslConfig(name) &&
    supportOfName(name)?.fate === 'obeyed' &&
    !hasNoEffect(brokerConfig(name), text)
      ? name
      : [],
  )
  if (names.length === 0) return []
  const listeners = parseListeners('listeners', configs.get('listeners'))
  const protocolMap = configs.get('listener.security.protocol.map')
  const protocols = protocolsOf(listeners, protocolMap, { isSecured: true })
  if ([...protocols.values()].some((each) => each !== 'PLAINTEXT')) {
    checkPrefixes(names, [...protocols.keys()], configs)
    return []
  }
  const why = `${startWarnings.noSecurity}listener.security.protocol.map`
  return [`ignored configs: ${names.join(', ')} (${why})`]
}

/** Throws INVALID_CONFIG if one of these names has the prefix of a listener that there is not. */
function checkPrefixes(
  names: readonly string[],
  listeners: readonly string[],
  configs: BrokerConfigs,
): void {
  // The other nodes may have more listeners. This node knows them by these configurations.
  const elsewhere = [
    configs.get('listener.security.protocol.map').replace(/:[^,]*/g, ''),
    configs.get('inter.broker.listener.name') ?? '',
    configs.text('controller.listener.names') ?? '',
  ]
  const all = [...listeners, ...elsewhere.join(',').split(',')]
  const known = new Set(all.map((name) => name.trim().toLowerCase()))
  const stray = names.find((name) => {
    const listener = /^listener\.name\.([^.]+)\./.exec(name)?.[1]
    return listener !== undefined && !known.has(listener)
  })
  if (stray === undefined) return
  const prefixes = listeners.map((name) => `listener.name.${name.toLowerCase()}.`).join(' or ')
  throw new KafkaError(
    'INVALID_CONFIG',
    `${stray} matches no listener; it must start with ${prefixes}`,
  )
}

const refusal = (refused: ReadonlyMap<string, readonly string[]>): string =>
  [...refused].map(([why, names]) => `unsupported config ${names.join(', ')}: ${why}`).join('; ')

/** The name may have a listener's prefix. Null: the name is unknown. */
export function supportOfName(name: string): Support | null {
  if (ofMechanism.includes(name)) {
    const why = `a broker only reads listener.name.LISTENER.MECHANISM.${name}`
    // To ignore a class that checks logins would let in clients that it refuses.
    return { fate: name === 'sasl.server.callback.handler.class' ? 'refused' : 'unused', why }
  }
  const known =
    brokerConfig(name)?.name ??
    mechanismConfig.exec(name)?.[1] ??
    authorizerConfigs.find((each) => name.endsWith(`.${each}`) && ofListener.test(name)) ??
    name
  const support = supportOf('broker', known)
  if (known === name || support?.fate !== 'obeyed' || isPerListener(known)) return support
  // To ignore `authorizer.class.name` would let every client do everything.
  const fate = controlsAccess(known) ? 'refused' : 'unused'
  return { fate, why: 'it has one value for all listeners' }
}

const ofMechanism = [
  'sasl.jaas.config',
  'sasl.login.callback.handler.class',
  'sasl.server.callback.handler.class',
]

const ofListener = /^listener\.name\./

/** Such as `listener.name.internal.scram-sha-256.sasl.jaas.config`, for one SASL mechanism. */
const mechanismConfig =
  /^listener\.name\.[^.]+\.[^.]+\.((?:sasl\.|ssl\.|connections\.max\.reauth\.ms$).*)$/

/** Whether the configuration is empty or has its default value, so that no warning is needed. */
export function hasNoEffect(config: Config<ConfigValue> | undefined, text: string): boolean {
  if (text.trim() === '') return true
  if (config === undefined) return false
  const parsed = parseConfig(config, text)
  return parsed.ok && String(parsed.value) === String(config.default)
}
