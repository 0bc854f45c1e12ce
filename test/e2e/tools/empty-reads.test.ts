/** What `consume` says while it waits for records, and whether that helps. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { describeGroups } from '../../../src/client/admin/describe-groups.ts'
import { orThrow } from '../../../src/client/result.ts'
import { end, type Running } from '../../support/processes.ts'
import { atTerminal, hasTerminals } from '../../support/terminal.ts'
import { newSession, type Session } from '../session.ts'
import { untilCluster } from '../waits.ts'

let session: Session
const startMs = Date.now() - 3 * 3_600_000

async function produce(topic: string, records: object[]): Promise<void> {
  const lines = records.map((record) => `${JSON.stringify(record)}\n`)
  writeFileSync(join(session.folder, 'input'), lines.join(''))
  const produced = await session.sh(`jackdaw produce ${topic} --input jsonl < input`)
  expect(produced).toMatchObject({ code: 0 })
}

const parseLines = (stdout: string) =>
  stdout
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line))

const findCommand = (stderr: string) => /^ {2}(jackdaw .*)$/m.exec(stderr)?.[1] ?? 'false'

/** Starts a read whose `outputs` sees both streams. */
function startRead(line: string, redirection = ''): Running {
  const reading = session.start(`exec ${line} 2>&1 ${redirection}`)
  onTestFinished(async () => void (await end(reading, 'SIGKILL')))
  return reading
}

beforeAll(async () => {
  session = newSession()
  await session.sh('jackdaw start && jackdaw topics create shop -p 4')
  // Partition 3 stays empty, and alice's records are the oldest of their partitions.
  await produce(
    'shop',
    Array.from({ length: 9 }, (_, index) => ({
      key: index < 3 ? 'alice' : 'bob',
      value: { status: index < 3 ? 500 : 200, day: '2026-11-25', user: { name: "O'Brien" } },
      headers: { trace: `t${index}` },
      partition: index % 3,
      timestamp: startMs + index,
    })),
  )
  await produce('other', [{ value: 'x', timestamp: startMs + 4 }])
})

afterAll(() => session.end())

test('a new group says that it starts at the end, and the reset brings its records back', async () => {
  const reading = session.start('exec jackdaw consume shop --group billing 2>&1')
  await reading.outputs((output) => output.includes('groups reset'), 60_000)
  reading.child.kill('SIGINT')
  const first = (await reading.finished).stdout.toString()
  expect(first).toContain('group billing is new to shop, so it starts at the end')

  const again = 'jackdaw consume shop --group billing --from-beginning -e'
  const { stdout, stderr } = await session.sh(again)
  expect(stdout).toBe('')
  expect(stderr).toContain('the committed offsets of group billing override --from-beginning')
  expect(findCommand(stderr)).toBe(findCommand(first))
  expect(await session.sh(findCommand(stderr))).toMatchObject({ code: 0 })
  expect(parseLines((await session.sh(again)).stdout)).toHaveLength(9)
})

test('a read without a terminal says once that it skips the existing records, and goes on', async () => {
  await produce('waited', [{ value: 'old' }])
  const address = (await session.status()).brokers[0]!.address
  const quiet = startRead('jackdaw consume waited -n 1 --quiet --output plain')
  const kafkas = startRead(
    `console-consumer --bootstrap-server ${address} --topic waited --partition 0`,
  )
  const reading = startRead('jackdaw consume waited -n 1 --output plain', '>records')
  await reading.outputs((output) => output.includes('--from beginning'), 60_000)
  expect(`${quiet.stdout()}${kafkas.stdout()}`).toBe('')

  await produce('waited', [{ value: 'new' }])
  const { code, stdout } = await reading.finished
  expect({ code, notes: String(stdout) }).toEqual({
    code: 0,
    notes:
      'jackdaw consume: without --from-beginning, the read starts after the existing records\n' +
      'To read all records:\n  jackdaw consume waited --from beginning\n' +
      'Processed a total of 1 messages\n',
  })
  const all = await session.sh(`cat records; ${findCommand(String(stdout))} -f '%s,'`)
  expect(all.stdout).toBe('new\nold,new,')
})

test('a read without a terminal says that other members have the partitions', async () => {
  await produce('shared', [{ value: 'only' }])
  // With this protocol, the partition stays with its owner when others join.
  const join = 'jackdaw consume shared -g crew --command-property group.protocol=consumer'
  await startRead(`${join} --from-beginning`).outputs((output) => output.includes('only'), 60_000)
  const quiet = startRead(`${join} --quiet`)
  await untilCluster(session, async (cluster) => {
    const crew = (await describeGroups(cluster, ['crew'])).get('crew')!
    expect(orThrow(crew).members).toHaveLength(2)
  })
  await startRead(`${join} --to end`).outputs(
    (output) => output.startsWith('waiting for partitions: group crew has'),
    60_000,
  )
  expect(String(quiet.stdout())).toBe('')
})

test.skipIf(!hasTerminals)('at a terminal, --tail and a wait say what they do', async () => {
  const { text } = await atTerminal(session, 'jackdaw consume shop,other --tail 1')
  expect(text).toMatch(
    /^reading the last 1 from each of 5 partitions\n.* other-0 at 0 .* shop-2 at 2 /s,
  )
  const typed = [{ prompt: 'waiting for new records', keys: '\x03' }]
  const waiting = await atTerminal(session, 'jackdaw consume shop', typed)
  expect(waiting.text).toContain('without --from-beginning')
  expect(parseLines((await session.sh(findCommand(waiting.text))).stdout)).toHaveLength(9)
})
