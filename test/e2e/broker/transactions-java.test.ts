// @module-tag slow-file
/**
 * Java producers of three generations: before KIP-890, with its verification, and with its epochs.
 */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { buildAndRunMs, clients, otherProgram } from '../../support/client-programs.ts'
import { type Jackdaw, startJackdaw } from '../../support/jackdaw-cluster.ts'
import { run } from '../../support/processes.ts'

const java = clients.filter(({ name }) => name.startsWith('java-client-'))
const steps = ['both', 'fenced', 'offsets', 'slow', 'many']

describe.each([1, 3])('%i brokers', (brokers) => {
  let jackdaw: Jackdaw | undefined
  beforeAll(async () => {
    const config = {
      'group.initial.rebalance.delay.ms': 0,
      'transaction.abort.timed.out.transaction.cleanup.interval.ms': 500,
    }
    jackdaw = await startJackdaw({ config, brokers })
  })
  afterAll(() => jackdaw?.stop())

  test.for(java)('$name', { timeout: buildAndRunMs }, async (client, ctx) => {
    const prepared = client.prepare()
    if (!prepared.ok) {
      console.warn(`skipped: ${client.name}: ${prepared.reason}`)
      return ctx.skip(prepared.reason)
    }
    const program = otherProgram(prepared.value, 'transactions')
    const { stdout, stderr } = await run(
      { ...program, args: [...program.args, jackdaw!.bootstrap, `${client.name}-`] },
      { timeoutMs: 200_000 },
    )
    expect(`${stdout}${stderr}`.trim().split('\n')).toEqual(steps.map((each) => `ok ${each}`))
  })
})
