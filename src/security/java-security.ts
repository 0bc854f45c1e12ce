/**
 * Names of Java's security algorithms and providers in configurations. Node has one implementation
 * of each. A name that Java knows changes nothing, and any other name is refused as by Kafka's
 * clients.
 */
import { type TlsVersion, tlsVersions } from '../host/tls.ts'
import { KafkaError } from '../protocol/errors.ts'
import type { SslConfigs } from './ssl-configs.ts'

const algorithms = [
  { config: 'ssl.protocol', kind: 'SSLContext', names: ['Default', 'TLS', ...tlsVersions] },
  {
    config: 'ssl.keymanager.algorithm',
    kind: 'KeyManagerFactory',
    names: ['SunX509', 'NewSunX509', 'PKIX'],
  },
  {
    config: 'ssl.trustmanager.algorithm',
    kind: 'TrustManagerFactory',
    names: ['PKIX', 'SunPKIX', 'SunX509', 'X509', 'X.509'],
  },
  {
    config: 'ssl.secure.random.implementation',
    kind: 'SecureRandom',
    names: ['NativePRNG', 'NativePRNGBlocking', 'NativePRNGNonBlocking', 'DRBG', 'SHA1PRNG'],
  },
  { config: 'ssl.keystore.type', kind: 'KeyStore', names: ['JKS', 'PKCS12', 'PEM'] },
  { config: 'ssl.truststore.type', kind: 'KeyStore', names: ['JKS', 'PKCS12', 'PEM'] },
] as const

/** Java's exception for a name that it does not know. */
export interface AlgorithmFault {
  readonly config: string
  readonly exception: string
  readonly message: string
}

export function algorithmFault(configs: SslConfigs): AlgorithmFault | null {
  for (const { config, kind, names } of algorithms) {
    const wanted = configs.get(config)
    if (wanted === null || has(names, wanted)) continue
    const exception = 'java.security.NoSuchAlgorithmException'
    return { config, exception, message: `${wanted} ${kind} not available` }
  }
  const provider = configs.get('ssl.provider')
  if (provider === null || provider === 'SunJSSE') return null
  const exception = 'java.security.NoSuchProviderException'
  return { config: 'ssl.provider', exception, message: `no such provider: ${provider}` }
}

/**
 * The range of TLS versions in `ssl.enabled.protocols`. Throws INVALID_CONFIG for an unknown name,
 * and for a gap in the range, which Node does not support.
 */
export function versionsOf(names: readonly string[]): { least: TlsVersion; most: TlsVersion } {
  for (const name of names) {
    if (!has(tlsVersions, name))
      throw new KafkaError('INVALID_CONFIG', `Unsupported protocol${name}`)
  }
  const enabled = tlsVersions.filter((version) => has(names, version))
  const [least, most] = [enabled[0] ?? 'TLSv1.2', enabled.at(-1) ?? 'TLSv1.3']
  const range = tlsVersions.slice(tlsVersions.indexOf(least), tlsVersions.indexOf(most) + 1)
  if (enabled.length > 0 && range.length > enabled.length) {
    const why = `ssl.enabled.protocols=${names.join(',')} skips a version; the enabled versions must be consecutive`
    throw new KafkaError('INVALID_CONFIG', why)
  }
  return { least, most }
}

const has = (names: readonly string[], wanted: string): boolean =>
  names.some((name) => name.toLowerCase() === wanted.toLowerCase())
