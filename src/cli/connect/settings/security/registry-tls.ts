/** A registry's TLS settings: Java's or librdkafka's, after `schema.registry.`. */
import { refused } from '../../../../compat/tool-error.ts'
import { readBinaryFile } from '../../../../host/files.ts'
import type { TlsOptions } from '../../../../host/tls.ts'
import { KafkaError } from '../../../../protocol/errors.ts'
import { authoritiesOf, identityOf } from '../../../../security/key-stores/key-stores.ts'
import type { SslConfigs } from '../../../../security/ssl-configs.ts'
import { readNamed } from '../file.ts'
import { readJavaTrustStore } from './java-trust.ts'
import { translateLibrdkafka } from './librdkafka.ts'

const prefix = 'schema.registry.'

export function readRegistryTls(
  settings: ReadonlyMap<string, string>,
  warn: (text: string) => void,
): TlsOptions {
  const own = [...settings]
    .filter(([name]) => name.startsWith(prefix))
    .map(([name, value]) => [name.slice(prefix.length), value] as const)
  const readFile = (path: string) => readNamed(path, readBinaryFile)
  try {
    const translated = translateLibrdkafka(new Map(own), { isTls: true, isSasl: false })
    const configs = { get: (name: string) => translated.get(name) ?? null } as SslConfigs
    const authorities = authoritiesOf(configs, readFile)
    return {
      authorities,
      furtherAuthorities: authorities === null ? readJavaTrustStore(warn) : [],
      identity: identityOf(configs, readFile),
      checksHost: configs.get('ssl.endpoint.identification.algorithm') !== '',
    }
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    throw refused(error.message.replace(/(^|[ (])ssl\./g, `$1${prefix}ssl.`))
  }
}
