/**
 * Writes that fail on real sockets and pipes. Their input is endless, so a command that waited for
 * each line or buffer would never end. `cli/tools/console-producer/outages.test.ts` has the full table.
 */
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { end } from '../../../support/processes.ts'
import { until } from '../../../support/until.ts'
import { newSession, type Session } from '../../session.ts'
import { untilEnd } from '../../waits.ts'

const overrides = [
  'auto.create.topics.enable=false',
  'allow.everyone.if.no.acl.found=true',
  'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
]
const startBroker = `jackdaw start --no-registry --override ${overrides.join(' --override ')}`
const endless = `yes ${'x'.repeat(100)} |`
let session: Session
let address: string

async function run(line: string) {
  const { code, stdout, stderr } = await session.sh(line)
  expect(code, `${line}\n${stderr}`).toBe(0)
  return stdout
}

function start(line: string) {
  const running = session.start(line, { keepStdinOpen: true })
  onTestFinished(async () => void (await end(running, 'SIGKILL')))
  return running
}

beforeAll(async () => {
  session = newSession()
  await run(`${startBroker} && jackdaw topics create secret orders late`)
  await run('acls --add --deny-principal User:ANONYMOUS --operation All --topic secret')
  address = /127\.0\.0\.1:\d+/.exec(await run('jackdaw status'))![0]
})
afterAll(() => session.end())

test.each([
  { why: 'the topic is missing', line: 'jackdaw produce nowhere --max-block-ms 1000' },
  { why: 'the topic is missing', line: 'console-producer --topic nowhere --max-block-ms 1000' },
  { why: 'the topic is denied', line: 'jackdaw produce secret -b ADDRESS --max-block-ms 9000000' },
  {
    why: 'the broker is down',
    line: 'jackdaw produce orders -b "$PWD/no.sock" --max-block-ms 1000',
  },
])('$line ends if $why', async ({ line }) => {
  expect(await session.sh(`${endless} ${line.replace('ADDRESS', address)}`)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('. Nothing was sent.\n'),
  })
})

test('a write ends after its broker is killed, and another one waits for the restart', async () => {
  const impatient = '--command-property delivery.timeout.ms=10000'
  const doomed = start(
    `{ echo first; read _; yes ${'x'.repeat(100)}; } | console-producer --topic orders ${impatient}`,
  )
  await untilEnd(session, 'orders', 1)
  await run('jackdaw kill 1')
  doomed.child.stdin!.write('\n')
  const patient = start(`seq 1000 | jackdaw produce late -b ${address} --max-block-ms 200000`)
  const { code, stderr } = await doomed.finished
  expect(code).toBe(1)
  expect(stderr.toString()).toMatch(
    /no record has got through for 10s .*\nWrote 1 of [\d,]+ records .* Any later input wasn't sent\. Everything up to record 1 was stored, and nothing after it\.\n$/,
  )

  await until(() => expect(patient.stderr().toString()).toContain('nothing is listening'))
  await run(startBroker)
  expect((await patient.finished).code).toBe(0)
  expect(await run('jackdaw consume late --to end --output plain')).toBe(await run('seq 1000'))
})
