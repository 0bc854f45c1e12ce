import { expect, test } from 'vitest'
import { freePorts } from './support/ports.ts'

test('two users of the port allocator never get the same port, or an ephemeral one', async () => {
  // The query string loads a second instance of the module, which simulates another process.
  const other = await import(`./support/ports.ts?${'other'}`)
  const ports = (await Promise.all([freePorts(60), other.freePorts(60), freePorts(5)])).flat()
  expect(new Set(ports).size).toBe(125)
  expect(ports.filter((port) => port < 10_000 || port >= 32_768)).toEqual([])
})
