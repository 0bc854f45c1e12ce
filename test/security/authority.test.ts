import { X509Certificate } from 'node:crypto'
import { expect, test } from 'vitest'
import { issueCertificate } from '../../src/security/authority.ts'

test('a certificate can be for a host whose name has only digits, as that of a container may', () => {
  const { certificate } = issueCertificate({
    name: 'broker 1',
    hosts: ['123456789012', '127.0.0.1', '::1'],
    issuer: null,
    now: Date.now(),
    days: 1,
    serialNumber: Uint8Array.of(1),
  })
  expect(certificate).toContain('BEGIN CERTIFICATE')
})

test.each([
  ['starts with zero bytes', [0, 0, 0x12]],
  ['has its highest bit set', [0xff, 0x12]],
])('OpenSSL accepts a certificate whose random serial number %s', (_reason, bytes) => {
  const serialNumber = Uint8Array.from(bytes)
  const request = { name: 'test', hosts: [], issuer: null, now: 0, days: 1, serialNumber }
  const { certificate } = issueCertificate(request)
  expect(new X509Certificate(certificate).serialNumber).toMatch(/^[\dA-F]+12$/)
})
