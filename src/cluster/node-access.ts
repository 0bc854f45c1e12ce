/**
 * Compares who can connect to two groups of nodes, under which principal, and what the authorizer
 * lets them do. ACLs and SCRAM users are cluster metadata, so they are the same on both sides;
 * everything compared here belongs to a single node.
 */
import { listenerText, parseListeners } from '../broker/network/listener-addresses.ts'
import { isProtocol } from '../broker/network/security-protocols.ts'
import type { NodeListener } from './graduation.ts'

type Properties = ReadonlyMap<string, string>

export interface NodeSettings {
  /** How messages refer to the node, such as `broker 1` or the name of its file. */
  readonly name: string
  /** The client listeners, with the addresses that they bind. Empty for a pure controller. */
  readonly listeners: readonly NodeListener[]
  /** Every config that doesn't have its default value, whatever its source. */
  readonly configs: Properties
}

export interface Findings {
  /** What the user must change first. */
  readonly faults: string[]
  /** What the user should know. */
  readonly notes: string[]
}

export { authorizerConfigs } from '../broker/configs/authorizer-configs.ts'

export const nodeName = 'jackdaw-node'
export const nodePrincipal = `User:CN=${nodeName}`
/** The principal in requests that a local broker forwards for its unix socket. */
export const ownerPrincipal = 'Owner:ANONYMOUS'

export const isLoopback = (host: string): boolean => /^(localhost|127(\.\d+){3}|::1)$/i.test(host)

export const splitList = (text: string | undefined, separator = ','): string[] =>
  (text ?? '')
    .split(separator)
    .map((item) => item.trim())
    .filter((item) => item !== '')

export const listListeners = (configs: Properties, name = 'listeners'): NodeListener[] =>
  parseListeners(name, splitList(configs.get(name)))

/** The listener's entry in `listener.security.protocol.map`, if it has one. */
export function findMappedProtocol(configs: Properties, listener: string): string | undefined {
  return splitList(configs.get('listener.security.protocol.map')?.toUpperCase())
    .map((entry) => splitList(entry, ':'))
    .find(([name]) => name === listener)?.[1]
}

export const findProtocol = (configs: Properties, listener: string): string =>
  findMappedProtocol(configs, listener) ?? (isProtocol(listener) ? listener : 'PLAINTEXT')

export const listenerPrefix = (listener: string): string =>
  `listener.name.${listener.toLowerCase()}.`

const findListener = ({ listeners }: NodeSettings, name: string) =>
  listeners.find((listener) => listener.name === name)

const findListenerConfig = (configs: Properties, listener: string, name: string) =>
  (configs.get(listenerPrefix(listener) + name) ?? configs.get(name))?.trim()

export function findMechanisms(configs: Properties, listener: string): string[] {
  if (!findProtocol(configs, listener).startsWith('SASL_')) return []
  return splitList(findListenerConfig(configs, listener, 'sasl.enabled.mechanisms') ?? 'GSSAPI')
}

/** With SASL, only the listener's own value counts (KIP-684). */
function findClientAuth(configs: Properties, listener: string): string {
  const protocol = findProtocol(configs, listener)
  if (!protocol.endsWith('SSL')) return 'none'
  const general = protocol === 'SSL' ? configs.get('ssl.client.auth') : undefined
  const own = configs.get(`${listenerPrefix(listener)}ssl.client.auth`)
  return (own ?? general ?? 'none').trim().toLowerCase()
}

const mappingRules = 'ssl.principal.mapping.rules'
const tokenValidator = 'oauthbearer.sasl.server.callback.handler.class'

/** The defaults of the configs that turn credentials into a principal, by the kind of login. */
const identityDefaults: Record<string, Record<string, string>> = {
  any: {
    'principal.builder.class':
      'org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder',
  },
  certificate: { [mappingRules]: 'DEFAULT' },
  GSSAPI: { 'sasl.kerberos.principal.to.local.rules': 'DEFAULT' },
  OAUTHBEARER: {
    [tokenValidator]: '',
    'sasl.oauthbearer.expected.audience': '',
    'sasl.oauthbearer.expected.issuer': '',
    'sasl.oauthbearer.jwks.endpoint.url': '',
    'sasl.oauthbearer.sub.claim.name': 'sub',
  },
}

