/**
 * Gives the brokers of a home a second listener, with TLS and a login. The home gets an authority
 * of its own, which signs the certificates of its brokers.
 */
import { createPrivateKey, X509Certificate } from 'node:crypto'
import {
  advertisedAddress,
  hostAndPort,
  parseListeners,
} from '../broker/network/listener-addresses.ts'
import { findHostName } from '../host/machine-facts.ts'
import { makePrivateFolder } from '../host/private-folder.ts'
import { type Issued, isAddress, issueCertificate } from '../security/authority.ts'
import { brokerIds, ClusterError, type ClusterHost, runningProcess } from './brokers.ts'
import {
  authorityKeyPath,
  authorityPath,
  authorityPrefix,
  certificatePath,
  dataRoot,
  type Home,
  ownerOnly,
  propertiesPath,
  securityPath,
} from './home.ts'
import { choosePort } from './ports.ts'
import { readFileText, readWritten, withProperty } from './settings/file.ts'

const listener = 'SECURE'
/**
 * The distance from a home's first port to its first secured port. It keeps the ports of the plain
 * listeners consecutive.
 */
const portOffset = 100
const keyStoreProperty = 'listener.name.secure.ssl.keystore.location'

const authorityDays = 3650
/** Some systems refuse a server's certificate that is valid for longer. */
const brokerDays = 825
const renewalMs = 30 * 86_400_000
const serialBytes = 15

type SecureHost = Pick<ClusterHost, 'disk' | 'clock' | 'random' | 'ports' | 'processes'>

/** Adds the listener to the properties files of brokers that do not have it. */
export async function secureBrokers(
  host: ClusterHost,
  home: Home,
  ids: readonly number[],
): Promise<void> {
  const open = ids.filter((id) => !isSecured(host, home, id))
  if (open.some((id) => runningProcess(host, home, id) !== null)) {
    throw new ClusterError(
      '--secure cannot be applied while brokers are running\nRun "jackdaw stop" first.',
    )
  }
  for (const id of open) {
    writeCertificate(host, home, id)
    const first = home.firstPort === 0 ? 0 : home.firstPort + portOffset
    const port = await choosePort(host, home, first)
    const path = propertiesPath(home, id)
    host.disk.replaceFile(path, Buffer.from(securedText(host, home, { id, port })), ownerOnly)
  }
}

/** A new broker gets its own certificate, or a copy if the user has replaced that of `from`. */
export function inheritCertificate(
  host: SecureHost,
  home: Home,
  { id, from }: { id: number; from: number },
): void {
  const { disk } = host
  if (disk.stat(certificatePath(home, from)) === null) return
  const pem = disk.readFile(certificatePath(home, from))
  if (isOurs(host, home, new X509Certificate(pem))) writeCertificate(host, home, id)
  else disk.replaceFile(certificatePath(home, id), pem, ownerOnly)
}

/**
 * Replaces a certificate that ends soon, isn't valid yet, or lacks a name by which clients reach
 * the broker. The authority stays, so clients notice nothing. A certificate of another authority is
 * the user's.
 */
export function renewCertificate(host: SecureHost, home: Home, id: number): void {
  const { disk } = host
  const path = certificatePath(home, id)
  if (disk.stat(path) === null) return
  const certificate = new X509Certificate(disk.readFile(path))
  if (!isOurs(host, home, certificate)) return
  const endsSoon = Date.parse(certificate.validTo) - host.clock.now() < renewalMs
  const isNamed = (each: string) =>
    (isAddress(each) ? certificate.checkIP(each) : certificate.checkHost(each)) !== undefined
  const isFromFuture = Date.parse(certificate.validFrom) > host.clock.now()
  if (endsSoon || isFromFuture || !hostsOf(host, home, id).every(isNamed))
    writeCertificate(host, home, id)
}

/**
 * Whether the home's authority has issued the certificate and can issue another one. The user may
 * have replaced both certificates: then there is no key for that of the authority.
 */
function isOurs(
  { disk }: Pick<ClusterHost, 'disk'>,
  home: Home,
  certificate: X509Certificate,
): boolean {
  if (disk.stat(authorityPath(home)) === null) return true
  if (disk.stat(authorityKeyPath(home)) === null) return false
  const authority = new X509Certificate(disk.readFile(authorityPath(home)))
  const key = createPrivateKey(Buffer.from(disk.readFile(authorityKeyPath(home))))
  return certificate.checkIssued(authority) && authority.checkPrivateKey(key)
}

/** The names and addresses by which clients may reach the broker. */
function hostsOf(host: SecureHost, home: Home, id: number): string[] {
  const advertised = securedAddress(host, home, id)?.host ?? 'localhost'
  return [...new Set(['localhost', findHostName(), '127.0.0.1', '::1', advertised])]
}

/** host:port of the secured listeners, as clients reach them. */
export function securedAddresses(host: Pick<ClusterHost, 'disk'>, home: Home): string[] {
  return brokerIds(host, home).flatMap((id) => {
    const address = securedAddress(host, home, id)
    return address === null ? [] : hostAndPort(address)
  })
}

/** The certificate and the key of a secured listener, in PEM. Null if there is none. */
export function securedIdentity(host: Pick<ClusterHost, 'disk'>, home: Home): string | null {
  for (const id of brokerIds(host, home)) {
    const properties = readWritten(host, home, id)
    const path = properties.get(keyStoreProperty)
    const isPem = properties.get('listener.name.secure.ssl.keystore.type') === 'PEM'
    if (path !== undefined && isPem) return Buffer.from(host.disk.readFile(path)).toString()
  }
  return null
}

