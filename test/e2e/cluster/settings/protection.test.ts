// @module-tag slow-file
/** Only `jackdaw start` drops protection that an override gave. */
import { appendFileSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { findHome } from '../../../../src/cluster/home.ts'
import { clusterHost } from '../../../../src/cluster/system-host.ts'
import { localBrokers } from '../../../../src/operations/local-brokers.ts'
import { projectRoot } from '../../../support/project.ts'
import { atTerminal, hasTerminals } from '../../../support/terminal.ts'
import { newSession, type Session } from '../../session.ts'

const authorizer = 'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer'

let session: Session
beforeEach(() => {
  session = newSession()
})
afterEach(() => session.end())

async function succeed(line: string): Promise<string> {
  const { code, stdout, stderr } = await session.sh(line)
  expect(code, stderr).toBe(0)
  return stdout + stderr
}

const findFile = (id = 1) => join(session.home, `broker-${id}.properties`)
const listStates = async () => (await session.status()).brokers.map(({ state }) => state)
const hasAcls = async () => (await session.sh('jackdaw acls --list --no-start')).code === 0
const addAdvisedLines = (advice: string) =>
  appendFileSync(findFile(), `${advice.match(/(?<=^ {2})\S+=.*/gm)!.join('\n')}\n`)

test.each(['stop', 'kill 1'])(
  'after %s, the automatic start refuses to drop ACLs, until the file has its lines',
  async (ending) => {
    await succeed(`jackdaw start --no-registry --override ${authorizer} && jackdaw ${ending}`)
    rmSync(join(session.home, 'run'), { recursive: true })
    const { code, stderr } = await session.sh('jackdaw topics list')
    expect([code, stderr]).toEqual([1, expect.stringContaining('would lose the ACLs')])
    expect(await listStates()).toEqual(['stopped'])
    addAdvisedLines(stderr)
    await succeed('jackdaw topics list')
    expect(await hasAcls()).toBe(true)
  },
)

test('top and the web UI refuse too, and jackdaw start says what it drops, once', async () => {
  await succeed(`jackdaw start --no-registry --override ${authorizer}`)
  await succeed('jackdaw broker add && jackdaw stop 2')
  const local = localBrokers({ host: clusterHost, home: findHome(session.home, session.env) })
  await expect(local.start(2)).rejects.toThrow(`add to ${findFile(2)}:\n  ${authorizer}`)
  await succeed('jackdaw stop')
  await expect(local.startAll()).rejects.toThrow('would lose the ACLs')
  expect(await succeed('jackdaw start')).toContain('broker 2 starts without the ACLs')
  expect(await succeed('jackdaw stop && jackdaw topics list')).not.toContain('ACLs')
})

test('a failed jackdaw start leaves the protection in place', async () => {
  await succeed(`jackdaw start --no-registry --override ${authorizer} && jackdaw stop`)
  expect(await session.sh('jackdaw start --override num.partitions=x')).toMatchObject({ code: 1 })
  expect((await session.sh('jackdaw topics list')).stderr).toContain('would lose the ACLs')
})

test.each([
  ['its protocol', 'listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT', 'plaintext'],
  ['another listener', 'listeners=SASL_PLAINTEXT://127.0.0.1:0', 'sasl_plaintext'],
])(
  'a login that was given by %s is not dropped, and its password is not kept',
  async (_, line, name) => {
    const login = `listener.name.${name}.plain.sasl.jaas.config`
    const module = 'org.apache.kafka.common.security.plain.PlainLoginModule'
    await succeed(
      `jackdaw start --no-registry --override ${line} --override sasl.enabled.mechanisms=PLAIN ` +
        `--override '${login}=${module} required user_ann="hunter2";' && jackdaw stop`,
    )
    const { code, stderr } = await session.sh('jackdaw topics list')
    expect([code, stderr]).toEqual([1, expect.stringContaining(`\n  ${line}\n`)])
    expect(stderr).toContain(`  ${login}=…\n`)
    expect(stderr).not.toContain('hunter2')
    expect(await session.sh(`grep -r hunter2 ${session.home}`)).toMatchObject({ code: 1 })
  },
)

test.skipIf(!hasTerminals)('the advice of acls lasts, and ends with its line', async () => {
  await succeed('jackdaw start --no-registry')
  const plain = readFileSync(findFile())
  const { text } = await atTerminal(session, 'jackdaw acls --list')
  addAdvisedLines(text)
  await succeed(/"(jackdaw restart.*)"/.exec(text)![1]!)
  await succeed('jackdaw stop && jackdaw topics list')
  expect(await hasAcls()).toBe(true)
  writeFileSync(findFile(), plain)
  await succeed('jackdaw stop && jackdaw topics list')
  expect(await hasAcls()).toBe(false)
})

test('overrides that add no protection end in silence', async () => {
  await succeed('jackdaw start --no-registry && jackdaw stop')
  const plain = readFileSync(findFile())
  appendFileSync(findFile(), `${authorizer}\n`)
  await succeed('jackdaw start --override authorizer.class.name=')
  expect(await hasAcls()).toBe(false)
  expect(await succeed('jackdaw stop && jackdaw topics list')).not.toContain('override')
  expect(await hasAcls()).toBe(true)
  await succeed(
    `jackdaw stop && jackdaw start --override super.users=User:ann --override ${authorizer}`,
  )
  writeFileSync(findFile(), plain)
  expect(await succeed('jackdaw stop && jackdaw topics list')).not.toContain('override')
  expect(await hasAcls()).toBe(false)
})

test('restart keeps the override, and run, startKafka and reset are not refused', async () => {
  await succeed(`jackdaw start --no-registry --override ${authorizer} && jackdaw restart`)
  expect(await hasAcls()).toBe(true)
  await succeed('jackdaw stop')
  await succeed(
    `jackdaw run --override ${authorizer} -- sh -c 'jackdaw stop 1 && jackdaw topics list'`,
  )
  writeFileSync(
    join(session.folder, 'suite.mjs'),
    `import { startKafka } from '${join(projectRoot, 'dist', 'index.cjs')}'
    await (await startKafka()).stop()`,
  )
  await succeed('node suite.mjs')
  await succeed('jackdaw reset --yes && jackdaw topics list')
})

test("a new cluster's data is private", async () => {
  await succeed('umask 022 && jackdaw topics list')
  expect(statSync(join(session.home, 'data')).mode & 0o777).toBe(0o700)
})

test("a new cluster's history is private, and its directory is not", async () => {
  await succeed('umask 022 && jackdaw topics list')
  const modes = ['history', ''].map((name) => statSync(join(session.home, name)).mode & 0o777)
  expect(modes).toEqual([0o700, 0o755])
})

test("an existing history and the cluster's directory keep their modes", async () => {
  const paths = [join(session.home, 'history'), session.home]
  await succeed(`mkdir -p ${paths[0]} && chmod 775 ${paths.join(' ')} && jackdaw topics list`)
  expect(paths.map((path) => statSync(path).mode & 0o777)).toEqual([0o775, 0o775])
})

test('an existing data directory keeps its mode', async () => {
  const data = join(session.home, 'data')
  await succeed(`mkdir -p ${data} && chmod 750 ${data} && jackdaw topics list`)
  expect(statSync(data).mode & 0o777).toBe(0o750)
})

test("the user's own log directory keeps its mode", async () => {
  const own = join(session.folder, 'logs')
  mkdirSync(own)
  await succeed(`chmod 755 ${own} && jackdaw start --no-registry --override log.dirs=${own}`)
  expect(statSync(own).mode & 0o777).toBe(0o755)
})