/** The effective values of the configs that decide who a client of this listener is. */
export function findIdentityConfigs(configs: Properties, listener: string): Map<string, string> {
  const usesCertificates =
    findProtocol(configs, listener) === 'SSL' && findClientAuth(configs, listener) !== 'none'
  const kinds = ['any', usesCertificates ? 'certificate' : '', ...findMechanisms(configs, listener)]
  const values = new Map<string, string>()
  for (const kind of kinds) {
    for (const [name, fallback] of Object.entries(identityDefaults[kind] ?? {})) {
      const ofMechanism = configs.get(`${listenerPrefix(listener)}${kind.toLowerCase()}.${name}`)
      values.set(name, ofMechanism ?? findListenerConfig(configs, listener, name) ?? fallback)
    }
  }
  return values
}

/** Without a validator, OAUTHBEARER accepts unsigned tokens, so anybody can log in. */
function authenticates(configs: Properties, listener: string): boolean {
  if (findClientAuth(configs, listener) === 'required') return true
  const acceptsAnyToken = findIdentityConfigs(configs, listener).get(tokenValidator) === ''
  return findMechanisms(configs, listener).length > 0 && !acceptsAnyToken
}

const findAuthorizer = (configs: Properties): string =>
  configs.get('authorizer.class.name')?.trim() ?? ''

const hasListener = (
  nodes: readonly NodeSettings[],
  test: (configs: Properties, listener: string) => boolean,
): boolean =>
  nodes.some(({ configs, listeners }) => listeners.some(({ name }) => test(configs, name)))

export const isSecured = (nodes: readonly NodeSettings[]): boolean =>
  nodes.some(({ configs }) => findAuthorizer(configs) !== '') ||
  hasListener(nodes, (configs, name) => findProtocol(configs, name) !== 'PLAINTEXT')

/** Names everything that would let more clients in on a target than on any of the sources. */
export function findWiderAccess(
  sources: readonly NodeSettings[],
  targets: readonly NodeSettings[],
): string[] {
  const faults = targets.flatMap((target) =>
    [
      ...sources.flatMap((source) => compareAuthorizers(source.configs, target.configs)),
      ...target.listeners.flatMap((listener) => {
        const faults = compareLogins(sources, target, listener.name)
        return faults.length > 0 ? faults : compareExposure(sources, target, listener)
      }),
    ].map((fault) => `${target.name}: ${fault}`),
  )
  return [...new Set(faults)]
}

function compareAuthorizers(source: Properties, target: Properties): string[] {
  const authorizer = findAuthorizer(source)
  if (authorizer === '') return []
  if (findAuthorizer(target) !== authorizer) {
    return [`the cluster's ACLs would not be enforced; set authorizer.class.name=${authorizer}`]
  }
  const faults: string[] = []
  const allowEveryone = 'allow.everyone.if.no.acl.found'
  const allows = (configs: Properties) =>
    configs.get(allowEveryone)?.trim().toLowerCase() === 'true'
  if (allows(target) && !allows(source)) {
    faults.push(`resources without ACLs would be open to everyone; set ${allowEveryone}=false`)
  }
  const known = [nodePrincipal, ownerPrincipal, ...splitList(source.get('super.users'), ';')]
  for (const user of splitList(target.get('super.users'), ';')) {
    if (known.includes(user)) continue
    faults.push(`${user} would become a super user; remove it from super.users`)
  }
  return faults
}

function compareLogins(
  sources: readonly NodeSettings[],
  { configs }: NodeSettings,
  listener: string,
): string[] {
  const namesakes = sources.filter((source) => findListener(source, listener))
  if (namesakes.length === 0) return compareAddedListener(sources, configs, listener)
  const prefix = listenerPrefix(listener)
  return namesakes.flatMap(({ configs: source }) => {
    const protocol = findProtocol(source, listener)
    if (findProtocol(configs, listener) !== protocol) {
      return [`${listener} must be ${protocol}, as its clients expect`]
    }
    const faults: string[] = []
    const requires = (side: Properties) => findClientAuth(side, listener) === 'required'
    if (requires(source) && !requires(configs)) {
      faults.push(
        `${listener} would accept clients without a certificate; add ` +
          `${prefix}ssl.client.auth=required and a truststore`,
      )
    }
    const [before, after] = [source, configs].map((side) => findMechanisms(side, listener).sort())
    if (before!.join() !== after!.join()) {
      faults.push(
        `${listener} would offer other SASL mechanisms; set ` +
          `${prefix}sasl.enabled.mechanisms=${before!.join()}`,
      )
    }
    if (faults.length > 0) return faults
    const identity = findIdentityConfigs(configs, listener)
    for (const [name, value] of findIdentityConfigs(source, listener)) {
      if (identity.get(name) === value) continue
      const remedy = identity.has(name)
        ? `${prefix}${name}=${value}`
        : `${prefix}ssl.client.auth=${findClientAuth(source, listener)}`
      faults.push(`clients of ${listener} would get other principals; set ${remedy}`)
    }
    return faults
  })
}