/** Null if the broker has no secured listener. */
function securedAddress(host: Pick<ClusterHost, 'disk'>, home: Home, id: number) {
  const properties = readWritten(host, home, id)
  const parsed = (name: string) =>
    parseListeners(name, (properties.get(name) ?? '').split(',').filter(Boolean))
  const found = parsed('listeners').find(({ name }) => name === listener)
  if (found === undefined || !properties.has(keyStoreProperty)) return null
  return advertisedAddress(found, parsed('advertised.listeners'))
}

const isSecured = (host: Pick<ClusterHost, 'disk'>, home: Home, id: number): boolean =>
  readWritten(host, home, id).has(keyStoreProperty)

function securedText(
  host: Pick<ClusterHost, 'disk'>,
  home: Home,
  { id, port }: { id: number; port: number },
): string {
  const properties = readWritten(host, home, id)
  const listeners = properties.get('listeners') ?? 'PLAINTEXT://127.0.0.1:9092'
  const plain = parseListeners('listeners', listeners.split(',')).map(({ name }) => name)
  const map = properties.get('listener.security.protocol.map')
  // With a secured listener, each of them needs an entry.
  const entries = map ?? [...new Set([...plain, 'CONTROLLER'])].map((name) => `${name}:PLAINTEXT`)
  let text = readFileText(host, home, id)
  for (const [name, value] of [
    ['listeners', `${listeners},${listener}://localhost:${port}`],
    ['listener.security.protocol.map', `${entries},${listener}:SASL_SSL`],
    ['listener.name.secure.sasl.enabled.mechanisms', 'SCRAM-SHA-256,SCRAM-SHA-512'],
    ['listener.name.secure.ssl.keystore.type', 'PEM'],
    [keyStoreProperty, certificatePath(home, id)],
  ] as const) {
    text = withProperty(text, name, value)
  }
  return text
}

/**
 * Hides the data and the keys from other users. The metadata log has the users' SCRAM keys, which
 * help to guess their passwords.
 */
export function keepPrivate(home: Pick<Home, 'root'>): void {
  makePrivateFolder(securityPath(home, ''))
  makePrivateFolder(dataRoot(home))
}

/**
 * The settings with which a node outside of the home serves the clients of the secured listener.
 * Null if the home has none, or if its certificates are not from the home's authority.
 */
export function securedConfigs(
  host: SecureHost,
  home: Home,
  { id, hosts }: { id: number; hosts: readonly string[] },
): Map<string, string> | null {
  const identity = securedIdentity(host, home)
  if (identity === null || !isOurs(host, home, new X509Certificate(identity))) return null
  const { certificate, key } = issueCertificate({
    ...{ name: `broker ${id}`, hosts, days: brokerDays },
    issuer: authorityOf(host, home),
    ...moment(host),
  })
  const login = 'org.apache.kafka.common.security.scram.ScramLoginModule required;'
  return new Map([
    ['sasl.enabled.mechanisms', 'SCRAM-SHA-256,SCRAM-SHA-512'],
    ['scram-sha-256.sasl.jaas.config', login],
    ['scram-sha-512.sasl.jaas.config', login],
    ['ssl.keystore.type', 'PEM'],
    ['ssl.keystore.key', key],
    ['ssl.keystore.certificate.chain', certificate],
  ])
}

/**
 * The certificate by which the nodes of one cluster know each other. Its authority has signed
 * nothing else, and that key is not kept.
 */
export function nodeCertificate(host: SecureHost, name: string): Issued & { authority: string } {
  const common = () => ({ days: authorityDays, ...moment(host) })
  const issuer = issueCertificate({
    name: `${name} authority`,
    hosts: [],
    issuer: null,
    ...common(),
  })
  const issued = issueCertificate({ name, hosts: ['localhost'], issuer, ...common() })
  return { ...issued, authority: issuer.certificate }
}

function writeCertificate(host: SecureHost, home: Home, id: number): void {
  keepPrivate(home)
  const { certificate, key } = issueCertificate({
    name: `broker ${id}`,
    hosts: hostsOf(host, home, id),
    issuer: authorityOf(host, home),
    days: brokerDays,
    ...moment(host),
  })
  host.disk.replaceFile(certificatePath(home, id), Buffer.from(key + certificate), ownerOnly)
}

function authorityOf(host: SecureHost, home: Home): Issued {
  const { disk } = host
  const read = (path: string) => Buffer.from(disk.readFile(path)).toString()
  if (disk.stat(authorityKeyPath(home)) !== null) {
    return { certificate: read(authorityPath(home)), key: read(authorityKeyPath(home)) }
  }
  const made = issueCertificate({
    name: authorityPrefix + findHostName(),
    hosts: [],
    issuer: null,
    days: authorityDays,
    ...moment(host),
  })
  disk.replaceFile(authorityPath(home), Buffer.from(made.certificate), ownerOnly)
  disk.replaceFile(authorityKeyPath(home), Buffer.from(made.key), ownerOnly)
  return made
}

const moment = ({ clock, random }: SecureHost) => ({
  now: clock.now(),
  serialNumber: random.bytes(serialBytes),
})
