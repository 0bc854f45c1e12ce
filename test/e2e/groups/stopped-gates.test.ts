import { expect, onTestFinished, test } from 'vitest'
import { newSession } from '../session.ts'

test('a gate that may not start the stopped cluster exits with 2, or waits for it', async () => {
  const { sh, end, start, until } = newSession()
  onTestFinished(end)
  await sh('jackdaw produce t a && jackdaw consume t -g g --from-beginning -n 1 && jackdaw stop')
  for (const [line, code, text] of [
    ['jackdaw lag g --max-lag 100 --no-start', 2, 'no broker is running'],
    ['JACKDAW_NO_START=1 jackdaw lag g --max-time-lag 1m', 2, 'no broker is running'],
    ['jackdaw lag g --until-lag 0 --timeout 100ms --no-start', 1, 'not reached within 100 ms'],
    ['jackdaw lag g --until-lag -1 --timeout 100ms --no-start', 1, 'non-negative'],
    ['jackdaw lag g --no-start', 1, 'no broker is running'],
  ] as const) {
    expect.soft(await sh(line), line).toMatchObject({ code, stderr: expect.stringContaining(text) })
  }
  const waiting = start('jackdaw lag g --until-lag 0 --timeout 2m --no-start 2>said')
  await until('cat said', (text) => text.includes('no broker is running'))
  await sh('jackdaw start')
  expect(await waiting.finished).toMatchObject({ code: 0 })
})
