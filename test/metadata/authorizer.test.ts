import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { Authorizer, type Refusal } from '../../src/metadata/authorizer.ts'
import {
  type Acl,
  type AclOperation,
  type AclResourceType,
  aclOperations,
  aclPermissions,
  aclResourceTypes,
  patternTypes,
} from '../../src/protocol/acls.ts'
import { anyAcl, anyQuestion, type Question } from './random-acls.ts'

type Pattern = 'LITERAL' | 'PREFIXED'

/** Such as `ALLOW User:ann READ TOPIC LITERAL orders from *`. */
function acl(text: string): Acl {
  const [permission, principal, operation, type, pattern, name, , host] = text.split(' ')
  return {
    permissionType: aclPermissions[permission as 'ALLOW' | 'DENY'],
    principal: principal!,
    operation: aclOperations[operation as AclOperation | 'ALL'],
    resourceType: aclResourceTypes[type as AclResourceType],
    patternType: patternTypes[pattern as Pattern],
    resourceName: name!,
    host: host ?? '*',
  }
}

interface Settings {
  superUsers?: string[]
  allowsWithoutAcl?: boolean
}

function authorizerWith(acls: readonly Acl[], settings: Settings = {}): Authorizer {
  const { superUsers = [], allowsWithoutAcl = false } = settings
  const authorizer = new Authorizer({ superUsers: new Set(superUsers), allowsWithoutAcl })
  for (const [id, each] of acls.entries()) authorizer.acls.add(String(id), each)
  return authorizer
}

const client = (name: string, host = '10.0.0.1') => ({ principal: { type: 'User', name }, host })

describe('ann reads the topic orders from 10.0.0.1', () => {
  test.each<{ why: string; acls: string[]; settings?: Settings; allowed: boolean }>([
    { why: 'there is no entry', acls: [], allowed: false },
    {
      why: 'there is no entry, and allow.everyone.if.no.acl.found is set',
      acls: [],
      settings: { allowsWithoutAcl: true },
      allowed: true,
    },
    {
      why: 'an entry for another user disables this default',
      acls: ['ALLOW User:bob WRITE TOPIC LITERAL orders'],
      settings: { allowsWithoutAcl: true },
      allowed: false,
    },
    {
      why: 'an entry for another topic keeps the default',
      acls: ['ALLOW User:bob WRITE TOPIC LITERAL orders-eu'],
      settings: { allowsWithoutAcl: true },
      allowed: true,
    },
    {
      why: 'the name is the same',
      acls: ['ALLOW User:ann READ TOPIC LITERAL orders'],
      allowed: true,
    },
    { why: 'the prefix matches', acls: ['ALLOW User:ann READ TOPIC PREFIXED ord'], allowed: true },
    {
      why: 'a literal name is not a prefix',
      acls: ['ALLOW User:ann READ TOPIC LITERAL ord'],
      allowed: false,
    },
    {
      why: 'a star matches all names',
      acls: ['ALLOW User:ann READ TOPIC LITERAL *'],
      allowed: true,
    },
    {
      why: 'a star is not a prefix',
      acls: ['ALLOW User:ann READ TOPIC PREFIXED *'],
      allowed: false,
    },
    {
      why: 'the entry is for a group',
      acls: ['ALLOW User:ann READ GROUP LITERAL orders'],
      allowed: false,
    },
    {
      why: 'the entry is for all users',
      acls: ['ALLOW User:* READ TOPIC LITERAL orders'],
      allowed: true,
    },
    {
      why: 'only User:* is a wildcard',
      acls: ['ALLOW Group:* READ TOPIC LITERAL orders'],
      allowed: false,
    },
    {
      why: 'the entry is for this host',
      acls: ['ALLOW User:ann READ TOPIC LITERAL orders from 10.0.0.1'],
      allowed: true,
    },
    {
      why: 'the entry is for another host',
      acls: ['ALLOW User:ann READ TOPIC LITERAL orders from 10.0.0.2'],
      allowed: false,
    },
    { why: 'ALL includes READ', acls: ['ALLOW User:ann ALL TOPIC LITERAL orders'], allowed: true },
    {
      why: 'WRITE does not include READ',
      acls: ['ALLOW User:ann WRITE TOPIC LITERAL orders'],
      allowed: false,
    },
    {
      why: 'a DENY for all users overrides an ALLOW for ann',
      acls: ['ALLOW User:ann READ TOPIC LITERAL orders', 'DENY User:* READ TOPIC PREFIXED o'],
      allowed: false,
    },
    {
      why: 'a DENY of ALL includes READ',
      acls: ['ALLOW User:ann READ TOPIC LITERAL orders', 'DENY User:ann ALL TOPIC LITERAL *'],
      allowed: false,
    },
    {
      why: 'the DENY is for another host',
      acls: [
        'ALLOW User:ann READ TOPIC LITERAL orders',
        'DENY User:ann ALL TOPIC LITERAL * from ::1',
      ],
      allowed: true,
    },
    {
      why: 'ann is a super user, so entries do not apply',
      acls: ['DENY User:ann ALL TOPIC LITERAL orders'],
      settings: { superUsers: ['User:ann'] },
      allowed: true,
    },
  ])('$allowed: $why', ({ acls, settings, allowed }) => {
    const access = authorizerWith(acls.map(acl), settings).accessOf(client('ann'))
    expect(access.allows('READ', 'TOPIC', 'orders')).toBe(allowed)
  })
})

