// @module-tag slow-file
/** Jackdaw and Apache Kafka serve one directory with users and ACLs in turn. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, expect, test } from 'vitest'
import { createAcls } from '../../../src/client/admin/acls.ts'
import { alterUserScramCredentials } from '../../../src/client/admin/scram.ts'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import {
  aclOperations,
  aclPermissions,
  aclResourceTypes,
  patternTypes,
} from '../../../src/protocol/acls.ts'
import { metadata } from '../../../src/protocol/apis/metadata.ts'
import { scram } from '../../../src/security/sasl/scram.ts'
import { logIn } from '../../broker/support/secured-server.ts'
import { type ApacheCluster, startApacheKafka } from '../../support/apache-cluster.ts'
import { apache } from '../../support/apache-tools.ts'
import { type OneBroker, startOn } from '../../support/one-broker.ts'
import { freePorts } from '../../support/ports.ts'
import { retryUntil } from '../../support/retry-until.ts'
import { createTopic } from '../../support/send-batches.ts'

const root = mkdtempSync(join(tmpdir(), 'jackdaw-users-'))
let ours: OneBroker | undefined
let theirs: ApacheCluster | undefined
afterEach(async () => {
  await ours?.kill()
  await theirs?.stop()
  rmSync(root, { recursive: true, force: true })
})

const mechanism = 'SCRAM-SHA-256'
const module = 'org.apache.kafka.common.security.scram.ScramLoginModule required;'
const authorizer = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
}
const security = {
  ...authorizer,
  'listener.name.named.sasl.enabled.mechanisms': mechanism,
  'listener.name.named.scram-sha-256.sasl.jaas.config': module,
}

/** Adds a user who may read the topic with the user's name. */
async function addUser(address: string, user: string): Promise<void> {
  const cluster = new Cluster({ bootstrap: parseBootstrap(address) })
  const upsertions = [{ mechanism, iterations: 4096, password: `of ${user}` } as const]
  await alterUserScramCredentials(cluster, { user, deletions: [], upsertions })
  const acl = {
    resourceType: aclResourceTypes.TOPIC,
    resourceName: user,
    patternType: patternTypes.LITERAL,
    principal: `User:${user}`,
    host: '*',
    operation: aclOperations.READ,
    permissionType: aclPermissions.ALLOW,
  }
  await createAcls(cluster, [acl])
  cluster.close()
}

const users = ['alice', 'bob']

/** Logs in and describes the topics of all users. Returns null if the login fails. */
async function topicsSeenBy(username: string, address: string): Promise<string[] | null> {
  const [at] = parseBootstrap(address)
  const login = scram(mechanism, { username, password: `of ${username}` }, 'fyko+d2lbbFgONRv')
  const connection = await logIn({ address: at! }, login).catch(() => null)
  if (connection === null) return null
  const request = { topics: users.map((name) => ({ name })), allowAutoTopicCreation: false }
  const { topics } = await connection.call(metadata, request, { version: 9 })
  connection.close()
  return topics.flatMap(({ name, errorCode }) => (errorCode === 0 ? [name!] : []))
}

/** Waits, because a broker applies new users and ACLs a moment after the controller. */
async function expectOwnTopic(username: string, address: string): Promise<void> {
  const seen = await retryUntil(
    () => topicsSeenBy(username, address),
    (topics) => topics !== null && topics.length > 0,
  )
  expect(seen).toEqual([username])
}

test.skipIf(!apache().ok)(
  'users can log in at the other broker, which enforces the same ACLs',
  { timeout: 300_000 },
  async () => {
    const [plain, named] = await freePorts(2)
    const address = `127.0.0.1:${named}`
    const listeners = {
      ...security,
      listeners: `PLAINTEXT://127.0.0.1:${plain},NAMED://${address}`,
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,NAMED:SASL_PLAINTEXT',
    }
    ours = await startOn(root, 'jackdaw', authorizer)
    for (const name of users) await createTopic(ours.connection, name)
    await addUser(ours.address, 'alice')
    await ours.stop()
    ours = undefined
    theirs = await startApacheKafka({
      dataDirectory: root,
      listeners: { NAMED: 'SASL_PLAINTEXT' },
      config: security,
    })
    await expectOwnTopic('alice', theirs.listeners.NAMED!)
    await addUser(theirs.bootstrap, 'bob')
    await expectOwnTopic('bob', theirs.listeners.NAMED!)
    await theirs.stopBroker(1)
    ours = await startOn(root, 'jackdaw', listeners)
    await expectOwnTopic('alice', address)
    await expectOwnTopic('bob', address)
  },
)
