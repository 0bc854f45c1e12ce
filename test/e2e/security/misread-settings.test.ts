/** A settings file in an unexpected form must not lead to plaintext or to the wrong cluster. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { serveForms } from '../../support/login-services.ts'
import { newSession } from '../session.ts'

const session = newSession()
let address: string
beforeAll(async () => {
  await session.sh('jackdaw start')
  address = (await session.status()).brokers[0]!.address
})
afterAll(() => session.end())

async function runWith(command: string, ...lines: string[]) {
  writeFileSync(join(session.folder, 'client.properties'), lines.join('\n'))
  const script = `jackdaw ${command} --command-config client.properties 2>&1; echo "exit $?"`
  return (await session.sh(script)).stdout
}

test.each(['security.protocol: SSL', 'security.protocol SSL'])(
  '"%s" counts beside a setting of librdkafka',
  async (line) => {
    const output = await runWith(`doctor ${address}`, line, 'ssl.ca.location=probe')
    expect(output).toMatch(/does not speak TLS.*exit 1/s)
  },
)

test("doctor checks the address in kcat's file", async () => {
  expect(await runWith('doctor', `metadata.broker.list=${address}`)).toContain(
    `ok ${address} speaks`,
  )
})

test.each(['doctor', 'topics --list --bootstrap-server'])(
  "%s warns that Spring's name doesn't turn TLS on",
  async (command) => {
    const output = await runWith(`${command} ${address}`, 'spring.kafka.security.protocol=SSL')
    expect(output).toContain('connecting without TLS or a login')
  },
)

test('doctor warns of a login without security.protocol', async () => {
  const output = await runWith(`doctor ${address}`, 'sasl.username=ann', 'sasl.password=secret')
  expect(output).toContain('!! warning: ignoring sasl.username')
})

test("Spring's address keeps a command away from the local cluster", async () => {
  const output = await runWith('topics --list', 'spring.kafka.bootstrap-servers=kafka.invalid:9092')
  expect(output).toMatch(/so nothing was done.*exit 1/s)
})

test.each<[string, number, string, RegExp]>([
  ['ann:right', 200, '[]', /\nok the schema registry at \S+ responds\nexit 0/],
  [
    'ann:hunter2',
    200,
    '[]',
    /\nNO the schema .* can't be used\n.*rejected the credentials\nexit 1/,
  ],
  ['ann:right', 200, '<html>', /\nNO the schema .*\n.*check that it's a schema registry\nexit 1/],
  ['ann:right', 403, '{"error_code":40301,"message":"no"}', /\n!! the schema .*\n.*\nexit 0/],
  ['ann:hunter2/', 200, '[]', /\nNO the schema registry's settings are invalid\n.*%2F.*\nexit 1/],
])(
  'doctor logs in to the registry as %s, which answers %i %s',
  async (login, status, body, says) => {
    const { url, close } = await serveForms((_, { headers }) =>
      headers.authorization === `Basic ${btoa('ann:right')}` ? [status, body] : [401, ''],
    )
    onTestFinished(close)
    const setting = `schema.registry.url=${url.replace('//', `//${login}@`)}`
    const output = await runWith(`doctor ${address}`, setting)
    expect(output).toMatch(says)
    expect(output).not.toContain('hunter2')
  },
)

test("doctor doesn't mention a registry if the settings name none", async () => {
  expect(await runWith(`doctor ${address}`, 'client.id=a')).toMatch(/controller 1\nexit 0\n$/)
})
