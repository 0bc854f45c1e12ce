/** The trust store that `KAFKA_OPTS=-Djavax.net.ssl.trustStore=FILE` gives to all of a JVM. */
import { readBinaryFile } from '../../../../host/files.ts'
import { authoritiesOf } from '../../../../security/key-stores/key-stores.ts'
import type { SslConfigs } from '../../../../security/ssl-configs.ts'

/** Its certificates. A store that can't be read is only a warning, as it may not be needed. */
export function readJavaTrustStore(
  warn: (text: string) => void,
  javaOptions = process.env.KAFKA_OPTS ?? '',
): readonly string[] {
  const read = (name: string) => {
    const option = new RegExp(`-Djavax\\.net\\.ssl\\.${name}=("[^"]*"|'[^']*'|[^\\s"']+)`, 'g')
    return [...javaOptions.matchAll(option)].at(-1)?.[1]?.replace(/^["']|["']$/g, '')
  }
  const path = read('trustStore')
  if (path === undefined || path === 'NONE') return []
  const settings = new Map([
    ['ssl.truststore.location', path],
    ['ssl.truststore.password', read('trustStorePassword')],
  ])
  try {
    const configs = { get: (name: string) => settings.get(name) ?? null } as SslConfigs
    return authoritiesOf(configs, readBinaryFile) ?? []
  } catch (error) {
    warn(`ignoring javax.net.ssl.trustStore in KAFKA_OPTS: ${(error as Error).message}`)
    return []
  }
}
