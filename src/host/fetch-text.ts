/** Reads a token or a key set from an identity provider. */
import { unescape as unescapeQuery } from 'node:querystring'
import { terminalText } from '../base/terminal-text.ts'
import type { HttpClient, HttpResponse } from './http-client.ts'
import type { HttpAccess } from './http-connector.ts'

export interface TextRequest {
  readonly headers: Readonly<Record<string, string>>
  readonly body: URLSearchParams
}

/** With `request`, sends a POST request, otherwise a GET request. */
export type FetchText = (url: string, request?: TextRequest) => Promise<string>

/** A URL for messages: without its query, and without anything that may be a login. */
export const describeUrl = (url: string): string =>
  url.replace(/^(\w+:\/\/)?.*@/s, '$1…@').replace(/[?#\s].*/s, '')

/** The server's response isn't a success. */
export class HttpStatusError extends Error {
  override name = 'HttpStatusError'
  readonly status: number

  constructor(url: string, status: number, details: string) {
    super(`${describeUrl(url)} returned status ${status}${details}`)
    this.status = status
  }
}

export interface ProviderAccess extends Pick<HttpAccess, 'tls' | 'env'> {
  readonly connectTimeoutMs?: number | undefined
  readonly readTimeoutMs?: number | undefined
}

const usualTimeoutMs = 10_000
const bytesMax = 1 << 20
const descriptionCharactersMax = 500
/** A provider may accept each of these only once. */
const singleUseFields = ['refresh_token', 'assertion', 'client_assertion']

const limitTimeout = (timeoutMs = 0): number =>
  timeoutMs > 0 ? Math.min(timeoutMs, 2 ** 31 - 1) : usualTimeoutMs

export function createFetchText(access: ProviderAccess): FetchText {
  const clients = new Map<string, HttpClient>()
  return async (url, request) => {
    const { HttpClient } = await import('./http-client.ts')
    if (!URL.canParse(url) || /^\w+:\/\/[^/]*@/.test(url)) {
      throw new Error(`${describeUrl(url)} must have the form https://HOST/PATH`)
    }
    const endpoint = {
      ...access,
      url,
      connectTimeoutMs: limitTimeout(access.connectTimeoutMs),
      readTimeoutMs: limitTimeout(access.readTimeoutMs),
    }
    if (!clients.has(url)) clients.set(url, new HttpClient([endpoint], { bytesMax }))
    const response = await clients.get(url)!.send({
      method: request === undefined ? 'GET' : 'POST',
      path: '',
      headers: {
        accept: '*/*',
        ...request?.headers,
        ...(request && { 'content-type': 'application/x-www-form-urlencoded;charset=UTF-8' }),
      },
      body: String(request?.body ?? ''),
      isRepeatable: !singleUseFields.some((name) => request?.body.has(name)),
    })
    const { status, text } = response
    if (status < 200 || status >= 300) {
      throw new HttpStatusError(url, status, describeRefusal(response, listSecrets(request)))
    }
    if (text === null) throw new Error(`${describeUrl(url)} returned more than 1 MiB`)
    return text
  }
}

/** For brokers, which ignore the environment's proxy. */
export const fetchText: FetchText = createFetchText({})

/** Only the fields of RFC 6749, section 5.2. The rest of a response may hold a token. */
function describeRefusal({ text, headers }: HttpResponse, secrets: readonly string[]): string {
  let fields: { error?: unknown; error_description?: unknown } | null = null
  try {
    fields = JSON.parse(text ?? '')
  } catch {
    // It's a page for people.
  }
  const parts = [
    fields?.error,
    fields?.error_description,
    headers.location && `it redirects to ${describeUrl(headers.location)}`,
    headers['retry-after'] && `Retry-After: ${headers['retry-after']}`,
  ]
  const said = parts.map((part) => (typeof part === 'string' ? `: ${part}` : '')).join('')
  const redacted = secrets.reduce((rest, secret) => rest.replaceAll(secret, '…'), said)
  return terminalText(redacted.replace(/\s+/g, ' ').slice(0, descriptionCharactersMax))
}

/** Some providers quote the credentials that they reject. */
function listSecrets(request: TextRequest | undefined): string[] {
  const encoded = request?.headers.authorization?.replace(/^Basic /, '') ?? ''
  const login = Buffer.from(encoded, 'base64').toString()
  const secret = login.slice(login.indexOf(':') + 1)
  const fields = [...singleUseFields, 'password'].map((name) => request?.body.get(name) ?? '')
  return [encoded, secret, unescapeQuery(secret), ...fields]
    .flatMap((text) => [text, encodeURIComponent(text)])
    .filter((text) => text !== '')
}
