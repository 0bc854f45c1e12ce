// @module-tag slow-file
/**
 * Homes that were moved or copied, and users and shells that differ from the one that started the
 * broker.
 */

import { chmodSync, chownSync, mkdirSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { gone } from '../../support/jackdaw-cluster.ts'
import { freePorts } from '../../support/ports.ts'
import { which } from '../../support/project.ts'
import { hasTerminals } from '../../support/terminal.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
beforeEach(() => {
  session = newSession()
})
afterEach(() => session.end())

test('a home that was moved keeps its topics', async () => {
  const { sh } = session
  await sh('topics --create --topic kept --home old')
  await sh('jackdaw stop --home old; mv old new')
  try {
    expect(await sh('topics --list --home new')).toMatchObject({ code: 0, stdout: 'kept\n' })
    expect((await sh('ls')).stdout.split('\n')).not.toContain('old')
  } finally {
    await sh('jackdaw stop --home new')
  }
})

test('a copy of a running home is an independent cluster', async () => {
  const { sh, home } = session
  await sh('topics --create --topic both')
  await sh(`cp -r ${home} copy`)
  try {
    const refused = await sh('topics --list --home copy')
    const [free] = await freePorts(1)
    expect(refused.code).toBe(1)
    expect(refused.stderr).toContain(`is in use by the Jackdaw cluster in ${home} `)
    expect(await sh(`jackdaw start --home copy --port ${free}`)).toMatchObject({ code: 0 })
    await sh('topics --create --topic other --home copy')
    expect((await sh('topics --list --home copy')).stdout).toBe('both\nother\n')
    expect((await sh('topics --list')).stdout).toBe('both\n')
  } finally {
    await sh('jackdaw stop --home copy')
  }
})

test('a shell with another TMPDIR finds the broker of a home with a long path', async () => {
  const { sh, folder } = session
  const deep = join(folder, 'deep'.repeat(20), 'er'.repeat(40))
  mkdirSync(deep, { recursive: true })
  const away = `TMPDIR=${folder}/tmp JACKDAW_HOME=${deep}`
  await sh(`mkdir tmp; jackdaw start --home ${deep}`)
  try {
    expect((await sh(`${away} jackdaw status`)).stdout).toMatch(/ running /)
    expect((await sh(`${away} jackdaw stop`)).stdout).toBe('broker 1 stopped\n')
  } finally {
    await sh(`jackdaw reset --yes --home ${deep}`)
  }
})

/** Like `docker run --user 4711`: the system knows neither a name nor a home folder for the id. */
const strangerId = 47_110_000 + (process.pid % 10_000)
const isRoot = process.getuid?.() === 0 && which('setpriv') !== null

test.skipIf(!isRoot)('a user without an entry in passwd has a cluster', async () => {
  const { sh, folder } = session
  const own = join(folder, 'own')
  mkdirSync(own)
  chownSync(own, strangerId, strangerId)
  chmodSync(folder, 0o755)
  const as = (env: string, line: string) =>
    sh(
      `env -u JACKDAW_HOME -u HOME ${env} setpriv --reuid ${strangerId} --regid ${strangerId} --clear-groups ${line}`,
    )
  const named = `JACKDAW_HOME=${own}/home`
  for (const env of [named, 'HOME=/']) {
    expect(await as(env, 'topics --create --topic t')).toMatchObject({
      code: 0,
      stdout: 'Created topic t.\n',
    })
    expect((await as(env, 'topics --list')).stdout).toBe('t\n')
    expect((await as(env, 'jackdaw reset --yes')).code).toBe(0)
  }
  await sh(`rm -rf /tmp/jackdaw-${strangerId}*`)
})

test.skipIf(!isRoot)('after a start with sudo, the error names the owner and the fix', async () => {
  const { sh, folder, home } = session
  chmodSync(folder, 0o755)
  await sh('jackdaw start && jackdaw stop')
  for (const line of ['jackdaw start', 'jackdaw produce t hello']) {
    const { code, stderr } = await sh(
      `setpriv --reuid ${strangerId} --regid ${strangerId} --clear-groups ${line}`,
    )
    expect([code, stderr]).toEqual([
      1,
      expect.stringMatching(new RegExp(`belongs to root.*\\n.*chown -R .*${home}`)),
    ])
  }
  await sh(`rm -rf /tmp/jackdaw-${strangerId}*`)
})

test.skipIf(!isRoot)(
  'after the advised chown, a user can reset what sudo has started',
  async () => {
    const { sh, folder, home } = session
    chmodSync(folder, 0o755)
    const asUser = `setpriv --reuid ${strangerId} --regid ${strangerId} --clear-groups`
    await sh('jackdaw start && jackdaw stop')
    const { stderr } = await sh(`${asUser} jackdaw start`)
    await sh(`chown -R ${strangerId} ${/chown -R "\$\(id -un\)" (.*)/.exec(stderr)?.[1]}`)
    expect(await sh(`${asUser} jackdaw start`)).toMatchObject({ code: 0 })
    const { brokers } = await session.status()
    for (const line of ['jackdaw restart', 'jackdaw broker add']) {
      expect(await sh(line), line).toMatchObject({
        code: 1,
        stderr: expect.stringContaining('Run the command as that user, without sudo.'),
      })
    }
    expect((await session.status()).brokers).toMatchObject([
      { state: 'running', pid: brokers[0]!.pid },
    ])
    expect(await sh('jackdaw stop')).toMatchObject({ code: 0, stdout: 'broker 1 stopped\n' })
    expect(await sh(`${asUser} jackdaw reset --yes`)).toMatchObject({ code: 0, stderr: '' })
    expect(readdirSync(home)).toEqual([])
  },
)

test('run exits with 125 if TMPDIR does not exist', async () => {
  const { code, stderr } = await session.sh('TMPDIR=/no/such/directory jackdaw run -- true')
  expect([code, stderr]).toEqual([125, expect.stringContaining('Set TMPDIR')])
})

test.skipIf(!hasTerminals)(
  'a broker in the foreground stops when its terminal is closed',
  async () => {
    const terminal = session.start('exec script -qec "exec jackdaw broker 2> errors" /dev/null')
    await session.until('jackdaw status --json', (text) => text.includes('"running"'))
    const { pid } = (await session.status()).brokers[0]!
    process.kill(pid!, 'SIGHUP')
    expect((await session.sh('topics --no-start --list')).code).toBe(0)
    // The kernel hangs up a pseudo-terminal when the process that holds its other end dies.
    terminal.child.kill('SIGKILL')
    await session.until('jackdaw status --json', (text) => text.includes('"stopped"'))
    expect((await session.sh('find "$JACKDAW_HOME" -name .kafka_cleanshutdown')).stdout).not.toBe(
      '',
    )
    await gone(pid!)
    expect((await session.sh('cat errors')).stdout).not.toContain('Assertion')
  },
)
