// @module-tag slow-file
/** A sandbox in which creating a Unix socket fails, but TCP works. */
import { spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import net from 'node:net'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from 'vitest'
import { projectRoot } from '../../support/project.ts'
import { withoutProc, withoutUnixSockets } from '../../support/sandboxes.ts'
import { newSession, type Session } from '../session.ts'

const refusal = {
  code: 1,
  stderr: expect.stringMatching(/doesn't permit Unix sockets.*"jackdaw run -- COMMAND"/s),
}

describe.skipIf(withoutUnixSockets === null)('without Unix sockets', () => {
  let session: Session
  beforeEach(() => {
    session = newSession()
  })
  afterEach(() => session.end())

  const sh = (line: string) => session.sh(`${withoutUnixSockets} ${line}`, 200_000)

  async function startTemporary(prefix: string | null = '') {
    const line = `exec ${prefix} ${withoutUnixSockets} jackdaw start --attached --no-registry`
    const attached = session.start(line, { keepStdinOpen: true })
    onTestFinished(async () => {
      attached.child.stdin!.end()
      await attached.finished
    })
    await attached.outputs((output) => output.includes('"home"'), 100_000)
    return JSON.parse(attached.stdout().toString()).home as string
  }

  test("the tools inside jackdaw run do the main job, and use the owner's commands", async () => {
    writeFileSync(
      join(session.folder, 'job.sh'),
      `set -e
      jackdaw topics --create --topic orders --partitions 3 --replication-factor 3
      seq 100 | jackdaw produce orders
      jackdaw checkpoint > /dev/null
      jackdaw produce orders undone
      jackdaw rollback > /dev/null
      jackdaw kill 2 --hard
      jackdaw start 2 > /dev/null
      jackdaw consume orders --group billing --from-beginning --max-messages 60 | wc -l
      jackdaw lag billing --output plain | awk '/orders/ { lag += $6 } END { print lag }'`,
    )
    expect(await sh('jackdaw run --brokers 3 -- sh job.sh')).toMatchObject({
      code: 0,
      stdout: 'Created topic orders.\nbroker 2 killed\n60\n40\n',
    })
  })

  test('the Node.js library injects faults, restarts a broker and reverts', async () => {
    writeFileSync(
      join(session.folder, 'test.cjs'),
      `require('${projectRoot}').startKafka({ topics: ['t'] }).then(async (kafka) => {
        await kafka.produce('t', 'seed')
        await kafka.checkpoint()
        const failure = await kafka.fail({ api: 'Produce', delayMs: 1 })
        await kafka.produce('t', 'undone')
        console.log(await failure.hits())
        await kafka.stop(1)
        await kafka.start(1)
        await kafka.revert()
        console.log((await kafka.records('t')).map(({ value }) => value).join())
        await kafka.stop()
      })`,
    )
    expect(await sh(`"${process.execPath}" test.cjs`)).toMatchObject({ stdout: '1\nseed\n' })
  })

  test.each([
    'jackdaw start',
    'jackdaw topics --list',
    'jackdaw broker',
    'jackdaw start --attached --home home',
  ])('"%s" names the cause, and creates no cluster', async (line) => {
    expect(await sh(line)).toMatchObject(refusal)
    expect((await session.sh('ls -A home')).stdout).toBe('')
  })

  test('a tool suggests the port of a lasting cluster that runs outside', async () => {
    await session.sh('jackdaw produce orders a')
    const refused = await sh('jackdaw topics --list')
    expect(refused).toMatchObject(refusal)
    const [option] = /--bootstrap-server [\d.:]+/.exec(refused.stderr)!
    expect((await sh(`jackdaw topics --list ${option}`)).stdout).toBe('orders\n')
  })

  test('only the new temporary directory does without the lock, and still refuses a second broker', async () => {
    const home = await startTemporary()
    await session.sh(`cp -r ${home} copy`)
    expect(await sh('jackdaw start --home copy')).toMatchObject(refusal)
    const outside = await sh(`jackdaw run --override log.dirs=${session.folder}/data -- true`)
    expect(outside).toMatchObject({ ...refusal, code: 125 })
    const second = await sh(`jackdaw broker --config ${home}/broker-1.properties`)
    expect(second.stderr).toMatch(/data\/1 is in use by process \d+/)
  })

  test("the owner's port doesn't answer a client without the secret", async () => {
    const listing = join(await startTemporary(), 'run/1.sock.port')
    if (process.getuid!() === 0) {
      const read = spawnSync('cat', [listing], { uid: 65534, gid: 65534, env: { LC_ALL: 'C' } })
      expect(String(read.stderr)).toContain('Permission denied')
    }
    const socket = net.connect(JSON.parse(readFileSync(listing, 'utf8')).port, '127.0.0.1')
    const apiVersions = Buffer.from('0000000a0012000000000001ffff', 'hex')
    socket.on('error', () => {}).write(Buffer.concat(Array(10).fill(apiVersions)))
    await once(socket.resume(), 'close')
    // The server's nonce and proof.
    expect(socket.bytesRead).toBeLessThanOrEqual(64)
  })

  test.skipIf(withoutProc === null)(
    'without /proc too, pause refuses what it could not undo',
    async () => {
      const home = await startTemporary(withoutProc)
      const said = await session.sh(
        `${withoutProc} ${withoutUnixSockets} jackdaw pause 1 --home ${home}`,
      )
      expect(said).toMatchObject({ code: 1, stderr: expect.stringContaining("once it's paused") })
    },
  )
})
