/** Commands finish their work even if nobody reads their output, as Kafka's tools do. */
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { newSession, type Session } from '../session.ts'

let session: Session

beforeAll(async () => {
  session = newSession()
  await session.sh('jackdaw start')
}, 60_000)

afterAll(() => session.end())

const lines = 2000

test.for([
  { what: 'its error messages', from: '2> >(head -n 1 > /dev/null)' },
  { what: 'its error messages because the disk is full', from: '2> /dev/full' },
  { what: 'its output', from: '2>&1 | head -n 1 > /dev/null' },
])('console-producer sends the whole input if nobody reads $what', async ({ from }, { skip }) => {
  if (from.includes('/dev/full') && !existsSync('/dev/full')) return skip('requires /dev/full')
  const { sh, folder } = session
  await sh('topics --create --topic compacted --config cleanup.policy=compact')
  // The broker refuses records without a key, which causes error messages.
  const text = Array.from({ length: lines }, (_, i) => `${i % 100 === 0 ? 'NO' : i}\tx\n`)
  writeFileSync(join(folder, 'lines'), text.join(''))
  const options =
    '--topic compacted --batch-size 100 --property parse.key=true --property null.marker=NO'
  const script = `console-producer ${options} < lines ${from}`
  await sh(`bash -c '${script}'`)
  const { stdout } = await sh('get-offsets --topic compacted')
  await sh('topics --delete --topic compacted')
  expect(Number(stdout.split(':').at(-1))).toBeGreaterThan(0.7 * lines)
})

test.each([
  {
    command: 'printf "a\\nb\\n" | console-producer --topic t --property parse.key=false',
    check: 'get-offsets --topic t',
    result: 't:0:2\n',
  },
  {
    command: 'delete-records --offset-json-file delete.json',
    check: 'get-offsets --topic t --time earliest',
    result: 't:0:1\n',
  },
  { command: 'jackdaw apply topics.yaml', check: 'topics --list', result: 'made\nt\n' },
  {
    command: 'verifiable-producer --topic made --max-messages 3000',
    check: 'get-offsets --topic made',
    result: 'made:0:3000\n',
  },
])('$command does its work if nobody reads its output', async ({ command, check, result }) => {
  const { sh, folder } = session
  const deletion = { partitions: [{ topic: 't', partition: 0, offset: 1 }], version: 1 }
  writeFileSync(join(folder, 'delete.json'), JSON.stringify(deletion))
  writeFileSync(join(folder, 'topics.yaml'), 'topics:\n  made: {}\n')
  await sh(`${command} | true`)
  expect(await sh(check)).toMatchObject({ stdout: result })
})
