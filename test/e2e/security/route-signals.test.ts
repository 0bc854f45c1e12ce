// @module-tag slow-file
/** A signal ends a command whose route is down. The profiles' timeouts outlast the tests. */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { exitCodeOf, type Signal } from '../../../src/cli/run/machine.ts'
import { listenOnLoopback, relay } from '../../support/private-network.ts'
import { until } from '../../support/until.ts'
import { newSession } from '../session.ts'

const session = newSession()
const pidFile = join(session.folder, 'ssh.pids')
const timeouts = ['default.api.timeout.ms', 'request.timeout.ms', 'max.block.ms']
  .map((name) => `--property ${name}=3600000`)
  .join(' ')
let address: string

beforeAll(async () => {
  mkdirSync(join(session.folder, 'bin'))
  // Like an ssh whose bastion doesn't answer, it ignores the end of its input.
  const ssh = `#!/bin/sh\ncase "$*" in *-G*) echo controlmaster false; exit; esac\necho $$ >> ${pidFile}\nexec sleep 200\n`
  writeFileSync(join(session.folder, 'bin/ssh'), ssh, { mode: 0o700 })
  const setUp = `jackdaw produce orders a && jackdaw clusters add hung 127.0.0.1:1 --ssh b ${timeouts}`
  expect(await session.sh(setUp)).toMatchObject({ code: 0 })
  address = (await session.status()).brokers[0]!.address
})
afterAll(() => session.end())

async function interrupt(line: string, signal: Signal, isReady: () => boolean): Promise<void> {
  const command = session.start(`PATH="$PWD/bin:$PATH" exec jackdaw ${line}`, { timeoutMs: 50_000 })
  await until(() => expect(isReady(), String(command.stderr())).toBe(true))
  command.child.kill(signal)
  const { code, stderr } = await command.finished
  expect(code, String(stderr)).toBe(exitCodeOf[signal])
}

function isRunning(pid: string): boolean {
  try {
    return !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'))
  } catch {
    return false
  }
}

describe.skipIf(process.platform !== 'linux')('while ssh is connecting', () => {
  test.each<[Signal, string]>([
    ['SIGTERM', 'find orders a --cluster hung'],
    ['SIGINT', 'redrive orders --execute --cluster hung'],
    ['SIGTERM', 'schemas serve --port 0 --cluster hung'],
    ['SIGINT', 'lag --watch --cluster hung'],
    ['SIGTERM', 'why orders --cluster hung'],
    ['SIGINT', 'export --cluster hung'],
    ['SIGHUP', 'consume orders --cluster hung'],
  ])('%s ends "%s" and its ssh', async (signal, line) => {
    rmSync(pidFile, { force: true })
    const readPids = () => readFileSync(pidFile, 'utf8').split('\n').filter(Boolean)
    await interrupt(line, signal, () => existsSync(pidFile) && readPids().length > 0)
    await until(() => expect(readPids().filter(isRunning)).toEqual([]))
  })
})

const apiKeys = { Produce: 0, Fetch: 1, ListOffsets: 2 }

test.each<[Signal, string, keyof typeof apiKeys]>([
  ['SIGINT', 'find orders a --cluster cut', 'ListOffsets'],
  ['SIGTERM', 'consume orders --group readers --cluster cut', 'Fetch'],
  ['SIGTERM', 'copy orders --as copied --to-cluster cut --yes', 'Produce'],
])('%s ends "%s" after a forwarded port has closed at a %s request', async (signal, line, api) => {
  let isDown = false
  const forwarder = await listenOnLoopback(
    createServer((client) => {
      const accept = () =>
        client.on('data', (request) => {
          if (request.length < 6 || request.readInt16BE(4) !== apiKeys[api]) return
          isDown = true
          forwarder.close()
        })
      relay(Number(address.split(':').at(-1)), accept, () => client.destroy())
    }),
  )
  onTestFinished(forwarder.close)
  const route = `--connect-to ${address}=127.0.0.1:${forwarder.port}`
  await session.sh(`jackdaw clusters add cut ${address} --replace ${route} ${timeouts}`)
  await interrupt(line, signal, () => isDown)
})
