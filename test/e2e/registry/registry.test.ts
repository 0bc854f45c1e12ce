// @module-tag slow-file
/** `jackdaw schemas serve`, as clients of a schema registry use it. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import http from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { startKafka } from '../../../src/library/kafka.ts'
import type { Kafka } from '../../../src/library/types.ts'
import { jackdawCommand } from '../../support/jackdaw-cluster.ts'
import { freePorts } from '../../support/ports.ts'
import { end, type Running, run, runChecked, start } from '../../support/processes.ts'
import { retryUntil } from '../../support/retry-until.ts'

const waitMs = 60_000

let kafka: Kafka
const registries: Running[] = []
beforeAll(async () => {
  kafka = await startKafka()
})
afterEach(async () => {
  await Promise.all(registries.splice(0).map((each) => end(each, 'SIGINT')))
})
afterAll(() => kafka?.stop())

const command = (tool: string, ...args: string[]) =>
  jackdawCommand(tool, args, { JACKDAW_HOME: kafka.home })!

interface Registry {
  readonly url: string
  readonly running: Running
}

async function startRegistry(...options: string[]): Promise<Registry> {
  const port = options.includes('--port') ? [] : ['--port', '0']
  const running = start(command('jackdaw', 'schemas', 'serve', ...port, ...options))
  registries.push(running)
  await running.outputs((output) => /http:\S+\n/.test(output), waitMs)
  return { url: /http:\S+/.exec(running.stdout().toString())![0], running }
}

interface Answer {
  readonly status: number
  readonly headers: http.IncomingHttpHeaders
  readonly bytes: Buffer
}

/** With `isOpen` the request does not end, as if more of its body was to come. */
function ask(
  { url }: Registry,
  line: string,
  { body = '', headers = {}, isOpen = false }: AskOptions = {},
): Promise<Answer> {
  const [method, path] = line.split(' ')
  return new Promise((resolve, reject) => {
    const request = http.request(url + path, { method, headers, agent: false }, (response) => {
      const chunks: Buffer[] = []
      response.on('data', (chunk) => chunks.push(chunk))
      response.on('error', reject)
      response.on('end', () => {
        const { statusCode: status = 0, headers } = response
        resolve({ status, headers, bytes: Buffer.concat(chunks) })
        if (isOpen) request.destroy()
      })
    })
    request.on('error', reject)
    if (isOpen) request.write(body)
    else request.end(body)
  })
}

interface AskOptions {
  readonly body?: string
  readonly headers?: http.OutgoingHttpHeaders
  readonly isOpen?: boolean
}

async function json(registry: Registry, line: string, body?: object) {
  const { bytes } = await ask(registry, line, body && { body: JSON.stringify(body) })
  return JSON.parse(bytes.toString())
}

/** Another name is another schema. */
const schema = (name: string) => ({
  schema: JSON.stringify({ type: 'record', name, fields: [{ name: 'id', type: 'long' }] }),
})

const register = (registry: Registry, subject: string, name = subject) =>
  json(registry, `POST /subjects/${subject}/versions`, schema(name))

test('a registry that starts again has all schemas', async () => {
  const first = await startRegistry()
  expect(await json(first, 'GET /subjects')).toEqual([])
  const registered = await register(first, 'orders-value', 'Order')
  expect(registered).toMatchObject({ id: 1, version: 1 })
  await json(first, 'PUT /config/orders-value', { compatibility: 'FULL' })
  const describe = ['--describe', '--topic', '_schemas', '--output', 'json']
  const { stdout } = await runChecked(command('topics', ...describe))
  expect(JSON.parse(stdout.toString())).toMatchObject([
    { partitionCount: 1, configs: { 'cleanup.policy': 'compact' } },
  ])

  expect((await end(first.running, 'SIGINT')).code).toBe(130)
  await kafka.stop(1)
  await kafka.start(1)
  const second = await startRegistry()
  expect(await json(second, 'GET /schemas/ids/1')).toMatchObject(schema('Order'))
  expect(await json(second, 'GET /config/orders-value')).toEqual({ compatibilityLevel: 'FULL' })
  expect(await register(second, 'orders-value', 'Order')).toMatchObject({ id: 1, version: 1 })
})

test('a registration whose registry was killed before the answer counts once', async () => {
  const [port] = await freePorts(1)
  const killed = await startRegistry('--port', String(port))
  const { id } = await register(killed, 'before')
  const { length: countBefore } = await kafka.records('_schemas')
  const late = await kafka.fail({ api: 'Produce', topic: '_schemas', delayMs: 5000 })
  const unanswered = register(killed, 'cut').catch((error) => error)
  await retryUntil(late.hits, (hits) => hits === 1)
  // The registry stands still while the broker writes the record.
  killed.running.child.kill('SIGSTOP')
  await retryUntil(
    () => kafka.records('_schemas'),
    ({ length }) => length > countBefore,
  )
  killed.running.child.kill('SIGKILL')
  expect(await unanswered).toBeInstanceOf(Error)

  const next = await startRegistry('--port', String(port))
  expect(await json(next, 'GET /subjects/cut/versions')).toEqual([1])
  expect(await register(next, 'after')).toMatchObject({ id: id + 2 })
  expect(await register(next, 'cut')).toMatchObject({ id: id + 1, version: 1 })
})

