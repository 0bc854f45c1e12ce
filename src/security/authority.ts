/** Makes certificates for a local cluster: an authority, and certificates that it signs. */
import { generateKeyPairSync } from 'node:crypto'
import forge from 'node-forge'

/** Both in PEM. The key is in PKCS#8, the only format that Java reads. */
export interface Issued {
  readonly certificate: string
  readonly key: string
}

export interface CertificateRequest {
  readonly name: string
  /** Host names and addresses of a server. Empty for an authority. */
  readonly hosts: readonly string[]
  /** Null: the certificate signs itself, and is an authority. */
  readonly issuer: Issued | null
  /** Milliseconds since the epoch. */
  readonly now: number
  readonly days: number
  readonly serialNumber: Uint8Array
}

const dayMs = 86_400_000
const serverNameTag = 2
const addressTag = 7

/** Keys are RSA, because all clients accept them. */
export function issueCertificate(request: CertificateRequest): Issued {
  const { name, hosts, issuer, now, days, serialNumber } = request
  const { privateKey, publicKey } = generateKeyPairSync('rsa', {
    modulusLength: 2048,
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
    publicKeyEncoding: { type: 'spki', format: 'pem' },
  })
  const certificate = forge.pki.createCertificate()
  certificate.publicKey = forge.pki.publicKeyFromPem(publicKey)
  // The number must be positive, and DER forbids the leading zeros that random bytes may have.
  certificate.serialNumber = `01${Buffer.from(serialNumber).toString('hex')}`
  // The clocks of clients may be slow.
  certificate.validity.notBefore = new Date(now - dayMs)
  certificate.validity.notAfter = new Date(now + days * dayMs)
  const subject = [{ name: 'commonName', value: name, valueTagClass: forge.asn1.Type.UTF8 }]
  const signer = issuer === null ? null : forge.pki.certificateFromPem(issuer.certificate)
  certificate.setSubject(subject as never)
  certificate.setIssuer(signer?.subject.attributes ?? (subject as never))
  const keyIdentifier = (signer ?? certificate).generateSubjectKeyIdentifier().getBytes()
  certificate.setExtensions([
    { name: 'basicConstraints', cA: issuer === null, critical: true },
    { name: 'subjectKeyIdentifier' },
    { name: 'authorityKeyIdentifier', keyIdentifier },
    ...(issuer === null ? ofAuthority : ofServer(hosts)),
  ])
  certificate.sign(forge.pki.privateKeyFromPem(issuer?.key ?? privateKey), forge.md.sha256.create())
  return { certificate: forge.pki.certificateToPem(certificate), key: privateKey }
}

/** Whether the name of a host is an IP address. The name of a container may have only digits. */
export const isAddress = (host: string): boolean => /^\d+(\.\d+){3}$|:/.test(host)

const ofAuthority = [{ name: 'keyUsage', keyCertSign: true, cRLSign: true, critical: true }]

const ofServer = (hosts: readonly string[]) => [
  { name: 'keyUsage', digitalSignature: true, keyEncipherment: true, critical: true },
  { name: 'extKeyUsage', serverAuth: true, clientAuth: true },
  {
    name: 'subjectAltName',
    altNames: hosts.map((host) =>
      isAddress(host) ? { type: addressTag, ip: host } : { type: serverNameTag, value: host },
    ),
  },
]
