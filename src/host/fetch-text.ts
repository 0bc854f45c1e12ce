/** Reads a small text over HTTP. */
import type { TlsOptions } from './tls.ts'

export interface TextRequest {
  readonly headers: Readonly<Record<string, string>>
  readonly body: URLSearchParams
}

/** With `request`, sends a POST request, otherwise a GET request. */
export type FetchText = (url: string, request?: TextRequest) => Promise<string>

/** A URL for messages: without its query, and without anything that may be a login. */
export const describeUrl = (url: string): string =>
  url.replace(/^(\w+:\/\/)?.*@/s, '$1…@').replace(/[?#\s].*/s, '')

/** The server answered with a status other than 200. */
export class HttpStatusError extends Error {
  override name = 'HttpStatusError'
  readonly status: number

  constructor(url: string, status: number) {
    super(`${describeUrl(url)} returned status ${status}`)
    this.status = status
  }
}

const timeoutMs = 10_000
const charactersMax = 1 << 20

/** Rejects for a redirection, a status other than 200, and a text that is too long. */
export const fetchText: FetchText = async (url, request) => {
  const signal = AbortSignal.timeout(timeoutMs)
  const sent = request === undefined ? {} : { method: 'POST', ...request }
  const response = await fetch(url, { redirect: 'error', signal, ...sent })
  if (response.status !== 200) throw new HttpStatusError(url, response.status)
  let text = ''
  const decoder = new TextDecoder()
  for await (const chunk of response.body ?? []) {
    text += decoder.decode(chunk, { stream: true })
    if (text.length > charactersMax) throw new Error(`${describeUrl(url)} returned more than 1 MiB`)
  }
  return text + decoder.decode()
}

/** Like `fetchText`, with other certificates than the system's, which `fetch` can't be given. */
export const fetchTextWithTls =
  (tls: TlsOptions): FetchText =>
  async (url, request) => {
    const { readBody, requestHttp } = await import('./http.ts')
    const response = await requestHttp(url, {
      method: request === undefined ? 'GET' : 'POST',
      headers: { ...request?.headers, 'content-type': 'application/x-www-form-urlencoded' },
      body: String(request?.body ?? ''),
      timeoutMs,
      tls,
    })
    const text = await readBody(response, charactersMax)
    if (response.statusCode !== 200) throw new HttpStatusError(url, response.statusCode ?? 0)
    if (text === null) throw new Error(`${describeUrl(url)} returned more than 1 MiB`)
    return text
  }
