/** A `Net` whose connections use TLS. */

import { isIP } from 'node:net'
import tls from 'node:tls'
import { succeeds } from '../base/or-null.ts'
import {
  type Address,
  attach,
  HandshakeFailed,
  type Net,
  type Socket,
  type SocketEvents,
  systemNet,
} from './net.ts'
import { type Dial, RouteFailed } from './routes/dial.ts'
import { listSystemAuthorities } from './system-authorities.ts'

export type Identity = {
  readonly chain: string
  readonly key: string
  readonly passphrase?: string | undefined
}

/** What a client and a server of TLS have in common. */
export type TlsContext = {
  /** PEM certificates. Null: the authorities that the system trusts. */
  readonly authorities: readonly string[] | null
  /** The own certificate and key in PEM. A client needs them only for a server that asks. */
  readonly identity: Identity | null
  /**
   * In the names of TLS 1.2 and later, such as `TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256`. By default
   * the suites of the system.
   */
  readonly cipherSuites?: readonly string[]
  readonly versions?: { readonly least: TlsVersion; readonly most: TlsVersion }
}

export type TlsOptions = TlsContext & {
  /** Whether the certificate must name the host. */
  readonly checksHost: boolean
  /** False accepts any certificate. */
  readonly checksCertificate?: boolean
  /** Trusted along with the system's authorities, if `authorities` is null. */
  readonly furtherAuthorities?: readonly string[]
}

/** All supported versions, as both Java and Node name them. */
export const tlsVersions = ['TLSv1', 'TLSv1.1', 'TLSv1.2', 'TLSv1.3'] as const
export type TlsVersion = (typeof tlsVersions)[number]

/** The options of Node for a context. Throws if it is not possible. */
export function contextOptions({
  authorities,
  identity,
  cipherSuites = [],
  versions,
}: TlsContext): tls.SecureContextOptions {
  const openSslList = findOpenSslList(cipherSuites)
  const ciphers = openSslList ?? cipherSuites.map(cipherName).join(':')
  return {
    // As in Java, any trusted certificate ends the chain, not only a self-signed one.
    ...(authorities === null ? {} : { ca: [...authorities], allowPartialTrustChain: true }),
    ...(ciphers === '' ? {} : { ciphers }),
    ...(versions === undefined ? {} : { minVersion: versions.least }),
    // Node keeps its suites of TLS 1.3 if the list names none, so limit the version instead.
    maxVersion:
      ciphers === '' || openSslList !== null || cipherSuites.some(isOfTls13)
        ? (versions?.most ?? 'TLSv1.3')
        : 'TLSv1.2',
    ...(identity === null ? {} : { cert: identity.chain, key: identity.key }),
    ...(identity?.passphrase === undefined ? {} : { passphrase: identity.passphrase }),
  }
}

/** Throws if a certificate or key cannot be used, for example if they do not belong together. */
export function ensureUsable(context: TlsContext): void {
  tls.createSecureContext(contextOptions(context))
}

export function createClientContext({
  furtherAuthorities = [],
  ...context
}: TlsContext & Pick<TlsOptions, 'furtherAuthorities'>): tls.SecureContext {
  return tls.createSecureContext({
    ...contextOptions(context),
    ...(context.authorities === null && {
      ca: [...listSystemAuthorities(), ...furtherAuthorities],
      allowPartialTrustChain: furtherAuthorities.length > 0,
    }),
  })
}

export function tlsNet(
  { checksHost, checksCertificate = true, ...options }: TlsOptions,
  dial?: Dial,
): Net {
  ensureUsable(options)
  let context: tls.SecureContext | undefined
  const connect = async (address: Address, events: SocketEvents): Promise<Socket> => {
    // Parsing the system's authorities is slow, and checking settings doesn't need them.
    context ??= createClientContext(options)
    const socket = dial && 'host' in address ? await dial(address) : undefined
    return new Promise((resolve, reject) => {
      const raw = tls.connect({
        ...address,
        ...(socket && { socket }),
        secureContext: context,
        ...('host' in address && isIP(address.host) === 0 ? { servername: address.host } : {}),
        ...(checksCertificate ? {} : { rejectUnauthorized: false }),
        ...(checksHost ? {} : { checkServerIdentity: () => undefined }),
      })
      let isConnected = socket !== undefined
      const failed = (error: Error) => {
        const isRefused = isConnected && !hungUp(error) && !(error instanceof RouteFailed)
        socket?.destroy()
        reject(isRefused ? refused(error) : error)
      }
      raw.once('connect', () => {
        isConnected = true
      })
      raw.once('error', failed)
      raw.once('secureConnect', () => {
        raw.off('error', failed)
        // In TLS 1.3 the server checks our certificate after the handshake has ended on our side.
        const close = (cause?: Error) =>
          events.close(cause && isAlert(cause) ? refused(cause) : cause)
        resolve(attach(raw, () => withClose(events, close)))
      })
    })
  }
  return { connect, listen: systemNet.listen }
}

