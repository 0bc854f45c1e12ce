/** A settings file in an unexpected form must not lead to plaintext or to the wrong cluster. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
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
