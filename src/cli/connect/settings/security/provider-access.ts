/** How a client reaches its identity provider, whose certificates aren't those of the brokers. */
import { createFetchText, type FetchText } from '../../../../host/fetch-text.ts'
import { readBinaryFile, readTextFile } from '../../../../host/files.ts'
import { adviseOnCertificate } from '../../../../host/tls.ts'
import { authoritiesOf, identityOf } from '../../../../security/key-stores/key-stores.ts'
import type { SslConfigs } from '../../../../security/ssl-configs.ts'
import { readNamed } from '../file.ts'
import type { GivenSettings } from './given-settings.ts'
import { readJavaTrustStore } from './java-trust.ts'
import { readAuthorities } from './librdkafka.ts'

/** Java's clients have `ssl.*` among the JAAS options, and librdkafka has `https.ca.*`. */
export function createProviderFetch(
  settings: GivenSettings,
  prefix: '' | 'oauth.',
  warnings: string[],
): FetchText {
  const { options } = settings.jaas
  const location = settings.take('https.ca.location')
  const pem =
    location && location !== 'probe' ? readAuthorities(location) : settings.take('https.ca.pem')
  const get = (name: string) =>
    options.take(prefix + name) ?? (name === 'ssl.truststore.certificates' ? pem : null) ?? null
  const configs = { get } as SslConfigs
  const readFile = (path: string) => readNamed(path, readBinaryFile)
  // A store's type is detected from its content.
  options.takeAll(/^(oauth\.)?ssl\.(protocol|(key|trust)store\.type|secure\.random\..*)$/)
  const identification = 'ssl.endpoint.identification.algorithm'
  const tls = {
    authorities: authoritiesOf(configs, readFile),
    identity: identityOf(configs, readFile),
    checksHost: get(identification) !== '',
    furtherAuthorities: readJavaTrustStore((text) => warnings.push(text)),
  }
  if (!tls.checksHost) {
    warnings.push(
      `the identity provider's host name is not verified, because ${prefix}${identification} in sasl.jaas.config is empty`,
    )
  }
  const takeTimeoutMs = (kind: 'connect' | 'read') =>
    Number(prefix && options.take(`oauth.${kind}.timeout.seconds`)) * 1000 ||
    Number(settings.get(`sasl.login.${kind}.timeout.ms`))
  const fetchText = createFetchText({
    tls,
    env: process.env,
    connectTimeoutMs: takeTimeoutMs('connect'),
    readTimeoutMs: takeTimeoutMs('read'),
  })
  return (url, request) =>
    fetchText(url, request).catch((error: Error) => {
      error.message += adviseOnCertificate(error, { prefix, place: ' in sasl.jaas.config' })
      throw error
    })
}

export const readTrimmed = (path: string): string => readNamed(path, readTextFile).trim()
