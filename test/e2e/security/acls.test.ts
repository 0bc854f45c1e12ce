// @module-tag slow-file
/**
 * Brokers with an authorizer: which users may do what, also after Kafka has served the directory.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { createAcls, describeAcls } from '../../../src/client/admin/acls.ts'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import {
  type Acl,
  aclOperations,
  aclPermissions,
  aclResourceTypes,
  patternTypes,
} from '../../../src/protocol/acls.ts'
import { metadata } from '../../../src/protocol/apis/metadata.ts'
import { errorName } from '../../../src/protocol/errors.ts'
import { apache } from '../../support/apache-tools.ts'
import { type Jackdaw, jackdawCommand, startJackdaw } from '../../support/jackdaw-cluster.ts'
import type { Kind } from '../../support/launch-node.ts'
import { type OneBroker, startOn } from '../../support/one-broker.ts'
import { run } from '../../support/processes.ts'
import { retryUntil } from '../../support/retry-until.ts'
import { createTopic } from '../../support/send-batches.ts'

const authorizer = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
}

describe('three brokers with an authorizer', () => {
  let jackdaw: Jackdaw | undefined
  afterEach(() => jackdaw?.stop())

  test('the owner may do everything, and other users what ACLs allow', {
    timeout: 120_000,
  }, async () => {
    jackdaw = await startJackdaw({ brokers: 3, config: authorizer })
    const { bootstrap, env } = jackdaw
    const say = async (line: string, { stdin = '', isOwner = false } = {}) => {
      const [tool, ...args] = line.split(' ')
      const at = isOwner ? [] : ['--bootstrap-server', bootstrap]
      const command = jackdawCommand(tool!, [...at, ...args], env)!
      const { code, stdout, stderr } = await run(command, { stdin, timeoutMs: 60_000 })
      return { code, stdout: stdout.toString(), stderr: stderr.toString() }
    }
    const create = 'topics --create --topic t --replication-factor 3'
    expect(await say(create)).toMatchObject({
      code: 1,
      stdout: expect.stringContaining('Authorization failed'),
    })
    expect(await say(create, { isOwner: true })).toMatchObject({ code: 0 })
    expect(await say('topics --list')).toMatchObject({ code: 0, stdout: '\n' })

    const allow = 'acls --add --allow-principal User:ANONYMOUS --producer --consumer'
    const added = await say(`${allow} --topic t --group g`, { isOwner: true })
    expect(added).toMatchObject({ code: 0 })
    expect(await say('topics --list')).toMatchObject({ stdout: 't\n' })
    const producer = 'console-producer --topic t --producer-property acks=all'
    expect(await say(producer, { stdin: 'a record\n' })).toMatchObject({ code: 0 })
    const consumer = 'console-consumer --topic t --from-beginning --max-messages 1 --group'
    expect(await say(`${consumer} g`)).toMatchObject({ code: 0, stdout: 'a record\n' })
    expect(await say(`${consumer} other`)).toMatchObject({
      stderr: expect.stringContaining('GroupAuthorizationException'),
    })
    expect(await say('acls --list')).toMatchObject({
      code: 1,
      stdout: expect.stringContaining('ClusterAuthorizationException'),
    })
  })
})

const had = apache()

describe.skipIf(!had.ok)('Jackdaw and Apache Kafka serve a directory with ACLs in turn', () => {
  let root = ''
  let broker: OneBroker | undefined
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'jackdaw-acls-'))
  })
  afterEach(async () => {
    await broker?.kill()
    rmSync(root, { recursive: true, force: true })
  })

  const start = async (kind: Kind) => {
    broker = await startOn(root, kind, {
      ...authorizer,
      'allow.everyone.if.no.acl.found': 'true',
    })
    return broker
  }

  const topicErrors = async ({ connection }: OneBroker) => {
    const { topics } = await connection.call(
      metadata,
      {
        topics: ['open', 'secret-1'].map((name) => ({ name })),
        allowAutoTopicCreation: false,
      },
      { version: 9 },
    )
    return Object.fromEntries(topics.map(({ name, errorCode }) => [name, errorName(errorCode)]))
  }

  const acls: readonly Acl[] = [
    { resourceName: 'secret-', patternType: patternTypes.PREFIXED, principal: 'User:ANONYMOUS' },
    { resourceName: 'other', patternType: patternTypes.LITERAL, principal: 'User:ann' },
  ].map((each) => ({
    ...each,
    resourceType: aclResourceTypes.TOPIC,
    host: '*',
    operation: aclOperations.DESCRIBE,
    permissionType: aclPermissions.DENY,
  }))

  const inCluster = async <T>({ address }: OneBroker, work: (cluster: Cluster) => Promise<T>) => {
    const cluster = new Cluster({ bootstrap: parseBootstrap(address) })
    return work(cluster).finally(() => cluster.close())
  }

  test.each([
    { first: 'jackdaw', second: 'apache' },
    { first: 'apache', second: 'jackdaw' },
  ] as const)(
    '$second enforces the ACLs that $first stored',
    { timeout: 300_000 },
    async ({ first, second }) => {
      const before = await start(first)
      for (const name of ['open', 'secret-1']) await createTopic(before.connection, name)
      // Apache's broker may confirm a topic before it lists it.
      await retryUntil(
        () => topicErrors(before),
        (errors) => Object.values(errors).every((error) => error === 'NONE'),
      )
      await inCluster(before, (cluster) => createAcls(cluster, acls))
      await before.stop()

      const after = await start(second)
      expect(await topicErrors(after)).toEqual({
        open: 'NONE',
        'secret-1': 'TOPIC_AUTHORIZATION_FAILED',
      })
      const any = { resourceType: 1, resourceName: null, patternType: 1, principal: null }
      const found = await inCluster(after, (cluster) =>
        describeAcls(cluster, { ...any, host: null, operation: 1, permissionType: 1 }),
      )
      const order = (one: Acl, other: Acl) => (one.resourceName < other.resourceName ? -1 : 1)
      expect(found.sort(order)).toEqual([...acls].sort(order))
    },
  )
})
