/** The certificate authorities that a client trusts if its settings name none. */
import { readFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import tls from 'node:tls'
import { orNull } from '../base/or-null.ts'
import { namesIn } from './user.ts'

/** Debian and Alpine, Red Hat, SUSE, and macOS and the BSDs. */
const systemBundles = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/ssl/cert.pem',
]

/** Since Node.js 22.15. It reads the keychain of macOS and the certificate store of Windows. */
type WithStores = { getCACertificates?(store: 'default' | 'system'): string[] }

/** In PEM. A file that is missing or has no certificates adds nothing, as in OpenSSL. */
export function listSystemAuthorities(env = process.env, bundles = systemBundles): string[] {
  const { getCACertificates } = tls as WithStores
  const inDirectories = (env.SSL_CERT_DIR?.split(delimiter) ?? []).flatMap((directory) =>
    namesIn(directory).map((name) => join(directory, name)),
  )
  // A list of authorities replaces Node's own, and with it NODE_EXTRA_CA_CERTS.
  const files = [env.NODE_EXTRA_CA_CERTS, env.SSL_CERT_FILE, ...inDirectories, ...bundles]
  const texts = [
    ...(getCACertificates?.('default') ?? tls.rootCertificates),
    ...(orNull(() => getCACertificates?.('system')) ?? []),
    ...files.flatMap((file) => (file ? (orNull(() => readFileSync(file, 'latin1')) ?? []) : [])),
  ]
  const found = texts
    .join('\n')
    .match(/-----BEGIN ((?:TRUSTED )?CERTIFICATE)-----[^-]+-----END \1-----/g)
  // Most are in several lists, and parsing them is what takes time.
  return [...new Map(found?.map((pem) => [pem.replace(/\s/g, ''), pem])).values()]
}