test.each<[AclOperation, AclOperation[]]>([
  ['READ', ['READ', 'DESCRIBE']],
  ['WRITE', ['WRITE', 'DESCRIBE']],
  ['DELETE', ['DELETE', 'DESCRIBE']],
  ['ALTER', ['ALTER', 'DESCRIBE']],
  ['CREATE', ['CREATE']],
  ['DESCRIBE', ['DESCRIBE']],
  ['DESCRIBE_CONFIGS', ['DESCRIBE_CONFIGS']],
  ['ALTER_CONFIGS', ['DESCRIBE_CONFIGS', 'ALTER_CONFIGS']],
])('an ALLOW of %s allows %j, and a DENY of it denies only itself', (operation, allowed) => {
  const sum = (operations: readonly AclOperation[]) =>
    operations.reduce((bits, each) => bits + 2 ** aclOperations[each], 0)
  const allowing = acl(`ALLOW User:ann ${operation} TOPIC LITERAL t`)
  const access = authorizerWith([allowing]).accessOf(client('ann'))
  expect(access.authorizedOperations('TOPIC', 't')).toBe(sum(allowed))
  const denying = [
    acl('ALLOW User:ann ALL TOPIC LITERAL t'),
    acl(`DENY User:ann ${operation} TOPIC LITERAL t`),
  ]
  const restricted = authorizerWith(denying).accessOf(client('ann'))
  const all = authorizerWith([denying[0]!]).accessOf(client('ann'))
  expect(restricted.authorizedOperations('TOPIC', 't')).toBe(
    all.authorizedOperations('TOPIC', 't') - sum([operation]),
  )
})

test("a client's cached decisions are dropped when the entries change", () => {
  const authorizer = authorizerWith([])
  const access = authorizer.accessOf(client('ann'))
  expect(access.allows('WRITE', 'TOPIC', 't')).toBe(false)
  expect(access.allowsWithAny('WRITE', 'TOPIC')).toBe(false)
  authorizer.acls.add('new', acl('ALLOW User:ann WRITE TOPIC LITERAL t'))
  authorizer.version++
  expect(access.allows('WRITE', 'TOPIC', 't')).toBe(true)
  expect(access.allowsWithAny('WRITE', 'TOPIC')).toBe(true)
  authorizer.acls.remove('new')
  authorizer.version++
  expect(access.allows('WRITE', 'TOPIC', 't')).toBe(false)
})

