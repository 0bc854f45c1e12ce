/** A rule lets a malformed request through for its handler to refuse, so the two must agree. */

import { expect, test } from 'vitest'
import { zeroUuid } from '../../src/base/uuid.ts'
import { authorizeAndHandle } from '../../src/broker/authorization/authorize.ts'
import syncGroup from '../../src/broker/handlers/sync-group.ts'
import { Authorizer } from '../../src/metadata/authorizer.ts'
import { emptyImage } from '../../src/metadata/image.ts'
import { deleteTopics } from '../../src/protocol/apis/delete-topics.ts'
import { errorName } from '../../src/protocol/errors.ts'
import { Cluster } from '../metadata/cluster.ts'

const withoutRights = {
  access: new Authorizer({ superUsers: new Set(), allowsWithoutAcl: false }).accessOf({
    principal: { type: 'User', name: 'ann' },
    host: '10.0.0.1',
  }),
  settings: { get: () => true as never },
  isFromQuorum: false,
}

test('no pair of entries in DeleteTopics deletes a topic for a client without rights', () => {
  const cluster = new Cluster().brokers(1)
  const ids = [cluster.create('t').topicId, 'unknownunknownunknownA', zeroUuid]
  const entries = ['t', 'other', null].flatMap((name) => ids.map((topicId) => ({ name, topicId })))
  for (const topics of entries.flatMap((first) => entries.map((second) => [first, second]))) {
    const request = { topics, topicNames: [], timeoutMs: 0 }
    const asked = { ...withoutRights, request, apiVersion: 6, image: cluster.image }
    authorizeAndHandle(deleteTopics, asked, (allowed) => cluster.ask(deleteTopics, allowed))
    expect(cluster.image.topicsByName.has('t'), JSON.stringify(topics)).toBe(true)
  }
})

test.each([
  [5, null, 'range', 'INCONSISTENT_GROUP_PROTOCOL'],
  [5, 'consumer', null, 'INCONSISTENT_GROUP_PROTOCOL'],
  [5, 'consumer', 'range', 'GROUP_AUTHORIZATION_FAILED'],
  [4, null, null, 'GROUP_AUTHORIZATION_FAILED'],
])(
  'SyncGroup %s with the protocol %s/%s reaches no group for a client without rights',
  async (apiVersion, protocolType, protocolName, error) => {
    const broker = { groups: { request: async () => ({ error: 'NONE' }) } }
    const request = { groupId: 'g', generationId: 1, memberId: 'm', protocolType, protocolName }
    const asked = { ...withoutRights, request, apiVersion, image: emptyImage() }
    const { errorCode } = await authorizeAndHandle(syncGroup.api, asked, (allowed) =>
      syncGroup.handle(broker as never, allowed, { apiVersion } as never),
    )
    expect(errorName(errorCode)).toBe(error)
  },
)
