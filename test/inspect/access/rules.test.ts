import { expect, test } from 'vitest'
import {
  aclOf,
  listWarnings,
  type RuleRequest,
  ruleOf,
  rulesFor,
  ruleText,
} from '../../../src/inspect/access/rules.ts'

const form: RuleRequest = {
  ...{ principal: 'alice', host: '', purpose: 'allow', name: 'orders', group: '' },
  ...{ type: 'TOPIC', operation: 'READ' },
}

test.each<[string, Partial<RuleRequest>, string[]]>([
  ['one operation', {}, ['User:alice may read topic orders.']],
  [
    'a producer',
    { purpose: 'produce', type: 'GROUP' },
    ['write to', 'describe', 'create'].map((verb) => `User:alice may ${verb} topic orders.`),
  ],
  [
    'a consumer',
    { purpose: 'consume', group: 'billing' },
    [
      'User:alice may read topic orders.',
      'User:alice may describe topic orders.',
      'User:alice may read group billing.',
    ],
  ],
  [
    'a prefix that is denied from one address',
    { purpose: 'deny', name: 'shop.*', host: ' 127.0.0.1 ', operation: 'ALL' },
    [
      'User:alice from 127.0.0.1 may not perform any operation on any topic with the prefix "shop.".',
    ],
  ],
  ['all users and all names', { principal: '*', name: '*' }, ['All users may read any topic.']],
  [
    'the cluster, which needs no name, and a principal with its type',
    { principal: 'Group:ops', type: 'CLUSTER', name: '', operation: 'ALTER_CONFIGS' },
    ['Group:ops may alter the configs of the cluster.'],
  ],
  [
    'an existing user with a colon in its name',
    { principal: 'team:ci', purpose: 'deny' },
    ['User:team:ci may not read topic orders.'],
  ],
  ['blanks around the colon', { principal: 'User : bob' }, ['User:bob may read topic orders.']],
  ['no user', { principal: ' ' }, []],
  ['no topic', { name: '' }, []],
  ['a consumer without a group', { purpose: 'consume' }, []],
])('the form for ACLs says what it adds: %s', (_, given, texts) => {
  expect(rulesFor({ ...form, ...given }, ['team:ci']).map(ruleText)).toEqual(texts)
})

test("a rule has the numbers of Kafka's protocol, and comes back from them", () => {
  const [rule] = rulesFor({ ...form, purpose: 'deny', type: 'GROUP', name: 'b*' }, [])
  expect(aclOf(rule!)).toEqual({
    ...{ principal: 'User:alice', host: '*', permissionType: 2, operation: 3 },
    ...{ resourceType: 3, resourceName: 'b', patternType: 4 },
  })
  expect(ruleOf(aclOf(rule!))).toEqual(rule)
})

const exact = /^A user's name is matched exactly/

test.each<[Partial<RuleRequest>, RegExp | null]>([
  [{ principal: 'alice, bob' }, exact],
  [{ principal: 'User:alice bob' }, exact],
  [{ principal: 'al*' }, exact],
  [{ principal: 'User:' }, /^"User:" matches no user/],
  [{ principal: 'alice, User:bob' }, /^"alice, User:bob" matches no user/],
  [{ principal: 'User:CN=*,OU=ops' }, exact],
  [{ type: 'GROUP', name: 'eu-*-tills' }, /^The \* in "eu-\*-tills" only matches a \*/],
  [{ type: 'TRANSACTIONAL_ID', name: '*pay*' }, /^The \* in "\*pay"/],
  [{ purpose: 'consume', group: '*-tills' }, /in the group's name/],
  [{ principal: '*', type: 'GROUP', name: '*' }, null],
  [{ principal: 'User:*', type: 'GROUP', name: 'eu-*' }, null],
  [{ principal: 'night shift' }, null],
  [{ principal: 'User:CN=gwen,OU=Night Shift' }, null],
  [{ principal: 'User:arn:aws:iam::123456789012:role/shop' }, null],
  [{ principal: 'Group:ops' }, null],
  [{ type: 'GROUP', name: 'a, b' }, null],
])('the form warns about %j with %s', (given, warning) => {
  const [request, users] = [{ ...form, ...given }, ['night shift']]
  const warnings = listWarnings(request, rulesFor(request, users), users)
  expect(warnings).toEqual(warning === null ? [] : [expect.stringMatching(warning)])
})
