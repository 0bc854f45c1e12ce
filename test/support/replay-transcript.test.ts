import { expect, onTestFinished, test, vi } from 'vitest'
import { parseTranscript } from './parse-transcript.ts'
import { replay, type Tools } from './replay-transcript.ts'

/** Each run prints the number of runs so far. */
const counting: Tools = () => ({
  command: process.execPath,
  args: [
    '-e',
    `const fs = require('fs'); fs.appendFileSync('runs', '.'); console.log(fs.readFileSync('runs').length)`,
  ],
})

const nobody = { bootstrap: '', startBroker: async () => {}, stopBroker: async () => {} }
const played = (command: string, isReadLate: boolean) =>
  replay(parseTranscript(Buffer.from(`$ ${command}\n> 3\n`)), counting, { ...nobody, isReadLate })

test('a command that only reads is retried if the cluster may answer late', async () => {
  // The retries end after five seconds, which one run can take on a busy machine.
  let nowMs = 0
  const now = vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 100))
  onTestFinished(() => now.mockRestore())
  expect(await played('kafka-configs --describe --topic a', true)).toEqual([])
})

test.each([
  { command: 'kafka-configs --alter --topic a', isReadLate: true, why: 'it changes something' },
  { command: 'kafka-topics --list', isReadLate: false, why: 'the cluster is never late' },
])('$command runs once: $why', async ({ command, isReadLate }) => {
  expect(await played(command, isReadLate)).toMatchObject([{ line: 1, what: command }])
})

test("a slow perf test's progress is ignored, but its summary is compared", async () => {
  const progress = '5 records sent, 0.7 records/sec (0.00 MB/sec), 6141.0 ms max latency.'
  const slow = () => ({
    command: process.execPath,
    args: ['-p', JSON.stringify(`${progress}\n5 records sent, 6141.00 ms max latency, 6 ms 50th.`)],
  })
  const play = (summary: string) =>
    replay(parseTranscript(Buffer.from(`$ kafka-producer-perf-test\n> ${summary}\n`)), slow, nobody)
  expect(await play('5 records sent, <any> 50th.')).toEqual([])
  expect(await play('4 records sent, <any> 50th.')).toHaveLength(1)
})
