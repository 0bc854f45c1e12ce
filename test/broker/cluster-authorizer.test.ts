/** A connected client's rights follow the committed metadata. */
import { expect, test } from 'vitest'
import { ClusterAuthorizer } from '../../src/broker/authorization/cluster-authorizer.ts'
import { emptyDelta, type MetadataDelta } from '../../src/metadata/delta.ts'
import { emptyImage } from '../../src/metadata/image.ts'
import {
  aclOperations,
  aclPermissions,
  aclResourceTypes,
  patternTypes,
} from '../../src/protocol/acls.ts'
import { listeningLogger } from '../log/support.ts'

function createAuthorizer() {
  const logger = listeningLogger()
  const settings = { superUsers: new Set(['User:root']), allowsWithoutAcl: false }
  const authorizer = new ClusterAuthorizer(settings, logger)
  const connect = (name: string) => {
    const access = authorizer.accessOf({
      principal: { type: 'User', name },
      clientHost: '10.0.0.1',
    })
    return () => access.allows('READ', 'TOPIC', 't')
  }
  return { authorizer, logger, connect }
}

const acl = {
  principal: 'User:ann',
  host: '*',
  operation: aclOperations.READ,
  resourceType: aclResourceTypes.TOPIC,
  patternType: patternTypes.LITERAL,
  resourceName: 't',
}

test.each(['batch', 'snapshot'])('ACLs that a %s adds or removes apply at once', (source) => {
  const { authorizer, logger, connect } = createAuthorizer()
  const image = emptyImage()
  let commit = (_delta: MetadataDelta): void => {}
  authorizer.follow({
    image,
    onCommitted(listener) {
      commit = listener
      return () => {}
    },
  })
  const mayRead = connect('ann')
  const toggle = (id: 'ALLOW' | 'DENY') => {
    const permissionType = aclPermissions[id]
    if (!image.acls.delete(id)) image.acls.set(id, { ...acl, id, permissionType })
    commit({
      ...emptyDelta(),
      ...(source === 'batch' ? { acls: new Set([id]) } : { snapshot: true }),
    })
    return mayRead()
  }
  const decisions = [toggle('ALLOW'), toggle('DENY'), toggle('DENY'), toggle('ALLOW')]
  expect(decisions).toEqual([true, false, true, false])
  // Neither other metadata nor new connections repeat a refusal in the log.
  commit(emptyDelta())
  expect([connect('root')(), connect('ann')()]).toEqual([true, false])
  expect(logger.lines).toEqual([
    expect.stringContaining('denied by an ACL'),
    expect.stringContaining('no ACL allows it'),
  ])
})

test('other nodes are super users only while they are trusted', () => {
  const { authorizer, connect } = createAuthorizer()
  const clients = ['root', 'node', 'ann'].map(connect)
  for (const trusted of [null, 'User:node', null]) {
    authorizer.trustNodes(trusted)
    expect(clients.map((mayRead) => mayRead())).toEqual([true, trusted !== null, false])
  }
})

test('the authorizer remembers at most 10,000 clients', () => {
  const { logger, connect } = createAuthorizer()
  const countRefusals = () => {
    expect(connect('ann')()).toBe(false)
    return logger.lines.length
  }
  expect(countRefusals()).toBe(1)
  for (let index = 1; index < 10_000; index++) connect(`user${index}`)
  expect(countRefusals()).toBe(1)
  connect('one more')
  expect(countRefusals()).toBe(2)
})
