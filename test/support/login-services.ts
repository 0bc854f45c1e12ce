/** Stand-ins on loopback for an identity provider and for AWS STS. */
import { createPublicKey, generateKeyPairSync, sign, verify } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import type { Issued } from './certificates.ts'

export interface Service {
  readonly url: string
  /** What each client asked for, without times and signatures. */
  readonly requests: Record<string, unknown>[]
  close(): void
}

type Answer = (form: URLSearchParams, request: IncomingMessage) => [status: number, body: string]

export async function serveForms(answer: Answer, tls?: Issued): Promise<Omit<Service, 'requests'>> {
  const handle = async (request: IncomingMessage, response: ServerResponse) => {
    const [status, body] = answer(new URLSearchParams(await text(request)), request)
    const type = body.startsWith('<') ? 'text/xml' : 'application/json'
    response.writeHead(status, { 'content-type': type, connection: 'close' }).end(body)
  }
  const server = tls
    ? createTlsServer({ cert: tls.certificate, key: tls.key }, handle)
    : createServer(handle)
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  return { url: `${tls ? 'https' : 'http'}://127.0.0.1:${port}`, close: () => server.close() }
}

const encode = (part: object) => Buffer.from(JSON.stringify(part)).toString('base64url')
const decode = (part: string) => JSON.parse(Buffer.from(part, 'base64url').toString())
const issuerKeys = generateKeyPairSync('rsa', { modulusLength: 2048 })

export function issueToken(sub: string): string {
  const iat = Math.floor(Date.now() / 1000)
  const claims = { sub, iss: 'provider', aud: 'kafka', iat, exp: iat + 3600 }
  const signed = `${encode({ alg: 'RS256', kid: 'k' })}.${encode(claims)}`
  return `${signed}.${sign('sha256', Buffer.from(signed), issuerKeys.privateKey).toString('base64url')}`
}

/** A client's secret is `secret-` and its ID. Assertions must be signed with `clientKey`. */
export async function startProvider(clientKey: string, tls?: Issued): Promise<Service> {
  const requests: Service['requests'] = []
  const readAssertion = (jwt: string) => {
    const [header, payload, signature] = jwt.split('.') as [string, string, string]
    const key = { key: createPublicKey(clientKey), dsaEncoding: 'ieee-p1363' } as const
    const signed = Buffer.from(`${header}.${payload}`)
    if (!verify('sha256', signed, key, Buffer.from(signature, 'base64url'))) return null
    const { iat, exp, nbf, jti, ...claims } = decode(payload)
    return { ...decode(header), ...claims, exp: exp - iat, nbf: nbf - iat, jti: typeof jti }
  }
  const server = await serveForms((form, { url, headers }) => {
    const jwk = { ...issuerKeys.publicKey.export({ format: 'jwk' }), kid: 'k' }
    if (url === '/keys') return [200, JSON.stringify({ keys: [jwk] })]
    const login = Buffer.from(headers.authorization?.slice(6) ?? '', 'base64').toString()
    const { client_assertion, assertion: grant, ...fields } = Object.fromEntries(form)
    const jwt = client_assertion ?? grant
    const assertion = jwt === undefined ? null : readAssertion(jwt)
    requests.push({ ...fields, login, assertion })
    const client = assertion?.sub ?? /^(\w+):secret-\1$/.exec(login)?.[1]
    if (client === undefined) return [401, '{"error":"invalid_client"}']
    return [200, JSON.stringify({ access_token: issueToken(client), expires_in: 3600 })]
  }, tls)
  return { ...server, requests }
}

/** The role `rotating` gets another identity each time, whose credentials expire at once. */
export async function startSts(): Promise<Service> {
  const requests: Service['requests'] = []
  const server = await serveForms((form, { headers }) => {
    const caller = /Credential=(\w+)/.exec(headers.authorization ?? '')?.[1]
    const count = requests.push({ ...Object.fromEntries(form), caller })
    const role = form.get('RoleArn')!.split('/')[1]!
    const isRotating = role === 'rotating'
    const key = `ASIA${role.toUpperCase()}${isRotating ? count : ''}`
    const expiration = new Date(Date.now() + (isRotating ? 1000 : 3_600_000)).toISOString()
    const credentials = `<AccessKeyId>${key}</AccessKeyId><SecretAccessKey>secret-${key}</SecretAccessKey><SessionToken>secret-to/ken+=</SessionToken><Expiration>${expiration}</Expiration>`
    return [
      200,
      `<AssumeRoleResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><AssumeRoleResult><Credentials>${credentials}</Credentials></AssumeRoleResult></AssumeRoleResponse>`,
    ]
  })
  return { ...server, requests }
}

/** Keeps AWS's libraries away from the metadata address, and from the user's own credentials. */
export const offlineAws = {
  AWS_EC2_METADATA_DISABLED: 'true',
  AWS_REGION: 'eu-west-1',
  AWS_ACCESS_KEY_ID: 'AKIDANN',
  AWS_SECRET_ACCESS_KEY: 'secret-AKIDANN',
  AWS_CONFIG_FILE: '/nonexistent/config',
  AWS_SHARED_CREDENTIALS_FILE: '/nonexistent/credentials',
}
