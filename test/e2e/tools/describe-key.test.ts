/** `topics describe --key` names the partition to which real producers write. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { parse } from '../../../src/cli/options/parse.ts'
import { topicsDeclaration } from '../../../src/cli/tools/topics/declaration.ts'
import { describeKey } from '../../../src/cli/tools/topics/describe-key.ts'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { scriptedMachine } from '../../cli/machine.ts'
import { apache, runApacheTool } from '../../support/apache-tools.ts'
import { which } from '../../support/project.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
let address: string
beforeAll(async () => {
  session = newSession()
  await succeed('jackdaw topics create orders java kcat -p 7')
  address = (await session.status()).brokers[0]!.address!
})
afterAll(() => session.end())

async function succeed(line: string): Promise<string> {
  const { code, stdout, stderr } = await session.sh(line)
  expect(code, `${line}\n${stderr}`).toBe(0)
  return stdout
}

async function readPartitions(topic: string): Promise<Map<string, number>> {
  const lines = (await succeed(`jackdaw consume ${topic} --to end`)).trimEnd().split('\n')
  return new Map(
    lines.map((line) => JSON.parse(line)).map(({ key, partition }) => [key, partition]),
  )
}

test.skipIf(!apache().ok || which('kcat') === null)(
  "the answers for 1,000 keys agree with Java's producer and with kcat",
  async () => {
    const stems = ['user-', '사용자', 'Köln ', '🦜', '']
    const keys = Array.from(
      { length: 1000 },
      (_, index) => `${stems[index % stems.length]}${index}`,
    )
    const input = keys.map((key) => `${key}\tx\n`).join('')
    writeFileSync(join(session.folder, 'keys'), input)
    await succeed(`kcat -b ${address} -P -t kcat -K '\\t' -l keys`)
    const args = [
      '--bootstrap-server',
      address,
      '--topic',
      'java',
      '--reader-property',
      'parse.key=true',
    ]
    await runApacheTool('kafka-console-producer', args, input)
    const [java, kcat] = [await readPartitions('java'), await readPartitions('kcat')]

    // A process for each key would take minutes.
    const cluster = new Cluster({ bootstrap: parseBootstrap(address) })
    onTestFinished(() => cluster.close())
    const options = parse(['--topic', 'orders'], topicsDeclaration.options)
    const target = { server: { kind: 'local' } }
    for (const key of keys) {
      const machine = scriptedMachine()
      await describeKey({ options, cluster, machine, target, form: 'json' } as never, key)
      expect(JSON.parse(machine.out())).toMatchObject([
        { key, partition: java.get(key), librdkafkaPartition: kcat.get(key) },
      ])
    }
  },
)
