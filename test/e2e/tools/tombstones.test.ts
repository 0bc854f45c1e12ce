/** Deleting keys that other clients have written. test/cli/simulated/tombstones.txt has the rules. */
import { writeFileSync } from 'node:fs'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { which } from '../../support/project.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
let address: string
beforeAll(async () => {
  session = newSession()
  await run('jackdaw start')
  address = (await session.status()).brokers[0]!.address
})
afterAll(() => session.end())

/** Returns the output of a line that succeeds. */
async function run(line: string): Promise<string> {
  const { code, stdout, stderr } = await session.sh(line)
  expect(code, stderr).toBe(0)
  return stdout
}
const create = (topic: string, partitions = 12) =>
  run(`jackdaw topics create ${topic} -p ${partitions} -c cleanup.policy=compact`)
const listKeys = (topic: string) =>
  run(`jackdaw consume ${topic} --latest-per-key -q -f '%k\\n' | sort`)

test.skipIf(which('kcat') === null).each(['none', 'gzip'])(
  'a script deletes the keys that kcat has placed, with the codec %s',
  async (codec) => {
    const topic = `users-${codec}`
    await create(topic)
    await run(
      `printf 'u1:a\\nu4:b\\nu44:u4\\n' | kcat -b ${address} -P -t ${topic} -K: -z ${codec}`,
    )
    for (const key of ['u1', 'u4']) {
      const said = await session.sh(`jackdaw produce ${topic} --key ${key} --no-value`)
      expect(said).toMatchObject({ code: 0, stderr: '' })
    }
    expect(await listKeys(topic)).toBe('u44\n')
  },
)

test('a tombstone reaches a key that was written before partitions were added', async () => {
  await create('grown', 3)
  await run('jackdaw produce grown v -k user-0 && jackdaw topics alter grown -p 4')
  await run('jackdaw produce grown -k user-0 --no-value')
  expect(await listKeys('grown')).toBe('')
})

test("redrive places a key as the connection's partitioner does", async () => {
  await run('jackdaw topics create redriven -p 12 && jackdaw produce dead v -k u4')
  writeFileSync(join(session.folder, 'kcat.properties'), 'partitioner=consistent_random\n')
  await run('jackdaw redrive dead --send-to redriven --execute --command-config kcat.properties')
  expect(await run('jackdaw consume redriven -e -q -f %p')).toBe('5')
})

const jsonKeys = ['{"id": 1}', '{"city":"Malm\\u00f6"}', '["a\\/b",\t2]', '{"id":"a b"}']

test.skipIf(which('jq') === null).each([
  ['deletes', `jq -c '.value = null'`, []],
  ['updates', `jq '.value = "new"'`, jsonKeys],
])('--output objects through jq %s JSON keys in any spelling', async (topic, filter, expected) => {
  await create(topic, 1)
  const lines = jsonKeys.map((key) => JSON.stringify({ key, value: 'v' }))
  writeFileSync(join(session.folder, 'keys.jsonl'), lines.join('\n'))
  await run(`jackdaw produce ${topic} --input jsonl < keys.jsonl`)
  await run(
    `jackdaw consume ${topic} --latest-per-key --output objects | ${filter} | jackdaw produce ${topic}`,
  )
  expect((await listKeys(topic)).split('\n').slice(0, -1).sort()).toEqual(expected.toSorted())
})

test('an edited key is written as edited, and compact JSON gets no keyText', async () => {
  await run(`jackdaw produce long '{"n": 1}' -k '{"id": 9007199254740993}'`)
  await run(`jackdaw consume long -e --output objects | sed 's/993/992/' | jackdaw produce edited`)
  expect(await listKeys('edited')).toBe('{"id": 9007199254740992}\n')
  await run(`jackdaw produce compact '{"n": "\\u00f6"}' -k '{"id":"a b"}'`)
  expect(await run('jackdaw consume compact -e --output objects')).not.toContain('Text"')
  expect(await run('jackdaw consume long -e --output jsonl')).not.toContain('Text"')
})

test("a script's tombstone gets the hint of the cluster's own registry", async () => {
  await create('encoded')
  writeFileSync(join(session.folder, 'k.avsc'), '"string"')
  await run('jackdaw produce encoded v -k ann --key-schema k.avsc')
  const { code, stderr } = await session.sh('jackdaw produce encoded -k ann --no-value')
  expect([code, stderr]).toEqual([1, expect.stringContaining('--key-schema latest')])
  await run('jackdaw produce encoded -k ann --no-value --key-schema latest')
  expect(await listKeys('encoded')).toBe('')
})

test("a registry that never responds doesn't hold up a tombstone", async () => {
  const sockets: Socket[] = []
  const server = createServer((socket) => sockets.push(socket.on('error', () => {})))
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy()
    server.close()
  })
  await create('unanswered')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const line = `SCHEMA_REGISTRY_URL=${url} jackdaw produce unanswered -k ann --no-value`
  expect(await session.sh(line)).toMatchObject({ code: 0, stderr: '' })
  // A command that waited for its request to time out would have repeated it.
  expect(sockets.length).toBeLessThan(2)
})
