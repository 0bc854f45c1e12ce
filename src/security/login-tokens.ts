/**
 * The tokens with which clients and nodes log in with OAUTHBEARER.
 * `sasl.oauthbearer.token.endpoint.url` names a file with a token, or an identity provider
 * (KIP-768). Without it, the client makes unsecured tokens for development.
 */
import { fileURLToPath } from 'node:url'
import {
  describeUrl,
  type FetchText,
  HttpStatusError,
  type TextRequest,
} from '../host/fetch-text.ts'
import { KafkaError } from '../protocol/errors.ts'
import { parseJwt, timeOf } from './jwt.ts'
import type { ReadFile } from './key-stores/key-stores.ts'
import { TokenFailure } from './token-failure.ts'
import { unsecuredToken } from './unsecured-tokens.ts'

const endpoint = 'sasl.oauthbearer.token.endpoint.url'
const clientIdConfig = 'sasl.oauthbearer.client.credentials.client.id'
const clientSecretConfig = 'sasl.oauthbearer.client.credentials.client.secret'
const scopeConfig = 'sasl.oauthbearer.scope'

type TokenConfig =
  | typeof endpoint
  | typeof clientIdConfig
  | typeof clientSecretConfig
  | typeof scopeConfig

export interface LoginTokenOptions {
  readonly configs: { get(name: TokenConfig): string | null }
  /** The options of `sasl.jaas.config`, which may have the client's credentials. */
  readonly jaasOptions: ReadonlyMap<string, string>
  /** sasl.oauthbearer.header.urlencode */
  readonly encodesHeader?: boolean
  readonly now: () => number
  readonly readFile: ReadFile
  readonly fetchText: FetchText
}

export type NewToken = () => string | Promise<string>

/** Throws INVALID_CONFIG if there can be no token. */
export function loginTokens(options: LoginTokenOptions): NewToken {
  const { configs, jaasOptions, now, readFile } = options
  const url = configs.get(endpoint)
  if (url !== null && /^https?:/.test(url)) {
    const request = requestOf(options)
    return fetchedTokens(url, { ...options, createRequest: () => request })
  }
  if (url !== null && !url.startsWith('file:')) {
    throw invalid(`${endpoint} does not begin with file:, http: or https:`)
  }
  const newToken =
    url === null
      ? () => unsecuredToken(jaasOptions, now())
      : () =>
          Buffer.from(readFile(fileURLToPath(url)))
            .toString()
            .trim()
  newToken()
  return newToken
}

interface Fetched {
  readonly token: string
  readonly expiresAt: number
  readonly renewAt: number
}

/** As in Kafka, a token is replaced after this part of its life. */
export const renewalShare = 0.8

export const assertionType = 'urn:ietf:params:oauth:client-assertion-type:jwt-bearer'

export interface FetchOptions extends Pick<LoginTokenOptions, 'now' | 'fetchText'> {
  readonly createRequest: () => TextRequest
  /** Whether a token that isn't a JWT is accepted. */
  readonly allowsOpaque?: boolean
}

/** Connections share a token until it is time for the next one. */
export function fetchedTokens(url: string, options: FetchOptions): NewToken {
  const { now, fetchText, createRequest, allowsOpaque = false } = options
  if (/^\w+:\/\/[^/]*@/.test(url)) throw invalid("the token endpoint's URL must not have a login")
  if (!/^https?:/.test(url) || !URL.canParse(url)) {
    throw invalid("the token endpoint's URL must have the form https://HOST/PATH")
  }
  const shownUrl = describeUrl(url)
  let known: Fetched | null = null
  let fetching: Promise<string> | null = null

  const fetchToken = async (): Promise<string> => {
    const fetchedAt = now()
    try {
      const { token, lifetimeMs } = tokenIn(
        await fetchText(url, createRequest()),
        shownUrl,
        allowsOpaque,
      )
      const expiresAt = timeOf(parseJwt(token)?.claims.exp) ?? fetchedAt + lifetimeMs
      known = { token, expiresAt, renewAt: fetchedAt + (expiresAt - fetchedAt) * renewalShare }
      return token
    } catch (error) {
      if (known !== null && now() < known.expiresAt) return known.token
      throw asLoginError(error, shownUrl)
    }
  }

  return () => {
    if (known !== null && now() < known.renewAt) return known.token
    fetching ??= fetchToken().finally(() => {
      fetching = null
    })
    return fetching
  }
}

/** Client credentials (RFC 6749, section 4.4). */
function requestOf({ configs, jaasOptions, encodesHeader = false }: LoginTokenOptions) {
  const either = (config: TokenConfig, option: string) =>
    configs.get(config) ?? jaasOptions.get(option) ?? null
  const credentials = [
    either(clientIdConfig, 'clientId'),
    either(clientSecretConfig, 'clientSecret'),
  ]
  if (credentials.includes(null)) {
    throw invalid(`${endpoint} needs ${clientIdConfig} and ${clientSecretConfig}`)
  }
  const scope = either(scopeConfig, 'scope')
  const pair = credentials.map((each) => (encodesHeader ? encodeURIComponent(each!) : each))
  return tokenRequest({ scope }, pair.join(':'))
}

/** The grant is `client_credentials` unless the fields name another. `login` is `ID:SECRET`. */
export function tokenRequest(
  fields: Readonly<Record<string, string | null | undefined>>,
  login?: string,
): TextRequest {
  const body = new URLSearchParams({ grant_type: 'client_credentials' })
  for (const [name, value] of Object.entries(fields)) if (value != null) body.set(name, value)
  const basic = login && { authorization: `Basic ${Buffer.from(login).toString('base64')}` }
  return { headers: { accept: 'application/json', ...basic }, body }
}

/** Like Kafka's clients, takes the id token if there is no access token. */
function tokenIn(text: string, url: string, allowsOpaque: boolean) {
  let answer: { access_token?: unknown; id_token?: unknown; expires_in?: unknown } | null = null
  try {
    answer = JSON.parse(text)
  } catch {
    // The text may be a page for people. It is not part of the message, because it may be a token.
  }
  const token = answer?.access_token ?? answer?.id_token
  if (typeof token === 'string' && (allowsOpaque ? /^[!-~]+$/.test(token) : parseJwt(token))) {
    return { token, lifetimeMs: (Number(answer?.expires_in) || 0) * 1000 }
  }
  throw refused(`the response from ${url} contains no ${allowsOpaque ? 'token' : 'JSON Web Token'}`)
}

/** Request Timeout and Too Many Requests: the next attempt may succeed. */
const busyStatuses = [408, 429]

/** Clients retry after a failure of the network or the server, and not with refused credentials. */
function asLoginError(error: unknown, url: string): Error {
  if (error instanceof KafkaError) return error
  const { message: reason } = error as Error
  if (error instanceof HttpStatusError) {
    const isRefusal = error.status < 500 && !busyStatuses.includes(error.status)
    if (isRefusal) return refused(`cannot get an OAuth token: ${reason}`)
  }
  const where = reason.includes(url) ? '' : `${url}: `
  return new TokenFailure('NETWORK_EXCEPTION', `cannot get an OAuth token: ${where}${reason}`, {
    cause: error,
  })
}

const refused = (message: string) => new TokenFailure('SASL_AUTHENTICATION_FAILED', message)
const invalid = (message: string) => new KafkaError('INVALID_CONFIG', message)
