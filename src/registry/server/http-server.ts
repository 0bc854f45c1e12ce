/** The registry over HTTP. */

import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http'
import type { TLSSocket } from 'node:tls'
import { promisify } from 'node:util'
import { gzip } from 'node:zlib'
import { type HttpServer, readBody, serveHttp } from '../../host/http.ts'
import { hostCheck } from '../../host/http-hosts.ts'
import { refusalResponse } from '../core/answer.ts'
import { ownerTokenHeader } from '../core/extensions.ts'
import { chooseType } from '../core/media-types.ts'
import { Refusal } from '../core/refusal.ts'
import type { RegistryResponse } from '../core/request.ts'
import type { RegistryLogin } from './callers.ts'
import type { LiveRequest } from './live-registry.ts'

export interface RegistryServerOptions {
  /** Where the server listens. */
  readonly address: string
  readonly port: number
  readonly newRequestId: () => string
  readonly respond: (request: LiveRequest) => Promise<RegistryResponse>
  /** A mistake of our own. */
  readonly onError: (error: unknown) => void
}

/** A schema of the largest size, with each character escaped. */
const bodyBytesMax = 16 * 1024 * 1024

/** By these names a container reaches the machine that it runs on. No web site can have them. */
const namesInContainers = ['host.docker.internal', 'host.containers.internal']

const compress = promisify(gzip)

export async function startRegistryServer(options: RegistryServerOptions): Promise<HttpServer> {
  let handle: RequestListener
  const server = await serveHttp({ host: options.address, port: options.port }, (...exchange) =>
    handle(...exchange),
  )
  handle = registryHandler({ ...options, port: server.port })
  return server
}

export function registryHandler(options: RegistryServerOptions): RequestListener {
  const isOwnHost = hostCheck(options, namesInContainers)
  return (request, response) => {
    send(request, response).catch((error) => {
      if (!response.destroyed) options.onError(error)
      response.destroy()
    })
  }

  async function send(request: IncomingMessage, response: ServerResponse): Promise<void> {
    response.setHeader('x-request-id', request.headers['x-request-id'] || options.newRequestId())
    const { status, contentType, allow, body } = await respond(request)
    if (contentType !== undefined) response.setHeader('content-type', contentType)
    if (allow !== undefined) response.setHeader('allow', allow)
    if (status === 401) response.setHeader('www-authenticate', 'Basic realm="schemas"')
    response.setHeader('vary', 'accept-encoding')
    response.statusCode = status
    if (body === '' || !takesGzip(request)) {
      response.end(body)
      return
    }
    response.setHeader('content-encoding', 'gzip')
    response.end(await compress(body))
  }

  async function respond(request: IncomingMessage): Promise<RegistryResponse> {
    const { method = '', url: path = '/', headers } = request
    const { accept, 'content-type': contentType } = headers
    const refuse = (status: number, text: string) =>
      refusalResponse(new Refusal(status, text), chooseType(accept))
    // Any page in a browser on this machine can send requests here, and could otherwise change
    // schemas, or read them under a name that its owner has pointed at this machine.
    const { host = '', origin } = headers
    if (!isOwnHost(host)) {
      return refuse(403, `This registry does not have the host name ${host}. Use its address.`)
    }
    if (origin !== undefined) return refuse(403, 'Web pages cannot use this registry.')
    const body = await readBody(request, bodyBytesMax)
    if (body === null) return refuse(413, `A request can have ${bodyBytesMax} bytes at most.`)
    const login = loginIn(headers.authorization)
    if (login === null && isEncrypted(request)) return refuse(401, 'A login is needed.')
    const isForwarded = headers['x-forward'] === 'true'
    const credentials = { login, ownerToken: headers[ownerTokenHeader]?.toString() ?? null }
    return options.respond({ method, path, accept, contentType, body, isForwarded, ...credentials })
  }
}

const isEncrypted = ({ socket }: IncomingMessage): boolean =>
  (socket as Partial<TLSSocket>).encrypted === true

function loginIn(authorization = ''): RegistryLogin | null {
  const [, encoded] = /^Basic +(\S+)$/i.exec(authorization) ?? []
  const text = Buffer.from(encoded ?? '', 'base64').toString()
  const at = text.indexOf(':')
  return at < 0 ? null : { user: text.slice(0, at), password: text.slice(at + 1) }
}

const takesGzip = ({ headers }: IncomingMessage): boolean =>
  /\bgzip\b(?!\s*;\s*q=0(\.0*)?\s*(,|$))/i.test(String(headers['accept-encoding'] ?? ''))
