/** SCRAM credentials of users at the controller. */
import { expect, test } from 'vitest'
import { scramCredential } from '../../src/metadata/scram.ts'
import { alterUserScramCredentials } from '../../src/protocol/apis/alter-user-scram-credentials.ts'
import { errorName } from '../../src/protocol/errors.ts'
import { Cluster } from './cluster.ts'

const sha256 = 1
const salt = Buffer.from('W22ZaJ0SNY7soEsUEjb6gQ==', 'base64')
/** The salt and the keys of the password `pencil` in the example of RFC 7677. */
const saltedPassword = Buffer.from('xKSVEDI6tPlSysH6mUQZOeeOp01r6B3fcJbodRPcYV0=', 'base64')
const alice = { name: 'alice', mechanism: sha256, iterations: 4096, salt, saltedPassword }

interface Changes {
  upsertions?: (typeof alice)[]
  deletions?: { name: string; mechanism: number }[]
}

function alter(cluster: Cluster, { upsertions = [], deletions = [] }: Changes) {
  const { results } = cluster.ask(alterUserScramCredentials, { upsertions, deletions })
  return results.map(({ user, errorCode, errorMessage }) => [
    user,
    errorName(errorCode),
    errorMessage,
  ])
}

test('the controller stores the keys of RFC 7677, and neither the password nor its salted form', () => {
  const cluster = new Cluster().brokers(1)
  const made = cluster.records(() => {
    expect(alter(cluster, { upsertions: [alice] })).toEqual([['alice', 'NONE', null]])
  })
  expect(made).toHaveLength(1)
  const { storedKey, serverKey, ...others } = scramCredential(
    cluster.image,
    'SCRAM-SHA-256',
    'alice',
  )!
  expect(others).toEqual({ name: 'alice', mechanism: sha256, salt, iterations: 4096 })
  expect(Buffer.from(storedKey).toString('base64')).toBe(
    'WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=',
  )
  expect(Buffer.from(serverKey).toString('base64')).toBe(
    'wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU=',
  )
  expect(alter(cluster, { deletions: [alice] })).toEqual([['alice', 'NONE', null]])
  expect(scramCredential(cluster.image, 'SCRAM-SHA-256', 'alice')).toBeUndefined()
})

test.each<{ changes: Changes; error: string; message: string }>([
  {
    changes: { upsertions: [alice, { ...alice, mechanism: 2 }] },
    error: 'DUPLICATE_RESOURCE',
    message: 'A user credential cannot be altered twice in the same request',
  },
  {
    changes: { upsertions: [{ ...alice, saltedPassword: Buffer.alloc(0) }] },
    error: 'UNACCEPTABLE_CREDENTIAL',
    message: 'Salted password must not be empty',
  },
  {
    changes: { upsertions: [{ ...alice, iterations: 4095 }, alice] },
    error: 'UNACCEPTABLE_CREDENTIAL',
    message: 'Too few iterations',
  },
  {
    changes: { upsertions: [{ ...alice, iterations: 4095 }] },
    error: 'UNACCEPTABLE_CREDENTIAL',
    message: 'Too few iterations',
  },
  {
    changes: { upsertions: [{ ...alice, iterations: 16_385 }] },
    error: 'UNACCEPTABLE_CREDENTIAL',
    message: 'Too many iterations',
  },
  {
    changes: { upsertions: [{ ...alice, name: '' }] },
    error: 'UNACCEPTABLE_CREDENTIAL',
    message: 'Username must not be empty',
  },
  {
    changes: { upsertions: [{ ...alice, mechanism: 3 }] },
    error: 'UNSUPPORTED_SASL_MECHANISM',
    message: 'Unknown SCRAM mechanism',
  },
  {
    changes: { deletions: [alice] },
    error: 'RESOURCE_NOT_FOUND',
    message: 'Attempt to delete a user credential that does not exist',
  },
])('the controller refuses a change: $message', ({ changes, error, message }) => {
  const cluster = new Cluster().brokers(1)
  const made = cluster.records(() => {
    const name = changes.upsertions?.[0]?.name ?? alice.name
    expect(alter(cluster, changes)).toEqual([[name, error, message]])
  })
  expect(made).toEqual([])
})