test('a refusal is logged once, with the entry that denies it', () => {
  const refusals: Refusal[] = []
  const denying = acl('DENY User:ann READ TOPIC PREFIXED o')
  const authorizer = authorizerWith([acl('ALLOW User:ann ALL TOPIC LITERAL *'), denying])
  const access = authorizer.accessOf(client('ann'), (each) => refusals.push(each))
  for (let i = 0; i < 3; i++) access.allows('READ', 'TOPIC', 'orders')
  access.allows('READ', 'GROUP', 'hidden', { quiet: true })
  access.allows('READ', 'GROUP', 'billing')
  expect(refusals).toEqual([
    {
      principal: 'User:ann',
      host: '10.0.0.1',
      operation: 'READ',
      resourceType: 'TOPIC',
      resourceName: 'orders',
      deniedBy: denying,
    },
    expect.objectContaining({ resourceName: 'billing', deniedBy: null }),
  ])
})

describe('ann may write to any topic', () => {
  test.each<{ why: string; acls: string[]; settings?: Settings; allowed: boolean }>([
    { why: 'no entry allows it', acls: ['ALLOW User:ann READ TOPIC LITERAL a'], allowed: false },
    {
      why: 'an entry allows one topic',
      acls: ['ALLOW User:ann WRITE TOPIC LITERAL a'],
      allowed: true,
    },
    {
      why: 'the same name is denied',
      acls: ['ALLOW User:ann WRITE TOPIC LITERAL a', 'DENY User:ann WRITE TOPIC LITERAL a'],
      allowed: false,
    },
    {
      why: 'a prefix of the name is denied',
      acls: ['ALLOW User:ann WRITE TOPIC LITERAL ab', 'DENY User:* WRITE TOPIC PREFIXED a'],
      allowed: false,
    },
    {
      why: 'only a part of the prefix is denied',
      acls: ['ALLOW User:ann WRITE TOPIC PREFIXED a', 'DENY User:* WRITE TOPIC PREFIXED ab'],
      allowed: true,
    },
    {
      why: 'only the name that equals the prefix is denied',
      acls: ['ALLOW User:ann WRITE TOPIC PREFIXED a', 'DENY User:ann WRITE TOPIC LITERAL a'],
      allowed: true,
    },
    {
      why: 'another name is denied',
      acls: ['ALLOW User:ann WRITE TOPIC LITERAL a', 'DENY User:ann WRITE TOPIC LITERAL b'],
      allowed: true,
    },
    {
      why: 'only another host is denied',
      acls: ['ALLOW User:ann WRITE TOPIC LITERAL a', 'DENY User:ann ALL TOPIC LITERAL a from ::1'],
      allowed: true,
    },
    {
      why: 'a star as a prefix is no wildcard',
      acls: ['ALLOW User:ann WRITE TOPIC PREFIXED *', 'DENY User:ann WRITE TOPIC PREFIXED *'],
      allowed: false,
    },
    {
      why: 'all names are denied',
      acls: ['ALLOW User:ann WRITE TOPIC LITERAL a', 'DENY User:ann ALL TOPIC LITERAL *'],
      allowed: false,
    },
    {
      why: 'everyone is allowed by default',
      acls: [],
      settings: { allowsWithoutAcl: true },
      allowed: true,
    },
  ])('$allowed: $why', ({ acls, settings, allowed }) => {
    const access = authorizerWith(acls.map(acl), settings).accessOf(client('ann'))
    expect(access.allowsWithAny('WRITE', 'TOPIC')).toBe(allowed)
  })
})

