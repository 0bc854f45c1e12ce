// @module-tag slow-file
/** Real brokers on a small file system, which is mounted in a namespace of the test's own. */
import { spawnSync } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { plainWord } from '../../../src/base/shell-word.ts'
import { end, type Running } from '../../support/processes.ts'
import { newSession, type Session } from '../session.ts'

const canMount = spawnSync('unshare', ['-rm', 'mount', '-t', 'tmpfs', 'x', tmpdir()]).status === 0

describe.runIf(canMount)('on a full disk', () => {
  let session: Session
  let holder: Running
  beforeEach(async () => {
    session = newSession()
    mkdirSync(session.home)
    holder = session.start(
      `exec unshare -rm sh -c 'mount -t tmpfs -o size=64m,mode=700 x "$JACKDAW_HOME" && echo mounted && exec sleep 600'`,
    )
    await holder.outputs((output) => output.includes('mounted'), 30_000)
  })
  afterEach(async () => {
    await session.sh(inside('jackdaw stop'))
    await end(holder, 'SIGKILL')
    await session.end()
  })

  const inside = (line: string) =>
    `nsenter -t ${holder.child.pid} -U -m --preserve-credentials sh -c ${plainWord(line)}`
  async function run(line: string): Promise<string> {
    const { code, stdout, stderr } = await session.sh(inside(line))
    expect(code, `${line}: ${stdout}${stderr}`).toBe(0)
    return stdout
  }
  const until = (line: string, wanted: RegExp) =>
    session.until(inside(line), (stdout) => wanted.test(stdout))
  const produce = (megabytes: number) =>
    `yes $(printf %0100000d 0) | head -n ${megabytes * 10} | jackdaw produce big`
  const fillFromOutside = () => run('cat /dev/zero >> "$JACKDAW_HOME/other" 2> /dev/null; true')
  const readAsNewGroup = 'jackdaw consume small --group first --from-beginning --max-messages 1'

  async function start(brokers: number): Promise<void> {
    await run(`jackdaw start --brokers ${brokers} --no-registry`)
    await run(`topics --create --topic big --partitions 1 --replication-factor ${brokers}`)
    await run('jackdaw produce small hello')
  }

  async function expectRecovery(): Promise<void> {
    await until('jackdaw status', /^healthy/m)
    await run(produce(2))
  }

  test('three brokers that have filled it serve a first group, and delete a topic', {
    tags: 'slow',
  }, async () => {
    await start(3)
    const impatient = ['delivery.timeout.ms=2000', 'request.timeout.ms=1000', 'max.block.ms=1000']
    const line = `${produce(20)} ${impatient.map((setting) => `--producer-property ${setting}`).join(' ')}`
    await until(`${line}; jackdaw status`, /disk.* full/)
    expect(await run(readAsNewGroup)).toContain('hello')
    await run('topics --delete --topic big')
    await until('ls "$JACKDAW_HOME"/data/* | grep -c -e -delete', /^0/)
    await expectRecovery()
  })

  test('"jackdaw stop" lets a broker close its logs', async () => {
    await start(1)
    await fillFromOutside()
    await run('jackdaw stop')
    expect(await run('ls -A "$JACKDAW_HOME"/data/1')).toContain('.kafka_cleanshutdown')
  })

  test('status names a fault that began meanwhile, once there is room again', async () => {
    await start(1)
    await fillFromOutside()
    await run('jackdaw fail Produce --hold')
    await until('jackdaw status --json | grep -c \'"Produce"\'', /^0/)
    await run('rm "$JACKDAW_HOME/other"')
    await until('jackdaw status', /injected fault/)
  })

  test('a broker survives another program filling it, and deletes a topic', async () => {
    await start(1)
    await run(produce(20))
    await fillFromOutside()
    expect(await run(readAsNewGroup)).toContain('hello')
    await run('topics --create --topic wide --partitions 300')
    await until('jackdaw logs', /new replicas are waiting: the disk is full/)
    await run('topics --delete --topic big')
    await until('get-offsets --topic wide --partitions 299', /^wide:299:0/)
    await expectRecovery()
  })

  const findReserve = () => run('find "$JACKDAW_HOME" -name .jackdaw_reserve')

  test.each([
    { state: 'running', prepare: 'true' },
    { state: 'stopped', prepare: 'jackdaw stop' },
  ])('reset releases the reserve of a $state broker, once it is confirmed', async ({ prepare }) => {
    await start(1)
    await run(prepare)
    await fillFromOutside()
    expect((await session.sh(inside('jackdaw reset'))).stderr).toContain('requires confirmation')
    expect(await findReserve()).not.toBe('')
    await run('jackdaw reset --yes')
    expect(await run('ls -A "$JACKDAW_HOME"')).toBe('other\n')
  })

  test('reset asks for space if the only reserve is behind a link, and deletes nothing', async () => {
    await start(1)
    await run('jackdaw stop && cd "$JACKDAW_HOME" && mv data/1 moved && ln -s ../moved data/1')
    await fillFromOutside()
    const list = () => run('find "$JACKDAW_HOME" ! -name .lock | sort')
    const before = await list()
    expect(await session.sh(inside('jackdaw reset --yes'))).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/is full\nFree some space/),
    })
    expect(await list()).toBe(before)
    expect(
      await session.sh(inside('rm "$JACKDAW_HOME/other" && jackdaw reset --yes')),
    ).toMatchObject({ code: 1, stdout: expect.stringContaining('removed the cluster') })
  })

  test('a start empties the trash, or says what to delete', async () => {
    await start(1)
    await run(`${produce(20)} && topics --delete --topic big && jackdaw stop`)
    await fillFromOutside()
    await run('jackdaw start')
    await expectRecovery()
    await run('jackdaw stop && rm "$JACKDAW_HOME"/data/1/.jackdaw_reserve')
    await fillFromOutside()
    const { stderr } = await session.sh(inside('jackdaw start'))
    expect(stderr).toMatch(/is full.* you can delete \S+logs, and the directories of topics/)
    await run('rm -r "$JACKDAW_HOME"/logs "$JACKDAW_HOME"/data/1/big-0 && jackdaw start')
    expect(await run('get-offsets --topic small')).toBe('small:0:1\n')
  })
})