test('registries of one cluster give no id twice, also after the leader was killed', async () => {
  const [leader, other] = [await startRegistry(), await startRegistry()]
  const { id: first } = await register(leader, 'first')
  const names = Array.from({ length: 20 }, (_, index) => `both${index}`)
  const answers = await Promise.all(
    names.map((name, index) => register(index % 2 === 0 ? leader : other, name)),
  )
  const ids = answers.map(({ id }) => id).sort((a, b) => a - b)
  expect(ids).toEqual(names.map((_, index) => first + 1 + index))
  expect(await json(leader, 'GET /subjects?subjectPrefix=both')).toHaveLength(names.length)

  leader.running.child.kill('SIGKILL')
  await leader.running.finished
  expect(await register(other, 'last')).toMatchObject({ id: first + names.length + 1 })
})

test('after a rollback no other schema gets an id that clients may still know', async () => {
  const registry = await startRegistry()
  await register(registry, 'kept')
  await kafka.checkpoint()
  const { id } = await register(registry, 'undone')
  await kafka.rollback()
  expect(await json(registry, 'GET /subjects?subjectPrefix=undone')).toEqual([])
  expect(await register(registry, 'later')).toMatchObject({ id: id + 1 })
})

test('a registry whose topic was deleted begins again, with ids of its own', async () => {
  const registry = await startRegistry()
  const { id } = await register(registry, 'gone')
  await runChecked(command('topics', '--delete', '--topic', '_schemas'))
  await retryUntil(
    () => json(registry, 'GET /subjects'),
    (subjects) => subjects.length === 0,
  )
  expect(await register(registry, 'new')).toMatchObject({ id: id + 1, version: 1 })
  expect(await kafka.records('_schemas')).toHaveLength(1)
})

test('jackdaw schemas registers a file, and refuses one that breaks readers', async () => {
  const { url } = await startRegistry()
  const folder = mkdtempSync(join(tmpdir(), 'jackdaw-schemas-'))
  const order = { type: 'record', name: 'Order', fields: [{ name: 'id', type: 'long' }] }
  const price = { name: 'price', type: 'double' }
  const write = (name: string, content: object) => {
    writeFileSync(join(folder, name), JSON.stringify(content))
    return join(folder, name)
  }
  const schemas = (...words: string[]) => run(command('jackdaw', 'schemas', ...words))
  const subject = ['--subject', 'files-value']
  try {
    const [first, broken] = [
      write('order.avsc', order),
      write('broken.avsc', { ...order, fields: [...order.fields, price] }),
    ]
    const registered = await schemas('register', first, ...subject, '--registry', url)
    expect(registered.stdout.toString()).toMatch(
      /^registered under files-value as version 1, with id \d+\n$/,
    )
    const checked = await schemas('--registry', url, 'check', broken, ...subject)
    expect(checked.code).toBe(1)
    expect(checked.stdout.toString()).toContain('version 1: Field `price` has no default')
    expect((await schemas('check', first, ...subject, '--registry', url)).code).toBe(0)
    const shown = await schemas('show', 'files-value', '--registry', url)
    expect(JSON.parse(shown.stdout.toString())).toEqual(order)
    const listed = await schemas('--registry', url)
    expect(listed.stdout.toString()).toMatch(/^files-value +AVRO +1 +BACKWARD$/m)
  } finally {
    rmSync(folder, { recursive: true })
  }
})

test('with --read-only a registry answers and changes nothing', async () => {
  await register(await startRegistry(), 'shown')
  const registry = await startRegistry('--read-only')
  expect(await json(registry, 'GET /subjects/shown/versions')).toEqual([1])
  expect(await register(registry, 'shown')).toMatchObject({ version: 1 })
  expect(await register(registry, 'unknown')).toMatchObject({ error_code: 42205 })
  expect(await json(registry, 'DELETE /subjects/shown')).toMatchObject({ error_code: 42205 })
})

test('the server compresses, keeps request ids, and refuses web pages and huge bodies', async () => {
  const registry = await startRegistry()
  const { port } = new URL(registry.url)
  const headers = { 'accept-encoding': 'gzip', 'x-request-id': 'mine' }
  const packed = await ask(registry, 'GET /schemas/types', { headers })
  expect(packed.headers).toMatchObject({ 'content-encoding': 'gzip', 'x-request-id': 'mine' })
  expect(JSON.parse(gunzipSync(packed.bytes).toString())).toContain('AVRO')
  const plain = await ask(registry, 'GET /', { headers: { 'accept-encoding': 'gzip;q=0' } })
  expect(plain.bytes.toString()).toBe('{}')
  expect(plain.headers['x-request-id']).toMatch(/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/)

  const refused: [number, AskOptions][] = [
    [403, { headers: { origin: 'http://example.com' } }],
    [403, { headers: { origin: registry.url } }],
    [403, { headers: { host: `example.com:${port}` } }],
    [200, { headers: { host: `localhost:${port}` } }],
    [413, { headers: { 'content-length': 2 ** 40 }, body: '{', isOpen: true }],
    [413, { body: ' '.repeat(17 * 1024 * 1024), isOpen: true }],
  ]
  for (const [status, options] of refused) {
    const answer = await ask(registry, 'POST /', options)
    expect({ options, status: answer.status }).toEqual({ options, status })
    expect(Object.keys(answer.headers).filter((name) => name.startsWith('access'))).toEqual([])
  }
})
