import { expect } from 'vitest'
import { aclText, readAcls } from '../../../src/operations/cluster-settings.ts'
import { journalTopic } from '../../../src/operations/journal-topic.ts'
import { type TestCluster, withAuthorizer } from '../simulated-clusters.ts'
import { copyTest } from './copy-test.ts'

const asSuperUser = { ...withAuthorizer, 'super.users': 'User:ANONYMOUS' }
const listAcls = async ({ cluster }: TestCluster) => (await readAcls(cluster))!.map(aclText)

copyTest(
  'a topic brings its own ACLs, and a cluster brings all',
  async ({ source, target, copy }) => {
    await source.write('t', ['a'])
    expect(await copy({ dryRun: true })).toBe(true)
    await source.addAcls('ALLOW ann READ TOPIC t', 'ALLOW ann READ GROUP g')
    expect(await copy({ one: { topic: 't', name: 'u' } })).toBe(true)
    expect(await listAcls(target)).toEqual(['allow User:ann READ on topic u'])
    expect(await copy({ one: null })).toBe(true)
    expect(await listAcls(target)).toHaveLength(3)
    expect(await copy()).toBe(true)
    await target.addAcls('ALLOW bob READ TOPIC t')
    await expect(copy()).rejects.toThrow('User:bob could read t')
  },
  { source: asSuperUser, target: asSuperUser },
)

copyTest(
  'a restricted topic only goes to an open cluster with --no-acls or as a sample',
  async ({ source, copy }) => {
    await source.write('t', ['a'])
    await source.addAcls('ALLOW ann READ TOPIC t')
    await expect(copy()).rejects.toThrow('everyone could read t')
    expect(await copy({ acls: false, dryRun: true })).toBe(true)
    expect(await copy({ isSample: true, dryRun: true })).toBe(true)
    await source.addAcls('ALLOW * READ TOPIC t')
    source.principal = 'User:ann'
    expect(await copy()).toBe(true)
  },
  { source: asSuperUser },
)

for (const [who, properties] of [
  ['nobody', {}],
  ['somebody else', { 'super.users': 'User:root' }],
] as const) {
  copyTest(
    `ACLs that would lock out the user are refused if ${who} is a super user`,
    async ({ source, target, copy }) => {
      await source.write('t', ['a'])
      await source.addAcls(
        'ALLOW ann READ TOPIC t',
        'ALLOW ann ALL TRANSACTIONAL_ID *',
        'ALLOW ann ALL CLUSTER kafka-cluster',
      )
      await expect(copy({ one: null, transactions: false })).rejects.toThrow('would lock')
      await source.commit('g', 't', 1n)
      await expect(copy({ one: null })).rejects.toThrow('would lock')
      await target.wait()
      expect([target.has('t'), await listAcls(target)]).toEqual([false, []])
    },
    { source: asSuperUser, target: { ...withAuthorizer, ...properties } },
  )
}

for (const [side, permission, error, remedy] of [
  ['old', 'DESCRIBE CLUSTER kafka-cluster', 'list the ACLs of old', { acls: false }],
  ['new', 'DESCRIBE CLUSTER kafka-cluster', 'list the ACLs of new', { acls: false }],
  ['new', 'ALTER CLUSTER kafka-cluster', 'rejected the ACLs', { acls: false }],
  ['new', 'WRITE TRANSACTIONAL_ID *', 'rejected the transaction', { isSample: true }],
  ['old', 'DESCRIBE_CONFIGS TOPIC t', 'configs of t on old', { keep: true, acls: false }],
  ['new', 'DESCRIBE_CONFIGS TOPIC t', 'configs of t on new', { configCheck: false }],
  ['new', 'ALTER_CONFIGS TOPIC t', 'The change was rejected', { configCheck: false }],
  ['old', `DESCRIBE TOPIC ${journalTopic}`, 'come back as duplicates', { again: true }],
  ['new', `DESCRIBE TOPIC ${journalTopic}`, 'not authorized to read', null],
  ['new', `CREATE TOPIC ${journalTopic}`, 'could not create', null],
] as const) {
  copyTest(
    `a copy stops without ${permission} in the ${side} cluster`,
    async ({ source, target, copy }) => {
      await source.write('t', ['a'])
      await source.addAcls('ALLOW * ALL TOPIC t')
      await target.write('t', ['own'])
      await target.deny('CREATE CLUSTER kafka-cluster')
      await (side === 'old' ? source : target).deny(permission)
      await expect(copy()).rejects.toThrow(error)
      expect(await target.readValues('t')).toEqual(['own'])
      if (remedy !== null) expect(await copy(remedy)).toBe(true)
    },
    { source: withAuthorizer, target: { ...withAuthorizer, 'log.retention.ms': '3600000' } },
  )
}
