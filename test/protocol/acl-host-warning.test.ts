import { expect, test } from 'vitest'
import { findHostWarning } from '../../src/protocol/acl-hosts.ts'

test.each([
  ['::1', '0:0:0:0:0:0:0:1'],
  ['[::1]', '0:0:0:0:0:0:0:1'],
  ['2001:DB8:0:0:0:0:0:1', '2001:db8:0:0:0:0:0:1'],
  ['::ffff:10.0.0.1', '10.0.0.1'],
  ['fe80::1%eth0', 'fe80:0:0:0:0:0:0:1%eth0'],
])('the ACL host %s matches no client, and should be %s', (host, wanted) => {
  expect(findHostWarning(host)).toContain(`Use ${wanted} instead`)
})

test.each(['localhost', 'app-1.example.com', 'cafe', '*.example.com'])(
  'the ACL host %s matches no client, because it is a name',
  (host) => {
    expect(findHostWarning(host)).toContain("host names aren't resolved")
  },
)

test.each([
  '127.0.0.*',
  '**',
  '10.0.0',
  '10.0.0.256',
  '010.0.0.1',
  '10.0.0.1:9092',
  'localhost:9092',
  '[10.0.0.1]',
  '10.0.0.1-10.0.0.9',
  '10.0.0.1,10.0.0.2',
  '10.0.0.1 ',
  '2001:db8::*',
])('the ACL host "%s" matches no client, because it is no address', (host) => {
  expect(findHostWarning(host)).toContain("it isn't *, an IP address or a range")
})

test.each([
  '',
  '0.0.0.0',
  '255.249.199.100',
  '*',
  '10.0.0.0/8',
  'fe80:0:0:0:0:0:0:1%eth0',
  '10.0.0.1',
  '::1/128',
  '0:0:0:0:0:0:0:1',
])('the ACL host %s is fine', (host) => {
  expect(findHostWarning(host)).toBeNull()
})
