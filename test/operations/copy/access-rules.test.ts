import { expect, test } from 'vitest'
import { aclOf, type Operation } from '../../../src/inspect/access/rules.ts'
import {
  findExposure,
  findLostPermissions,
  narrowAcls,
} from '../../../src/operations/copy/access-rules.ts'

/** `+ann:READ:pay*@host` allows ann to read topics with a prefix. The topic defaults to `pay`. */
const parseAcls = (text: string) =>
  [...text.matchAll(/([+-])([\w*]+):(\w+)(?::(\w+)(\*)?)?(?:@(\S+))?/g)].map(
    ([, sign, user, operation, name = 'pay', prefix, host = '*']) =>
      aclOf({
        ...{ principal: `User:${user}`, host, isAllowed: sign === '+', type: 'TOPIC' },
        ...{ operation: operation as Operation, name, isPrefix: prefix !== undefined },
      }),
  )

/** The first word is the default: `none` has no authorizer. */
const parsePolicy = (text: string) => ({
  topic: 'pay',
  acls: text === 'none' ? null : parseAcls(text),
  allowsWithoutAcl: text.startsWith('hidden') ? null : !text.startsWith('closed'),
})

test.each([
  ['none', 'none', null],
  ['open', 'none', null],
  ['closed', 'none', 'everyone'],
  ['closed', 'open', 'everyone'],
  ['closed', 'hidden', 'everyone'],
  ['hidden', 'closed', null],
  ['hidden', 'hidden', 'everyone?'],
  ['open +ann:READ', 'open', 'everyone'],
  ['open +ann:READ', 'open +ann:READ', null],
  ['open +ann:READ', 'open +ann:READ +bob:ALL:p*', 'User:bob'],
  ['open +ann:READ', 'open +ann:READ +bob:WRITE', null],
  ['open +ann:READ', 'open +ann:READ +mover:READ', null],
  ['open +ann:READ', 'open +ann:READ +ANONYMOUS:READ', 'User:ANONYMOUS'],
  ['open +ann:READ@10.0.0.1', 'open +ann:READ', 'User:ann'],
  ['closed +*:READ', 'none', null],
  ['closed +*:READ -bob:READ', 'none', 'User:bob'],
  ['closed +*:READ -*:READ@10.0.0.1', 'none', 'everyone from 10.0.0.1'],
])('a copy from "%s" to "%s" exposes the topic to %s', (source, target, expected) => {
  const exposure = findExposure(parsePolicy(source), parsePolicy(target), 'User:mover')
  expect(exposure && exposure.readers.join() + (exposure.isCertain ? '' : '?')).toBe(expected)
})

test.each([
  ['open', '+ann:READ', 'WRITE,DESCRIBE'],
  ['hidden', '+ann:READ:p*', 'WRITE,DESCRIBE'],
  ['closed', '+ann:READ', ''],
  ['open', '+ann:READ:other', ''],
  ['open', '+ann:READ +mover:WRITE', ''],
  ['open', '+*:READ', 'WRITE'],
  ['open', '+mover:ALL@10.0.0.1', 'WRITE,DESCRIBE'],
  ['open +mover:ALL', '+ann:READ', ''],
  ['closed +mover:ALL', '-*:WRITE', 'WRITE'],
  ['closed +mover:ALL', '-bob:ALL', ''],
])('in a target that is "%s", adding "%s" costs the copier "%s"', (target, added, expected) => {
  const needs = (['WRITE', 'DESCRIBE'] as const).map(
    (operation) => ({ operation, type: 'TOPIC', name: 'pay' }) as const,
  )
  const lost = findLostPermissions(parsePolicy(target), parseAcls(added), 'User:mover', needs)
  expect(lost.map(({ operation }) => operation).join()).toBe(expected)
})

test('the ACLs of one topic follow its new name and affect no other topic', () => {
  expect(narrowAcls(parseAcls('+ann:READ:p* -bob:ALL +eve:READ:other'), 'pay', 'copy')).toEqual(
    parseAcls('+ann:READ:copy -bob:ALL:copy'),
  )
})
