/** Reads a small text over HTTP. */

export interface TextRequest {
  readonly headers: Readonly<Record<string, string>>
  readonly body: URLSearchParams
}

/** With `request`, sends a POST request, otherwise a GET request. */
export type FetchText = (url: string, request?: TextRequest) => Promise<string>

/** The server answered with a status other than 200. */
export class HttpStatusError extends Error {
  override name = 'HttpStatusError'
  readonly status: number

  constructor(url: string, status: number) {
    super(`${url} returned status ${status}`)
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
    if (text.length > charactersMax) throw new Error(`${url} returned more than 1 MiB`)
  }
  return text + decoder.decode()
}
