/**
 * Programs with client libraries of other projects use our broker over TCP, and over the unix
 * socket where they can.
 */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { buildAndRunMs, clients, failures, runClient } from '../../support/client-programs.ts'
import { type Jackdaw, startJackdaw } from '../../support/jackdaw-cluster.ts'
import { splitSlow } from '../../support/slow.ts'

let jackdaw: Jackdaw | undefined
beforeAll(async () => {
  jackdaw = await startJackdaw({
    config: { 'group.initial.rebalance.delay.ms': 0, 'jackdaw.early.fetch': 'true' },
  })
})
afterAll(() => jackdaw?.stop())

const cases = clients.flatMap((client) => [
  { client, over: 'TCP' as const },
  ...(client.unixSocket ? [{ client, over: 'the unix socket' as const }] : []),
])

/** `python/try.sh` also uses kafka-python and aiokafka. */
const slowClients = [
  'rskafka',
  'java-client-3.9',
  'java-client-2.8',
  'kafka-python',
  'kafka-python-old',
  'aiokafka',
]

describe('clients', () => {
  for (const { rows, tags } of splitSlow(cases, ({ client }) => slowClients.includes(client.name)))
    test.for(rows)(
      '$client.name works over $over',
      { tags, timeout: buildAndRunMs },
      async ({ client, over }, ctx) => {
        const prepared = client.prepare()
        if (!prepared.ok) {
          console.warn(`skipped: ${client.name}: ${prepared.reason}`)
          return ctx.skip(prepared.reason)
        }
        const { bootstrap, socket } = jackdaw!
        const where = over === 'TCP' ? bootstrap : socket
        const prefix = `${client.name}-${over === 'TCP' ? 'tcp' : 'unix'}`
        const result = await runClient(client, prepared.value, where, prefix)
        expect(failures(result), result.output).toEqual([])
      },
    )
})
