/** How a client reaches its identity provider, whose certificates aren't those of the brokers. */
import { type FetchText, fetchText, fetchTextWithTls } from '../../../../host/fetch-text.ts'
import { readBinaryFile, readTextFile } from '../../../../host/files.ts'
import { authoritiesOf, identityOf } from '../../../../security/key-stores/key-stores.ts'
import type { SslConfigs } from '../../../../security/ssl-configs.ts'
import { readNamed } from '../file.ts'
import type { GivenOptions } from './given-settings.ts'
import { readAuthorities } from './librdkafka.ts'

/** Java's clients have `ssl.*` among the JAAS options, and librdkafka has `https.ca.*`. */
export function createProviderFetch(
  { options, prefix, settings }: { options: GivenOptions; prefix: string; settings?: GivenOptions },
  warnings: string[],
): FetchText {
  const location = settings?.take('https.ca.location')
  const pem =
    location && location !== 'probe' ? readAuthorities(location) : settings?.take('https.ca.pem')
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
  }
  if (!tls.checksHost) {
    warnings.push(
      `the identity provider's host name is not verified, because ${prefix}${identification} in sasl.jaas.config is empty`,
    )
  }
  const isDefault = tls.authorities === null && tls.identity === null && tls.checksHost
  return isDefault ? fetchText : fetchTextWithTls(tls)
}

export const readTrimmed = (path: string): string => readNamed(path, readTextFile).trim()
