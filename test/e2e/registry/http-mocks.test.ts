/** The library reads records with a schema in a process whose HTTP requests a mock intercepts. */
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { startKafka } from '../../../src/library/kafka.ts'
import type { Kafka } from '../../../src/library/types.ts'
import { SchemaRegistry } from '../../../src/registry/client/schema-registry.ts'
import { mockHttp } from '../../support/http-mock.ts'
import { extendTimeouts } from '../../support/pauses.ts'
import { hangTimeoutMs } from '../../support/until.ts'

/** Its first five bytes look like the ID of a schema. */
const binary = Buffer.of(0, 0, 0, 9, 9, 1)

let kafka: Kafka
beforeAll(async () => {
  kafka = await startKafka()
  const fields = [{ name: 'amount', type: 'int' }]
  const schema = JSON.stringify({ type: 'record', name: 'Order', fields })
  const registry = new SchemaRegistry([{ url: kafka.schemaRegistryUrl }], {
    timeoutMs: hangTimeoutMs,
  })
  const content = { schema, schemaType: 'AVRO' as const, references: [] }
  const { id } = await registry.register('orders-value', content)
  await kafka.produce('orders', [{ value: Buffer.of(0, 0, 0, 0, id, 14) }, { value: binary }])
})
afterAll(() => kafka?.stop())

function spyOnWarnings() {
  const spy = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  onTestFinished(() => spy.mockRestore())
  return spy
}

test('a record is decoded if the mock lets requests to the registry through', async () => {
  extendTimeouts()
  const warn = spyOnWarnings()
  mockHttp((address) => `http://${address}` === kafka.schemaRegistryUrl)
  const [order, other] = await kafka.records('orders')
  expect([order!.json(), other!.valueBytes]).toEqual([{ amount: 7 }, binary])
  expect(() => other!.json()).toThrow(/^Unexpected token/)
  expect(warn).not.toHaveBeenCalled()
})

test('a read warns once, and json() names the registry, if the mock blocks it', async () => {
  extendTimeouts()
  const warn = spyOnWarnings()
  mockHttp(() => false)
  await kafka.records('orders')
  const [order, other] = await kafka.records('orders')
  const reason = `the schema registry failed: ${kafka.schemaRegistryUrl} cannot be used: blocked`
  expect(warn.mock.calls).toEqual([[expect.stringContaining(reason), 'JackdawWarning']])
  expect(() => order!.json()).toThrow(reason)
  expect(other!.valueBytes).toEqual(binary)
})
