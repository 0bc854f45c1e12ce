/** What the tools advise while the only replica of a partition is on a broker that doesn't run. */
import { afterEach, beforeEach, expect, test } from 'vitest'
import { atTerminal, hasTerminals } from '../../support/terminal.ts'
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
  expect(text).toContain('1 more were not acknowledged')
  expect(code).toBe(130)
})
