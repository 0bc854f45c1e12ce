/** The JAAS options of Strimzi's OAuth login handler. */
import { systemHost } from '../../../../client/settings.ts'
import { configError } from '../../../../compat/exceptions.ts'
import {
  assertionType,
  fetchedTokens,
  type NewToken,
  tokenRequest,
} from '../../../../security/login-tokens.ts'
import type { GivenOptions, GivenSettings } from './given-settings.ts'
import { createProviderFetch, readTrimmed } from './provider-access.ts'

export const strimziHandler =
  /^io\.strimzi\.kafka\.oauth\.client\.JaasClientOauthLoginCallbackHandler$/

/** Timing, metrics, and how the client reads its own token. The broker sees none of them. */
const withoutEffect =
  /^oauth\.((connect|read)\.timeout\.seconds|http\.retr.*|config\.id|enable\.metrics|include\.accept\.header|(fallback\.)?username\.(claim|prefix)|force\.jsonpath\..*|access\.token\.is\.jwt|tokens\.not\.jwt|max\.token\.expiry\.seconds)$/

/** How a broker validates tokens. A file that was copied from a broker's may still have these. */
const ofBrokers =
  /^oauth\.(valid\.(issuer\.uri|token\.type)|jwks\..*|(introspection|userinfo)\.endpoint\.uri|check\.(issuer|audience|access\.token\.type)|custom\.claim\.check|groups\.claim(\.delimiter)?|server\.bearer\.token(\.location)?|fail\.fast)$/

/** Returns Strimzi's SASL extensions, under the names of Kafka's own options. */
export function takeStrimziExtensions(options: GivenOptions): [string, string][] {
  const prefix = /^oauth\.sasl\.extension\./
  return [...options.takeAll(prefix)].map(([name, value]) => [
    name.replace(prefix, 'extension_'),
    value,
  ])
}

export function createStrimziTokens(settings: GivenSettings, warnings: string[]): NewToken {
  const { options } = settings.jaas
  options.takeAll(withoutEffect)
  options.takeAll(ofBrokers)
  const accessToken = takeSecret(options, 'oauth.access.token')
  if (accessToken !== null) return accessToken
  const url = options.take('oauth.token.endpoint.uri')
  const clientId = options.take('oauth.client.id')
  if (url === undefined || clientId === undefined) {
    throw configError(
      "Strimzi's login needs oauth.token.endpoint.uri and oauth.client.id in sasl.jaas.config; its environment variables are not read",
    )
  }
  const secret = options.take('oauth.client.secret')
  const createFields = selectGrant(options, secret !== undefined)
  const shared = { scope: options.take('oauth.scope'), audience: options.take('oauth.audience') }
  return fetchedTokens(url, {
    createRequest: () =>
      secret === undefined
        ? tokenRequest({ ...createFields(), ...shared, client_id: clientId })
        : tokenRequest({ ...createFields(), ...shared }, `${clientId}:${secret}`),
    allowsOpaque: true,
    now: () => systemHost.clock.now(),
    fetchText: createProviderFetch(settings, 'oauth.', warnings),
  })
}

/** Chooses the OAuth grant, in Strimzi's order of precedence. */
function selectGrant(
  options: GivenOptions,
  hasSecret: boolean,
): () => Record<string, string | undefined> {
  const refreshToken = takeSecret(options, 'oauth.refresh.token')
  if (refreshToken !== null) {
    return () => ({ grant_type: 'refresh_token', refresh_token: refreshToken() })
  }
  const username = options.take('oauth.password.grant.username')
  if (username !== undefined) {
    const password = options.take('oauth.password.grant.password')
    return () => ({ grant_type: 'password', username, password })
  }
  const grant = {
    grant_type: options.take('oauth.client.credentials.grant.type') ?? 'client_credentials',
  }
  if (hasSecret) return () => grant
  const assertion = takeSecret(options, 'oauth.client.assertion')
  if (assertion === null) throw configError('sasl.jaas.config has no oauth.client.secret')
  const type = options.take('oauth.client.assertion.type') ?? assertionType
  return () => ({ ...grant, client_assertion: assertion(), client_assertion_type: type })
}

/** A secret is in the option itself, or in a file that may be replaced at any time. */
function takeSecret(options: GivenOptions, name: string): (() => string) | null {
  const path = options.take(`${name}.location`)
  if (path !== undefined) {
    readTrimmed(path)
    return () => readTrimmed(path)
  }
  const value = options.take(name)
  return value === undefined ? null : () => value
}
