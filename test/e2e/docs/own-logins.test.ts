/** Runs the testing guide's recipe for a suite with its own users and key store. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { issue, pkcs12 } from '../../support/certificates.ts'
import { requireKafkaJs } from '../../support/kafkajs-script.ts'
import { freePorts } from '../../support/ports.ts'
import { projectRoot } from '../../support/project.ts'
import { newSession } from '../session.ts'

const loginFile = `KafkaServer {
  org.apache.kafka.common.security.plain.PlainLoginModule required user_anna="anna-secret";
  org.apache.kafka.common.security.scram.ScramLoginModule required;
};`

/** Stands in for `npm test`, and prints how each login ends. */
const createSuite = (port: number, authority: string) => `#!/usr/bin/env node
${requireKafkaJs}
async function logIn(mechanism, username, password) {
  const admin = new Kafka({
    brokers: ['localhost:${port}'],
    ssl: { ca: [${JSON.stringify(authority)}] },
    sasl: { mechanism, username, password },
    connectionTimeout: 30000,
    retry: { retries: 0 },
    logLevel: 0,
  }).admin()
  const cluster = await admin.connect().then(() => admin.describeCluster()).catch((error) => error)
  console.log(username, cluster.brokers?.map(({ host, port }) => host + ':' + port).join() ?? cluster.name)
  await admin.disconnect()
}
logIn('plain', 'anna', 'anna-secret')
  .then(() => logIn('scram-sha-512', 'bob', 'bob-secret'))
  .then(() => logIn('plain', 'anna', 'wrong'))`

test("a suite's own users log in over TLS with the guide's recipe", async () => {
  const { sh, env, folder, end } = newSession()
  onTestFinished(end)
  const guide = readFileSync(join(projectRoot, 'docs', 'guides', 'testing.md'), 'utf8')
  const recipe = /^### With your own logins$.*?^```sh\n(.*?)^```/ms.exec(guide)![1]!
  const [plainPort, securePort] = (await freePorts(2)) as [number, number]
  const { key, certificate } = issue('broker', null, { names: ['localhost'] })
  writeFileSync(join(folder, 'server.keystore.jks'), pkcs12(key, [certificate], 'store-secret'))
  writeFileSync(join(folder, 'server-jaas.conf'), loginFile)
  mkdirSync(join(folder, 'bin'))
  writeFileSync(join(folder, 'bin', 'npm'), createSuite(securePort, certificate), { mode: 0o755 })
  env.PATH = `${join(folder, 'bin')}${delimiter}${env.PATH}`

  const { stdout, ...ended } = await sh(
    recipe.replace(':9092', `:${plainPort}`).replace(':9093', `:${securePort}`),
  )

  expect(ended).toEqual({ code: 0, stderr: '' })
  expect(stdout.trimEnd().split('\n').slice(-3)).toEqual([
    `anna localhost:${securePort}`,
    `bob localhost:${securePort}`,
    'anna KafkaJSSASLAuthenticationError',
  ])
})
