/**
 * Amazon MSK's IAM login. Both forms carry a request for `kafka-cluster:Connect` that is presigned
 * with Signature Version 4.
 */
import { createHash, createHmac } from 'node:crypto'
import type { AwsCredentials } from '../../host/aws-credentials.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { SaslMechanism } from './mechanism.ts'

export interface Signer {
  readonly credentials: AwsCredentials
  readonly region: string
  /** Milliseconds since the epoch. */
  readonly now: number
}

type Query = readonly (readonly [name: string, value: string])[]

const algorithm = 'AWS4-HMAC-SHA256'
const lifetimeSeconds = 900
const version = '2020_10_22'
const userAgent = 'jackdaw'

/** The query parameters of the request, with the signature last. */
export function presignConnect(host: string, { credentials, region, now }: Signer): Query {
  const { accessKeyId, secretAccessKey, sessionToken } = credentials
  const date = new Date(now).toISOString().replace(/[-:]|\.\d+/g, '')
  const scope = [date.slice(0, 8), region, 'kafka-cluster', 'aws4_request']
  // The canonical request requires this order.
  const query: Query = [
    ['Action', 'kafka-cluster:Connect'],
    ['X-Amz-Algorithm', algorithm],
    ['X-Amz-Credential', [accessKeyId, ...scope].join('/')],
    ['X-Amz-Date', date],
    ['X-Amz-Expires', String(lifetimeSeconds)],
    ...(sessionToken ? [['X-Amz-Security-Token', sessionToken] as const] : []),
    ['X-Amz-SignedHeaders', 'host'],
  ]
  const request = ['GET', '/', formatQuery(query), `host:${host}`, '', 'host', sha256('')]
  const text = [algorithm, date, scope.join('/'), sha256(request.join('\n'))].join('\n')
  const signature = [...scope, text].reduce<Buffer>(
    (key, part) => createHmac('sha256', key).update(part).digest(),
    Buffer.from(`AWS4${secretAccessKey}`),
  )
  return [...query, ['X-Amz-Signature', signature.toString('hex')]]
}

const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex')

const formatQuery = (query: Query): string =>
  query.map(([name, value]) => `${name}=${percentEncode(value)}`).join('&')

const percentEncode = (text: string): string =>
  encodeURIComponent(text).replace(
    /[!'()*]/g,
    (sign) => `%${sign.charCodeAt(0).toString(16).toUpperCase()}`,
  )

/** The mechanism AWS_MSK_IAM. `host` is the broker's advertised name. */
export function awsMskIam(host: string, signer: Signer): SaslMechanism {
  const fields = presignConnect(host, signer).map(([name, value]) => [name.toLowerCase(), value])
  const message = { version, host, 'user-agent': userAgent, ...Object.fromEntries(fields) }
  return {
    name: 'AWS_MSK_IAM',
    first: () => Buffer.from(JSON.stringify(message)),
    next(challenge) {
      if (challenge.length > 0) return null
      throw new KafkaError('SASL_AUTHENTICATION_FAILED', 'the broker sent an empty response')
    },
  }
}

/** The token for OAUTHBEARER. Its host is signed, but never contacted. */
export function createIamToken(signer: Signer): string {
  const host = `kafka.${signer.region}.amazonaws.com`
  const query = formatQuery([...presignConnect(host, signer), ['User-Agent', userAgent]])
  return Buffer.from(`https://${host}/?${query}`).toString('base64url')
}

/** Only the label before AWS's suffix counts, because a cluster's name may contain a region too. */
export function parseRegion(host: string): string | null {
  const region = /\.([a-z]{2,4}(?:-[a-z]+)+-\d+)\.(?:amazonaws\.com(?:\.cn)?|(?:api|on)\.aws)\.?$/
  return region.exec(host.toLowerCase())?.[1] ?? null
}
