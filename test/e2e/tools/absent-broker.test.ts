/** What the tools advise while the only replica of a partition is on a broker that doesn't run. */
import { afterEach, beforeEach, expect, test } from 'vitest'
import { atTerminal, hasTerminals } from '../../support/terminal.ts'
import { until } from '../../support/until.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
beforeEach(async () => {
  session = newSession()
  const setUp = [
    'jackdaw start --brokers 3 --no-registry',
    'topics --create --topic t --replica-assignment 3',
    'jackdaw produce t a',
    'jackdaw consume t --group g --from-beginning --max-messages 1',
  ]
  expect(await session.sh(setUp.join(' && '))).toMatchObject({ code: 0 })
})
afterEach(() => session.end())

test.each([
  ['stop', 'start'],
  ['pause', 'resume'],
])('after %s, lag advises %s for the same home', async (fault, remedy) => {
  await session.sh(`jackdaw ${fault} 3`)
  const lag = 'jackdaw lag g --home home 2>&1'
  const [, advice] = /Run "(.*)"/.exec(await session.until(lag, (text) => text.includes('Run "')))!
  expect(advice).toBe(`jackdaw ${remedy} 3 --home home`)
  expect(await session.sh(advice!)).toMatchObject({ code: 0 })
  await session.until(`${lag} && echo known`, (text) => text.endsWith('\nknown\n'))
})

test.skipIf(!hasTerminals)('after Ctrl-C, produce says what it is waiting for', async () => {
  await session.sh('jackdaw stop 3')
  const { text, code } = await atTerminal(session, 'exec jackdaw produce t', [
    { prompt: '>', keys: 'b\n' },
    { prompt: '>', keys: '\x03' },
    { prompt: 'Press Ctrl-C again', keys: '\x03' },
  ])
  expect(text).toContain('Stopped waiting for the brokers. Nothing was sent.')
  expect(code).toBe(130)
})

test('after SIGTERM, produce names the unacknowledged lines and still delivers them', async () => {
  await session.sh(`jackdaw stop 3; printf 'b\\nc\\n' > lines`)
  const producer = session.start('exec jackdaw produce t < lines')
  await until(() => expect(String(producer.stderr())).toMatch(/no leader|broker 3/))
  producer.child.kill('SIGTERM')
  await until(() =>
    expect(String(producer.stderr())).toContain(
      'Still waiting for the brokers. Nothing was sent. Not acknowledged yet: lines 1 to 2.\n',
    ),
  )
  await session.sh('jackdaw start 3')
  expect(await producer.finished).toMatchObject({ code: 143 })
  expect(String(producer.stderr())).toMatch(/\nWrote 2 records to t\.\n$/)
  expect((await session.sh('jackdaw consume t --to end --output plain')).stdout).toBe('a\nb\nc\n')
})
