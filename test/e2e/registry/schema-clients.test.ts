// @module-tag slow-file
/** Serializers of other projects use the registry of a cluster, and a second one beside it. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { startKafka } from '../../../src/library/kafka.ts'
import type { Kafka } from '../../../src/library/types.ts'
import { buildAndRunMs, schemaClients, schemaSteps } from '../../support/client-programs.ts'
import { jackdawCommand } from '../../support/jackdaw-cluster.ts'
import { end, type Running, run, start } from '../../support/processes.ts'

let kafka: Kafka
let second: Running
let urls: string[] = []
beforeAll(async () => {
  kafka = await startKafka()
  const env = { JACKDAW_HOME: kafka.home }
  second = start(jackdawCommand('jackdaw', ['schemas', 'serve', '--port', '0'], env)!)
  await second.outputs((output) => /http:\S+\n/.test(output), 60_000)
  urls = [kafka.schemaRegistryUrl, second.stdout().toString().trim()]
})
afterAll(async () => {
  await end(second, 'SIGINT')
  await kafka?.stop()
})

test.for(schemaClients)(
  '$name works with two registries at the same time',
  { timeout: buildAndRunMs },
  async ({ name, prepare }, ctx) => {
    const prepared = prepare()
    if (!prepared.ok) {
      console.warn(`skipped: ${name}: ${prepared.reason}`)
      return ctx.skip(prepared.reason)
    }
    const runs = urls.map(async (url, index) => {
      const args = [...prepared.value.args, kafka.bootstrapServers, url, `${name}-${index}`]
      const { stdout, stderr } = await run({ ...prepared.value, args }, { timeoutMs: 180_000 })
      expect(stdout.toString(), stderr.toString()).toBe(
        schemaSteps.map((step) => `ok ${step}\n`).join(''),
      )
    })
    await Promise.all(runs)
  },
)