/** A client could evade a DENY entry through a new listener that gives it another name. */
function compareAddedListener(
  sources: readonly NodeSettings[],
  target: Properties,
  listener: string,
): string[] {
  const existing = sources
    .filter(({ configs }) => findAuthorizer(configs) !== '')
    .flatMap(({ configs, listeners }) =>
      listeners.map(({ name }) => findIdentityConfigs(configs, name)),
    )
  return [...findIdentityConfigs(target, listener)].flatMap(([name, value]) => {
    const values = existing.flatMap((identity) => identity.get(name) ?? [])
    if (values.length === 0 || values.includes(value)) return []
    const setting = `${listenerPrefix(listener)}${name}=${values[0]}`
    return [`clients of ${listener} would get other principals; set ${setting}`]
  })
}

function compareExposure(
  sources: readonly NodeSettings[],
  { configs }: NodeSettings,
  listener: NodeListener,
): string[] {
  const { name, host } = listener
  if (isLoopback(host) || authenticates(configs, name)) return []
  const isExposedAlready = sources.some((source) => {
    const namesake = findListener(source, name)
    return namesake !== undefined && !isLoopback(namesake.host)
  })
  if (isExposedAlready) return []
  const exposes = `${listenerText(listener)} would expose a secured cluster to other machines`
  const protocol = findProtocol(configs, name)
  if (protocol === 'PLAINTEXT') return isSecured(sources) ? [`${exposes}; remove it`] : []
  // A cluster that only encrypts has nobody to keep out.
  const isRestricted =
    sources.some((source) => findAuthorizer(source.configs) !== '') ||
    hasListener(sources, authenticates)
  if (!isRestricted) return []
  const remedy = protocol === 'SSL' ? 'ssl.client.auth=required and a truststore' : tokenValidator
  return [`${exposes} without authentication; add ${listenerPrefix(name)}${remedy}`]
}

/**
 * A client only discovers brokers that have a listener with the name of its own. `everywhere`:
 * every target broker needs each listener, and not just one of them.
 */
export function findMissingListeners(
  sources: readonly NodeSettings[],
  brokers: readonly NodeSettings[],
  { everywhere }: { everywhere: boolean },
): Findings {
  const findings: Findings = { faults: [], notes: [] }
  const seen = new Set<string>()
  for (const { configs, listeners } of sources) {
    for (const { name, port } of listeners) {
      if (seen.has(name)) continue
      seen.add(name)
      const lacking = brokers.filter((broker) => !findListener(broker, name))
      // A secured cluster may leave its plain listener behind.
      const isOptional =
        (isSecured(sources) && findProtocol(configs, name) === 'PLAINTEXT') ||
        (!everywhere && lacking.length < brokers.length)
      for (const broker of lacking) {
        if (isOptional) {
          findings.notes.push(
            `clients on port ${port} cannot switch to node ${broker.configs.get('node.id')}, ` +
              `which has no ${name}`,
          )
        } else {
          findings.faults.push(
            `${broker.name}: listeners must include ${name}://HOST:PORT, or clients on port ` +
              `${port} will lose the cluster`,
          )
        }
      }
    }
  }
  return findings
}

/**
 * The login configs that a node inherits for one listener: those that work on any machine. A value
 * in the node's own file (`own`) wins, with or without the listener's prefix.
 */
export function inheritLoginConfigs(
  source: Properties,
  own: Properties,
  listener: string,
): [string, string][] {
  const defaults = new Map(Object.values(identityDefaults).flatMap((kind) => Object.entries(kind)))
  const values = [...findIdentityConfigs(source, listener)].filter(
    ([name, value]) => value !== defaults.get(name),
  )
  const mechanisms = findMechanisms(source, listener)
  if (mechanisms.length > 0) values.push(['sasl.enabled.mechanisms', mechanisms.join()])
  const prefix = listenerPrefix(listener)
  for (const mechanism of mechanisms) {
    const name = `${mechanism.toLowerCase()}.sasl.jaas.config`
    // Apache Kafka requires a login module even for SCRAM, whose users are in the metadata.
    const value = source.get(prefix + name) ?? (mechanism.startsWith('SCRAM-') ? scramLogin : null)
    if (value !== null) values.push([name, value])
  }
  return (
    values
      // The node doesn't inherit the config providers that resolve variables.
      .filter(([, value]) => !/\$\{[^}]*:/.test(value))
      .filter(([name]) => findListenerConfig(own, listener, name) === undefined)
      .map(([name, value]) => [prefix + name, value])
  )
}

const scramLogin = 'org.apache.kafka.common.security.scram.ScramLoginModule required;'
