import { BlockList } from 'node:net'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { coversHost, parseRange } from '../../src/protocol/acl-hosts.ts'
import { type Acl, aclPermissions } from '../../src/protocol/acls.ts'
import { addressText } from '../../src/protocol/address-bytes.ts'

const acl = (host: string, permission: 'ALLOW' | 'DENY' = 'ALLOW') =>
  ({ host, permissionType: aclPermissions[permission] }) as Acl

test.each([
  [4, 'ipv4'],
  [16, 'ipv6'],
] as const)('ranges of %d bytes match as in Node’s BlockList', (size, family) => {
  const bytes = fc.uint8Array({ minLength: size, maxLength: size })
  const bits = fc.integer({ min: 0, max: 8 * size - 1 })
  const property = fc.property(bytes, bits, bits, (network, prefix, flipped) => {
    network[0] = 32
    const address = network.map((byte, index) =>
      index === flipped >> 3 ? byte ^ (128 >> (flipped & 7)) : byte,
    )
    const list = new BlockList()
    list.addSubnet(addressText(network), prefix, family)
    const covers = coversHost(acl(`${addressText(network)}/${prefix}`), addressText(address))
    expect(covers).toBe(list.check(addressText(address), family))
  })
  fc.assert(property, { seed: 44, numRuns: 500 })
})

test.each([
  ['10.0.0.0/8', '10.1.0.0/16', true, 'it contains the other range'],
  ['10.1.0.0/16', '10.0.0.0/8', false, 'it is only a part of the other range'],
  ['0.0.0.0/0', '0:0:0:0:0:0:0:1', false, 'the families differ'],
  ['::/0', '*', false, 'the wildcard includes IPv4 addresses'],
])('%s covers %s: %s, because %s', (range, other, expected) => {
  expect(coversHost(acl(range), other)).toBe(expected)
})

test('a malformed range denies everyone and allows no one', () => {
  expect(coversHost(acl('10.0/8', 'DENY'), '192.0.2.1')).toBe(true)
  expect(coversHost(acl('10.0/8', 'ALLOW'), '10.0.0.1')).toBe(false)
})

// The messages of Kafka 4.4.0.
test.each([
  ['10.0.0.0/33', 'Value [33] not in range [0,32]'],
  ['300.0.0.0/8', 'Value [300] not in range [0,255]'],
  ['10.0.0/8', 'Could not parse [10.0.0/8]'],
  ['10.0.0.0/008', 'Could not parse [10.0.0.0/008]'],
  ['::1/129', 'Could not parse [::1/129] - prefix length must be between 0 and 128'],
  ['2001:db8::/x', 'Could not parse [2001:db8::/x] - invalid prefix length'],
  ['zz::/3', 'Could not parse [zz::]'],
  ['::ffff:1.2.3.4/120', 'Could not parse [::ffff:1.2.3.4] - not an IPv6 address'],
])('%s is malformed', (range, message) => {
  expect(parseRange(range)).toBe(message)
})
