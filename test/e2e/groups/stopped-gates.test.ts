import { existsSync } from 'node:fs'
import { expect, onTestFinished, test } from 'vitest'
import { atTerminal, hasTerminals } from '../../support/terminal.ts'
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

const noBroker = (home: string) => expect.stringContaining(`no broker is running in ${home}`)

test('no lag report creates a cluster', async () => {
  const { sh, end, start, until, home } = newSession()
  onTestFinished(end)
  for (const [line, code] of [
    ['jackdaw lag --max-lag 1000', 2],
    ['jackdaw lag --output prometheus', 2],
    ['jackdaw lag --output prometheus --no-start', 2],
    ['consumer-groups --describe --all-groups --max-time-lag 1m', 2],
    ['jackdaw lag', 1],
    ['jackdaw lag g --members', 1],
    ['consumer-groups --describe --all-groups --since 5m', 1],
    ['jackdaw lag --until-lag 0 --timeout 100ms', 1],
  ] as const) {
    expect.soft(await sh(line), line).toMatchObject({ code, stdout: '', stderr: noBroker(home) })
    expect(existsSync(home), line).toBe(false)
  }
  const waiting = start('jackdaw lag --until-lag 0 --timeout 2m 2>said')
  await until('cat said', (text) => text.includes('no broker is running'))
  await sh('jackdaw produce t a && jackdaw consume t -g g --from-beginning -n 1')
  expect(await waiting.finished).toMatchObject({ code: 0 })
})

test('a one-time check reports a cluster that was stopped or killed, and one without groups', async () => {
  const { sh, end, home } = newSession()
  onTestFinished(end)
  await sh('jackdaw start')
  expect(await sh('jackdaw lag --max-lag 1000')).toMatchObject({ code: 2 })
  for (const outage of ['jackdaw kill 1 --hard', 'jackdaw start && jackdaw stop']) {
    expect(await sh(outage)).toMatchObject({ code: 0 })
    for (const check of ['--max-lag 1000', '--output prometheus'])
      expect(await sh(`jackdaw lag ${check}`)).toMatchObject({ code: 2, stderr: noBroker(home) })
  }
})

test('other commands still create and start the cluster, and a check waits for a start', async () => {
  const { sh, end, start } = newSession()
  onTestFinished(end)
  const hasStarted = { code: 0, stderr: expect.stringContaining('starting a local broker') }
  expect(await sh('consumer-groups --describe --all-groups')).toMatchObject(hasStarted)
  expect(await sh('jackdaw lag --output prometheus')).toMatchObject({ code: 0 })
  await sh('jackdaw produce t a && jackdaw consume t -g g --from-beginning -n 1')
  for (const line of ['jackdaw lag', 'jackdaw lag g --until-lag 0'])
    expect(await sh(`jackdaw stop && ${line}`), line).toMatchObject(hasStarted)
  await sh('jackdaw stop')
  const starting = start('jackdaw groups 2>said')
  const check = 'until grep -qs starting said; do :; done; jackdaw lag g --max-lag 0'
  expect(await sh(check)).toMatchObject({ code: 0 })
  expect(await starting.finished).toMatchObject({ code: 0 })
})

test.runIf(hasTerminals)(
  'a check at a terminal names the command that starts the cluster at its address',
  async () => {
    const session = newSession()
    onTestFinished(() => session.end())
    await session.sh('jackdaw start --no-registry')
    const { address } = (await session.status()).brokers[0]!
    await session.sh('jackdaw stop')
    const { code, text } = await atTerminal(session, `jackdaw lag --max-lag 1 -b ${address}`, [], {
      columns: 200,
    })
    expect([code, text]).toEqual([2, expect.stringContaining('run "jackdaw start"')])
  },
)
