/** Explains why a request to a registry has failed. */
import { terminalText } from '../../base/terminal-text.ts'
import { UserError } from '../../base/user-error.ts'
import { describeUrl } from '../../host/fetch-text.ts'
import { type HttpFailure, type HttpResponse, isTemporaryStatus } from '../../host/http-client.ts'
import { HttpTimeout, ProxyAndDirectFailed } from '../../host/http-connector.ts'
import { adviseOnCertificate } from '../../host/tls.ts'
import { reasonOf } from '../../wire/reasons.ts'
import { readError } from './responses.ts'

/** The message is a sentence for a person, and safe for a terminal. */
export class RegistryError extends UserError {
  override name = 'RegistryError'
  /** The registry's own code, such as 40401. Null if there is no answer of a registry. */
  readonly errorCode: number | null
  /** The address of the request. */
  readonly url: string | null
  /** The HTTP status. Null if there is no response. */
  readonly status: number | null

  constructor(
    message: string,
    errorCode: number | null,
    { url, status, cause }: { url?: string; status?: number; cause?: unknown } = {},
  ) {
    super(message, { cause })
    this.errorCode = errorCode
    this.url = url ?? null
    this.status = status ?? null
  }
}

/** The registry has declined the request, as opposed to being unreachable, busy or broken. */
export const isDeclined = (error: unknown): boolean =>
  error instanceof RegistryError && error.status !== null && !isTemporaryStatus(error.status)

const unsupportedStatuses = [404, 405, 501]

/** The registry lacks the endpoint. A missing subject or schema has a code with five digits. */
export const isUnsupported = (error: unknown): boolean =>
  error instanceof RegistryError &&
  unsupportedStatuses.includes(error.status ?? 0) &&
  (error.errorCode ?? 0) < 1000

const messageMax = 1000

export interface FailedRequest {
  readonly hasLogin: boolean
  /** What not every registry can do, such as `set a mode`. */
  readonly feature?: string | undefined
}

export function explainResponse(
  response: HttpResponse,
  json: unknown,
  request: FailedRequest,
): RegistryError {
  const { url, status, headers, text: body } = response
  const isPlain = /^text\/plain/.test(headers['content-type'] ?? '') && status >= 400
  const { code = null, text = isPlain ? body?.trim() : undefined } = readError(json)
  const said = text ? `: ${text.slice(0, messageMax)}` : ''
  const fail = (message: string) => new RegistryError(terminalText(message), code, { status })
  if (request.feature !== undefined && isUnsupported(fail(''))) {
    return fail(
      `the registry at ${url} can't ${request.feature}: it returned HTTP ${status}${said}`,
    )
  }
  const retryAfter = headers['retry-after'] ? ` (Retry-After: ${headers['retry-after']})` : ''
  if (code !== null && said !== '') {
    return fail(`the registry rejected the request${said}${retryAfter}`)
  }
  if (isTemporaryStatus(status)) {
    return fail(`${url} is busy or unavailable: it returned HTTP ${status}${said}${retryAfter}`)
  }
  return fail(describeStrangeResponse(response, said, request))
}

function describeStrangeResponse(
  { url, status, headers, text }: HttpResponse,
  said: string,
  { hasLogin }: FailedRequest,
): string {
  if (status === 401 || status === 403) {
    return hasLogin
      ? `${url} rejected the credentials${said}`
      : `${url} requires authentication: use http://USER:PASSWORD@HOST:PORT, or set basic.auth.user.info`
  }
  if (status >= 300 && status < 400) {
    const target = headers.location ? ` with the location ${describeUrl(headers.location)}` : ''
    return `${url} has moved: it returned HTTP ${status}${target}`
  }
  if (text === null) return `${url} returned a response that is too large`
  return `${url} returned HTTP ${status}${said}; check that it's a schema registry`
}

export const explainFailure = ({ url, cause }: HttpFailure, path: string): RegistryError =>
  new RegistryError(describeFailure(url, cause as Error), null, { url: url + path, cause })

function describeFailure(url: string, error: NodeJS.ErrnoException): string {
  // Node tries all addresses of a host name. The error of all has the code of the first.
  const code = String(error.code)
  if (code === 'ECONNREFUSED') return `no schema registry is listening on ${url}${startHint(url)}`
  if (error instanceof HttpTimeout) {
    return `${url} did not respond within ${error.timeoutMs / 1000} seconds`
  }
  if (code === 'ECONNRESET') return `${url} closed the connection: is it a schema registry?`
  if (/^(EPROTO|ERR_SSL_(WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG))$/.test(code)) {
    return `${url} does not use TLS; try http:// instead`
  }
  if (code.startsWith('HPE_')) return `${url} is not a schema registry: it does not use HTTP`
  const advice = adviseOnCertificate(error, { prefix: 'schema.registry.' })
  // nock blocks a request with this code, and only its own message says what has happened.
  const isBlocked = code === 'ENETUNREACH' && !('syscall' in error || 'errors' in error)
  const reason = error instanceof ProxyAndDirectFailed || isBlocked ? null : reasonOf(error)
  return reason ?? `${url} cannot be used: ${terminalText(error.message)}${advice}`
}

function startHint(url: string): string {
  const { hostname, port } = new URL(url)
  if (!['127.0.0.1', 'localhost', '[::1]'].includes(hostname)) return ''
  return `; "jackdaw schemas serve${port === '8081' ? '' : ` --port ${port || 80}`}" starts one`
}
