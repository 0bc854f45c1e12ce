/** A rule lets a malformed request through for its handler to refuse, so the two must agree. */
import { expect, test } from 'vitest'
import { zeroUuid } from '../../src/base/uuid.ts'
import { authorizeAndHandle } from '../../src/broker/authorization/authorize.ts'
import { Authorizer } from '../../src/metadata/authorizer.ts'
import { deleteTopics } from '../../src/protocol/apis/delete-topics.ts'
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
