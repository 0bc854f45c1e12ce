import { expect, test } from 'vitest'
import { parseJaas } from '../../src/security/jaas.ts'

const module = 'org.apache.kafka.common.security.plain.PlainLoginModule'

test.each<[string, Record<string, string>]>([
  [
    `${module} required username="alice" password="secret";`,
    { username: 'alice', password: 'secret' },
  ],
  [`${module} required password=secret username=alice;`, { password: 'secret', username: 'alice' }],
  [
    `${module} required username = 'alice' password\n=\t'sec"ret' ;`,
    { username: 'alice', password: 'sec"ret' },
  ],
  [
    `  ${module}\n REQUIRED\n username="a b"\n password="q"x\\\\;" ; `.replace('q"', 'q\\"'),
    { username: 'a b', password: 'q"x\\;' },
  ],
  [`${module} required username="a\\tb\\101" password="";`, { username: 'a\tbA', password: '' }],
  [
    `${module} required /* who */ username=al-i_c.e // and\n password=sécret;`,
    { username: 'al-i_c.e', password: 'sécret' },
  ],
  [`${module} required;`, {}],
])('%s', (text, options) => {
  const entry = parseJaas(text)
  expect(entry.loginModule).toBe(module)
  expect(Object.fromEntries(entry.options)).toEqual(options)
})

// The messages are those of Apache Kafka's JaasConfig, without the words that may be secret.
test.each([
  ['', 'Login module not specified in JAAS config'],
  [module, 'Login module control flag not specified in JAAS config'],
  [`${module};`, 'Login module control flag is not available in the JAAS config'],
  [`${module} perhaps;`, 'Invalid login module control flag in JAAS config'],
  [
    `${module} required username="a" password="b"`,
    'JAAS config entry not terminated by semi-colon',
  ],
  [`${module} required username;`, "Value not specified for key 'username' in JAAS config"],
  [`${module} required password=12345;`, "Value not specified for key 'password' in JAAS config"],
  [`${module} required password="a"b";`, 'Value not specified for option 2 (after password) in'],
  [`${module} required username="a password=b;`, 'JAAS config entry not terminated by semi-colon'],
  [`${module} required; ${module} required;`, 'contains 2 login modules, should be 1 module'],
])('%j is refused: %s', (text, why) => {
  expect(() => parseJaas(text)).toThrow(why)
})
