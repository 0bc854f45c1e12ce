// @module-tag slow-file
/** Tools with `--bootstrap-controller` ask our controllers and those of Apache Kafka. */
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { startApacheKafka } from '../../support/apache-cluster.ts'
import { apache } from '../../support/apache-tools.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
beforeEach(() => {
  session = newSession()
})
afterEach(() => session.end())

test('our controllers answer the tools', { timeout: 120_000 }, async () => {
  await session.sh('jackdaw start')
  await answers(join(session.home, 'run', '1.quorum'))
})

const had = apache()
test.skipIf(!had.ok)(
  `Apache Kafka's controllers answer the tools${had.ok ? '' : ` (skipped: ${had.reason})`}`,
  { timeout: 240_000 },
  async () => {
    const kafka = await startApacheKafka()
    try {
      await answers(kafka.controllers)
    } finally {
      await kafka.stop()
    }
  },
)

async function answers(controllers: string): Promise<void> {
  const { sh } = session
  // In tools that use argparse4j, the address comes before the command.
  const asked = async (command: string) => {
    const at = `--bootstrap-controller ${controllers}`
    const { code, stdout, stderr } = await sh(command.replace('AT', at))
    expect({ code, stderr }, command).toEqual({ code: 0, stderr: '' })
    return stdout
  }
  expect(await asked('cluster cluster-id AT')).toMatch(/^Cluster ID: \S+\n$/)
  expect(await asked('cluster list-endpoints AT')).toMatch(
    new RegExp(`^ID .*\n1 +${controllers.split(':')[0]} .* controller *\n$`),
  )
  expect(await asked('features AT describe')).toContain('metadata.version')
  expect(await asked('metadata-quorum AT describe --status')).toMatch(/^LeaderId: +1$/m)
  const ofBrokers = 'configs AT --entity-type brokers --entity-default'
  expect(await asked(`${ofBrokers} --alter --add-config log.retention.ms=86400000`)).toBe(
    'Completed updating default config for brokers in the cluster.\n',
  )
  expect(await asked(`${ofBrokers} --describe`)).toContain('log.retention.ms=86400000')
}
