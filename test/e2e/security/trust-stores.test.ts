// @module-tag slow-file
/**
 * Our clients trust the same certificates of a trust store as Apache Kafka, which uses Java's code.
 */
import { X509Certificate } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { authoritiesOf } from '../../../src/security/key-stores/key-stores.ts'
import type { SslConfigs } from '../../../src/security/ssl-configs.ts'
import { apache } from '../../support/apache-tools.ts'
import { issue, pkcs12 } from '../../support/certificates.ts'
import { runChecked } from '../../support/processes.ts'
import { projectRoot } from '../../support/project.ts'

const has = apache()
const folder = mkdtempSync(join(tmpdir(), 'jackdaw-trust-stores-'))
afterAll(() => rmSync(folder, { recursive: true }))

const write = (name: string, content: string | Uint8Array) => {
  writeFileSync(join(folder, name), content)
  return join(folder, name)
}
const keytool = (...args: string[]) =>
  runChecked({ command: 'keytool', args: ['-noprompt', ...args] })

/** Stores as Java's and OpenSSL's programs create them. */
async function makeStores(): Promise<{ file: string; type: string }[]> {
  const root = issue('root', null, { isAuthority: true })
  const other = issue('other', null, { isAuthority: true })
  const broker = issue('broker', root)
  const chain = [broker.certificate, root.certificate]
  const rootFile = write('root.crt', root.certificate)
  const otherFile = write('other.crt', other.certificate)
  const own = write('own.p12', pkcs12(broker.key, chain, 'secret'))
  const made = [
    { file: own, type: 'PKCS12' },
    { file: write('no-key.p12', pkcs12(null, chain, 'secret')), type: 'PKCS12' },
    { file: write('own.pem', broker.key + chain.join('')), type: 'PEM' },
    { file: write('key.pem', broker.key), type: 'PEM' },
  ]
  const converted = ['JKS', 'PKCS12'].flatMap((type) => {
    const target = (name: string) => [
      ...['-destkeystore', join(folder, `${name}.${type}`)],
      ...['-deststoretype', type, '-deststorepass', 'secret'],
    ]
    const copy = (name: string) =>
      keytool('-importkeystore', '-srckeystore', own, '-srcstorepass', 'secret', ...target(name))
    const add = (alias: string, certificate: string, name: string) =>
      keytool(
        ...['-importcert', '-alias', alias, '-file', certificate],
        ...target(name).map((word) => word.replace('-dest', '-')),
      )
    return [
      { name: 'copy', make: () => copy('copy') },
      { name: 'more', make: () => copy('more').then(() => add('other', otherFile, 'more')) },
      { name: 'trusted', make: () => add('root', rootFile, 'trusted') },
    ].map(({ name, make }) => ({ file: join(folder, `${name}.${type}`), type, make }))
  })
  await Promise.all(converted.map(({ make }) => make()))
  return [...made, ...converted]
}

test.skipIf(!has.ok)(
  'a client trusts the same certificates of a store as Apache Kafka',
  async () => {
    const cases = (await makeStores()).flatMap(({ file, type }) =>
      (type === 'PEM' ? [null] : ['secret', 'wrong', null]).map((password, index) => {
        const configs = new Map([
          ['ssl.truststore.location', file],
          ['ssl.truststore.type', type],
          ...(password === null ? [] : [['ssl.truststore.password', password] as const]),
        ])
        const lines = [...configs].map(([name, value]) => `${name}=${value}\n`)
        return {
          configs,
          properties: write(`${file.slice(folder.length)}-${index}`, lines.join('')),
        }
      }),
    )
    const program = join(projectRoot, 'test', 'support', 'TrustedCertificates.java')
    const { stdout } = await runChecked({
      command: 'java',
      args: [program, ...cases.map(({ properties }) => properties)],
      env: { CLASSPATH: has.ok ? has.value : '' },
    })
    const ours = cases.map(({ configs }) => trustedWith(configs))
    const kafkas = stdout.toString().trimEnd().split('\n')
    const named = (results: readonly string[]) =>
      cases.map(({ configs }, index) => [...configs.values(), results[index]].join(' '))
    expect(named(ours)).toEqual(named(kafkas))
    expect(new Set(ours).size).toBeGreaterThan(4)
  },
  120_000,
)

function trustedWith(configs: ReadonlyMap<string, string>): string {
  const get = (name: string) => configs.get(name) ?? null
  try {
    const trusted = authoritiesOf({ get } as SslConfigs, (path) => readFileSync(path))!
    return trusted
      .map((each) => new X509Certificate(each).serialNumber.replace(/^0+/, ''))
      .sort()
      .join(' ')
  } catch {
    return 'refused'
  }
}
