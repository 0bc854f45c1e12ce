import { pbkdf2Sync } from 'node:crypto'
import { describe, expect, test } from 'vitest'
import { scramKeys } from '../../src/base/scram-keys.ts'
import type { SaslAnswer } from '../../src/security/sasl/mechanism.ts'
import { oauthBearer, parseExtensions } from '../../src/security/sasl/oauthbearer.ts'
import { plain } from '../../src/security/sasl/plain.ts'
import { scram, scramServer } from '../../src/security/sasl/scram.ts'

const text = (bytes: Uint8Array | null) => bytes && Buffer.from(bytes).toString()

test('PLAIN sends the name and the password', () => {
  const mechanism = plain({ username: 'alice', password: 'sécret' })
  expect(text(mechanism.first())).toBe('\0alice\0sécret')
  expect(mechanism.next(Buffer.alloc(0))).toBeNull()
})

describe('SCRAM', () => {
  // RFC 7677, section 3.
  const nonce = 'rOprNGfwEbeRWgbNEkqO'
  const joint = `${nonce}%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0`
  const challenge = `r=${joint},s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096`
  const opened = (username = 'user', password = 'pencil') => {
    const mechanism = scram('SCRAM-SHA-256', { username, password }, nonce)
    return { mechanism, first: text(mechanism.first()) }
  }

  test('exchanges the messages of the example in RFC 7677', () => {
    const { mechanism, first } = opened()
    expect(first).toBe(`n,,n=user,r=${nonce}`)
    expect(text(mechanism.next(Buffer.from(challenge)))).toBe(
      `c=biws,r=${joint},p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=`,
    )
    const signature = 'v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4='
    expect(mechanism.next(Buffer.from(signature))).toBeNull()
  })

  test('the server answers as in the example, also to the doubled nonce of old librdkafka', () => {
    const salt = Buffer.from('W22ZaJ0SNY7soEsUEjb6gQ==', 'base64')
    const salted = pbkdf2Sync('pencil', salt, 4096, 32, 'sha256')
    const server = () =>
      scramServer({
        mechanism: 'SCRAM-SHA-256',
        nonce: joint.slice(nonce.length),
        credentialOf: () => ({ salt, iterations: 4096, ...scramKeys('sha256', salted) }),
      })
    const answer = (to: ReturnType<typeof server>, message: string) =>
      text((to.next(Buffer.from(message)) as SaslAnswer).message)
    const first = `n,,n=user,r=${nonce}`
    const usual = server()
    expect(answer(usual, first)).toBe(challenge)
    const proof = 'dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ='
    expect(answer(usual, `c=biws,r=${joint},p=${proof}`)).toBe(
      'v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=',
    )
    for (const [last, says] of [
      [`c=biws,r=${nonce}${joint},p=${proof}`, 'wrong password for user'],
      [`c=biws,r=${nonce},p=${proof}`, 'has the wrong nonce'],
      [`c=biws,r=${joint}`, 'has the wrong nonce'],
    ] as const) {
      const other = server()
      answer(other, first)
      expect(() => answer(other, last)).toThrow(says)
    }
  })

  test('marks the credentials of a delegation token', () => {
    const token = { username: 'id', password: 'hmac', isToken: true }
    const first = text(scram('SCRAM-SHA-256', token, nonce).first())
    expect(first).toBe(`n,,n=id,r=${nonce},tokenauth=true`)
  })

  test('escapes commas and equals signs in the name', () => {
    expect(opened('a,b=c').first).toBe(`n,,n=a=2Cb=3Dc,r=${nonce}`)
  })

  test.each([
    { why: 'a nonce without that of the client', answer: 's=W22Z,i=4096,r=other', says: /nonce/ },
    {
      why: 'only the nonce of the client',
      answer: `r=${nonce},s=W22Z,i=4096`,
      says: /nonce/,
    },
    { why: 'too few iterations', answer: `r=${joint},s=W22Z,i=1000`, says: /range is 4096 to/ },
    {
      why: 'too many iterations',
      answer: `r=${joint},s=W22Z,i=99999999999`,
      says: /iterations/,
    },
  ])('refuses a challenge with $why', ({ answer, says }) => {
    expect(() => opened().mechanism.next(Buffer.from(answer))).toThrow(says)
  })

  test.each([
    { why: 'an error', answer: 'e=invalid-proof', says: /reports an error: invalid-proof/ },
    {
      why: 'a wrong signature',
      answer: 'v=AAAA',
      says: /could not prove that it knows the password/,
    },
  ])('refuses a last message with $why', ({ answer, says }) => {
    const { mechanism } = opened()
    mechanism.next(Buffer.from(challenge))
    expect(() => mechanism.next(Buffer.from(answer))).toThrow(says)
  })
})

test('OAUTHBEARER sends the extensions of sasl.jaas.config after the token', () => {
  const options = new Map([
    ['clientId', 'app'],
    ['extension_logicalCluster', 'lkc-1'],
    ['unsecuredLoginExtension_traceId', '7'],
  ])
  expect(Buffer.from(oauthBearer('t', parseExtensions(options)).first()).toString()).toBe(
    'n,,\x01auth=Bearer t\x01logicalCluster=lkc-1\x01traceId=7\x01\x01',
  )
})

test.each([
  ['extension_auth', 'Bearer other', 'reserved name'],
  ['extension_pool_id', 'a', 'letters only'],
  ['extension_pool', 'a\x01b=c', 'printable ASCII'],
  ['extension_pool', '', 'printable ASCII'],
])('OAUTHBEARER refuses %s=%j', (option, value, reason) => {
  expect(() => parseExtensions(new Map([[option, value]]))).toThrow(reason)
})