/** The rules of the StandardAuthorizer, applied to all entries in order. */
function naive(acls: readonly Acl[], question: Question, settings: Required<Settings>): boolean {
  const { principal, host, operation, resourceType, name } = question
  if (settings.superUsers.includes(principal)) return true
  const fitting = acls.filter(
    (each) =>
      each.resourceType === aclResourceTypes[resourceType] &&
      (each.patternType === patternTypes.PREFIXED
        ? name.startsWith(each.resourceName)
        : each.resourceName === name || each.resourceName === '*'),
  )
  const own = fitting.filter(
    (each) => [principal, 'User:*'].includes(each.principal) && ['*', host].includes(each.host),
  )
  const has = (permission: 'ALLOW' | 'DENY', operations: readonly (keyof typeof aclOperations)[]) =>
    own.some(
      (each) =>
        each.permissionType === aclPermissions[permission] &&
        operations.some((wanted) => each.operation === aclOperations[wanted]),
    )
  if (has('DENY', [operation, 'ALL'])) return false
  const implying: { [operation: string]: (keyof typeof aclOperations)[] } = {
    DESCRIBE: ['READ', 'WRITE', 'DELETE', 'ALTER'],
    DESCRIBE_CONFIGS: ['ALTER_CONFIGS'],
  }
  if (has('ALLOW', [operation, 'ALL', ...(implying[operation] ?? [])])) return true
  return fitting.length === 0 && settings.allowsWithoutAcl
}

test("the authorizer decides random entries by Kafka's rules, also after changes", () => {
  const history = fc.array(fc.tuple(fc.nat(20), fc.option(anyAcl)), { maxLength: 30 })
  fc.assert(
    fc.property(
      history,
      fc.array(anyQuestion, { minLength: 10, maxLength: 20 }),
      fc.boolean(),
      (changes, questions, allowsWithoutAcl) => {
        const settings = { superUsers: ['User:root'], allowsWithoutAcl }
        const authorizer = authorizerWith([], settings)
        const present = new Map<string, Acl>()
        for (const [id, changed] of changes) {
          authorizer.version++
          if (changed === null) {
            authorizer.acls.remove(String(id))
            present.delete(String(id))
          } else {
            authorizer.acls.add(String(id), changed)
            present.set(String(id), changed)
          }
        }
        for (const each of questions) {
          const [type, name] = each.principal.split(':')
          const access = authorizer.accessOf({
            principal: { type: type!, name: name! },
            host: each.host,
          })
          expect(access.allows(each.operation, each.resourceType, each.name)).toBe(
            naive([...present.values()], each, settings),
          )
        }
      },
    ),
    { numRuns: 500, seed: 7 },
  )
})

test('a wildcard allows some topic even if a DENY has the prefix *, until it is removed', () => {
  const authorizer = authorizerWith(
    [
      'ALLOW User:ann WRITE TOPIC LITERAL *',
      'DENY User:ann WRITE TOPIC PREFIXED *',
      // This covers the name that Kafka tries first.
      'DENY User:ann WRITE TOPIC PREFIXED hard',
    ].map(acl),
  )
  const access = authorizer.accessOf(client('ann'))
  const ask = () => (['WRITE', 'READ'] as const).map((name) => access.allowsWithAny(name, 'TOPIC'))
  expect([ask(), ask()]).toEqual([
    [true, false],
    [true, false],
  ])
  authorizer.acls.remove('0')
  authorizer.version++
  expect(ask()).toEqual([false, false])
})

test('a client’s decisions are dropped after 10,000 resources, and made again', () => {
  const refused: string[] = []
  const access = authorizerWith([]).accessOf(client('ann'), ({ resourceName }) => {
    refused.push(resourceName)
  })
  for (let index = 0; index < 10_000; index++) {
    access.allows('READ', 'TOPIC', 'first')
    access.allows('READ', 'TOPIC', `other${index}`, { quiet: true })
  }
  expect(refused).toEqual(['first', 'first'])
})

test('a client’s refusals stop filling the log after 10,000', () => {
  let count = 0
  const access = authorizerWith([]).accessOf(client('ann'), () => count++)
  for (let index = 0; index < 5001; index++) {
    for (const operation of ['READ', 'WRITE'] as const)
      access.allows(operation, 'TOPIC', `${index}`)
  }
  expect(count).toBe(10_000)
})
