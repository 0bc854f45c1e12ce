import { X509Certificate } from 'node:crypto'
import { expect, test } from 'vitest'
import { issueCertificate } from '../../src/security/authority.ts'

test.each([
  ['starts with zero bytes', [0, 0, 0x12]],
  ['has its highest bit set', [0xff, 0x12]],
])('OpenSSL accepts a certificate whose random serial number %s', (_reason, bytes) => {
  const serialNumber = Uint8Array.from(bytes)
  const request = { name: 'test', hosts: [], issuer: null, now: 0, days: 1, serialNumber }
  const { certificate } = issueCertificate(request)
  expect(new X509Certificate(certificate).serialNumber).toMatch(/^[\dA-F]+12$/)
})
