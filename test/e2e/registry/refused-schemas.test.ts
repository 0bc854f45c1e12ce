/** A user who may not describe `_schemas` is never told that there are no schemas. */
import { createServer } from 'node:http'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { listenOnLoopback } from '../../support/private-network.ts'
import { newSession } from '../session.ts'

const [owner, user] = [newSession(), newSession()]
let address: string
let registryUrl: string

beforeAll(async () => {
  const started = await owner.sh(
    `jackdaw start --override authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer &&
    echo '"int"' > n.avsc && jackdaw produce orders 7 --schema n.avsc && jackdaw produce plain text &&
    jackdaw acls --add --allow-principal User:ANONYMOUS --operation All --topic orders --topic plain --group '*'`,
  )
  expect(started.code, started.stderr).toBe(0)
  registryUrl = /http:\S+/.exec(started.stdout)![0]
  address = (await owner.status()).brokers[0]!.address
  await user.sh('jackdaw start --brokers 1')
})
afterAll(() => Promise.all([owner.end(), user.end()]))

const refusal = "you aren't authorized to describe _schemas"
const copy = (words: string) =>
  user.sh(`jackdaw copy ${words} --from-bootstrap-server ${address} --no-acls --no-groups`)

test('export prints the topics, names those with unknown schemas, and fails', async () => {
  expect(await user.sh(`jackdaw export --bootstrap-server ${address}`)).toEqual({
    code: 1,
    stdout: expect.stringContaining('orders:'),
    stderr: expect.stringContaining(`schemas of orders, schemas of plain: ${refusal}`),
  })
})

test('export does the same if the registry of SCHEMA_REGISTRY_URL answers 401', async () => {
  const server = await listenOnLoopback(
    createServer((_, response) => response.writeHead(401).end()),
  )
  onTestFinished(server.close)
  const variable = `SCHEMA_REGISTRY_URL=http://127.0.0.1:${server.port}`
  expect(await user.sh(`${variable} jackdaw export --bootstrap-server ${address}`)).toEqual({
    code: 1,
    stdout: expect.stringMatching(/orders:.*missing:.*part: schemas\s+reason: denied/s),
    stderr: expect.stringMatching(/schemas of orders.*requires authentication/),
  })
})

test('export through a profile succeeds without the schemas, if _schemas is hidden', async () => {
  const line = `jackdaw clusters add hiding ${address} > /dev/null; jackdaw export --cluster hiding`
  expect(await user.sh(line)).toMatchObject({ code: 0, stdout: expect.stringContaining('orders:') })
})

test("apply --plan doesn't take a schema for new", async () => {
  const file = `echo '"int"' > n.avsc; echo '{topics: {orders: {schema: n.avsc}}}' > t.yaml`
  const planned = await user.sh(`${file}; jackdaw apply t.yaml --plan -b ${address}`)
  expect(planned).toEqual({ code: 1, stdout: '', stderr: expect.stringContaining(refusal) })
})

test.each(['orders --yes', '--all --no-quotas --yes', 'plain --verify'])(
  'copy %s refuses, and names --no-schemas',
  async (words) => {
    const { code, stderr } = await copy(words)
    expect([code, stderr]).toEqual([1, expect.stringContaining(refusal)])
    expect(stderr).toContain('--no-schemas')
  },
)

test('copy warns about a topic whose records have no schema IDs, and copies it', async () => {
  expect(await copy('plain --yes')).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('no schemas are copied'),
  })
  expect(await copy('orders --no-schemas --yes')).toMatchObject({ code: 0 })
})

test('copy refuses if the registry hides the subjects of a topic from its user', async () => {
  await owner.sh('jackdaw produce payroll 7 --schema n.avsc')
  // With a login, the owner is an ordinary caller.
  const url = registryUrl.replace('//', '//ann:pw@')
  const words = `payroll --from-registry ${url} --to-bootstrap-server ${(await user.status()).brokers[0]!.address}`
  expect(await owner.sh(`jackdaw copy ${words} --no-acls --yes`)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('hides the schemas of payroll'),
  })
})