/**
 * Calls the methods on `events` itself, because a copy of the object would lack the methods of its
 * class.
 */
const withClose = (events: SocketEvents, close: SocketEvents['close']): SocketEvents => ({
  data: (chunk) => events.data(chunk),
  drain: () => events.drain(),
  ...(events.ended === undefined ? {} : { ended: () => events.ended!() }),
  close,
})

/**
 * A server that hangs up during the handshake may be stopping, or may not speak TLS. Neither is a
 * refusal, so the client retries.
 */
export const hungUp = (error: Error): boolean => 'code' in error && error.code === 'ECONNRESET'

const weakSignature =
  'the certificate of the server or its CA is signed with SHA-1 or MD5; reissue it with ' +
  'SHA-256'

function refused(cause: Error): HandshakeFailed {
  const reason = reasonOf(cause)
  const advice = reason.endsWith('digest algorithm too weak') ? `: ${weakSignature}` : ''
  return new HandshakeFailed(reason + (advice || adviseOnCertificate(cause)), { cause })
}

const unknownIssuer =
  /^(UNABLE_TO_(GET_ISSUER_CERT|VERIFY_LEAF_SIGNATURE)|(DEPTH_ZERO_)?SELF_SIGNED_CERT|CERT_UNTRUSTED)/

/**
 * Continues the message of a rejected certificate with the setting that fixes it, or is empty.
 * `prefix` precedes the names of the settings, and `place` follows them.
 */
export function adviseOnCertificate(error: unknown, { prefix = '', place = '' } = {}): string {
  const { code = '' } = error as NodeJS.ErrnoException
  if (unknownIssuer.test(code)) {
    return `; set ${prefix}ssl.truststore.location${place} to a file with the certificate of the server's CA`
  }
  if (code !== 'ERR_TLS_CERT_ALTNAME_INVALID') return ''
  return `; connect by a name in the certificate, or set ${prefix}ssl.endpoint.identification.algorithm${place} to an empty value to skip this check`
}

/** OpenSSL puts its reason between a thread id and a line of its source. */
export const reasonOf = (error: Error): string =>
  'reason' in error ? String(error.reason) : error.message

/** The other side has ended the connection with a reason (RFC 8446, section 6). */
const isAlert = (error: Error): boolean =>
  'code' in error && /^ERR_SSL_.*ALERT/.test(String(error.code))

const isOfTls13 = (suite: string): boolean => /^TLS_(AES|CHACHA)/.test(suite)

/** librdkafka takes OpenSSL's notation, such as `HIGH:!aNULL`. It never restricts TLS 1.3. */
function findOpenSslList(suites: readonly string[]): string | null {
  const isSuite = (text: string) => tls.getCiphers().includes(text.toLowerCase())
  if (suites.every(isSuite) || suites.some((text) => /^(TLS|SSL)_\w+$/.test(text))) return null
  const ciphers = suites.join(':').replaceAll(' ', ':')
  return succeeds(() => tls.createSecureContext({ ciphers, ca: [] })) ? ciphers : null
}

/**
 * OpenSSL has its own names for the suites before TLS 1.3. Throws for a suite that it does not
 * have.
 */
function cipherName(suite: string): string {
  const name = isOfTls13(suite) ? suite : shortName(suite)
  if (tls.getCiphers().includes(name.toLowerCase())) return name
  throw new Error(`Unsupported CipherSuite: ${suite}`)
}

/**
 * For example, `TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA384` becomes `ECDHE-RSA-AES256-SHA384`, and
 * `TLS_RSA_WITH_AES_128_GCM_SHA256` becomes `AES128-GCM-SHA256`.
 */
function shortName(suite: string): string {
  return suite
    .replace(/^TLS_(?:RSA_WITH_)?/, '')
    .replace('_WITH_', '_')
    .replace(/AES_(\d+)/, 'AES$1')
    .replace('_CBC_', '_')
    .replace('CHACHA20_POLY1305_SHA256', 'CHACHA20_POLY1305')
    .replaceAll('_', '-')
}
