// @module-tag slow-file
/** `jackdaw reset` is the last resort for a cluster whose properties files can't be read. */
import { existsSync, readdirSync, realpathSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { lockDirectory } from '../../../src/host/directory-lock.ts'
import { optionalRows } from '../../support/optional-rows.ts'
import { which } from '../../support/project.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
beforeEach(() => {
  session = newSession()
})
afterEach(() => session.end())

async function run(line: string, code = 0) {
  const said = await session.sh(line)
  expect(said, line).toMatchObject({ code })
  return said
}

const isRoot = process.getuid?.() === 0
const canBeDenied = !isRoot || which('setpriv') !== null
/** Without these capabilities, root obeys permissions too. */
const asUser = isRoot && canBeDenied ? 'setpriv --bounding-set=-dac_override,-dac_read_search' : ''

const file = 'home/broker-1.properties'
const addBadEscape = String.raw`printf '%s\n' 'log.dirs=C:\users\me' >> ${file}`
const plantKafka = String.raw`mkdir -p home/data/kafka/t-0 &&
  touch home/data/kafka/t-0/partition.metadata &&
  printf 'version=1\ncluster.id=other\n' > home/data/kafka/meta.properties`

test.each([
  { fault: 'a malformed escape', damage: addBadEscape },
  ...optionalRows('setpriv', canBeDenied, [
    { fault: 'no read permission', damage: `chmod 0 ${file}` },
    {
      fault: 'a log directory below one that is closed',
      damage: `mkdir -m 0 closed && echo log.dirs=$PWD/closed/data/1 >> ${file}`,
    },
  ]),
])("reset removes a cluster whose file has $fault, and spares Kafka's data", async ({ damage }) => {
  const disk = join(realpathSync(session.folder), 'disk')
  await run(`jackdaw start --override log.dirs=$JACKDAW_HOME/data/1,${disk} &&
    jackdaw topics create t -p 2 && jackdaw stop && rm home/data/1/meta.properties ${disk}/meta.properties &&
    ${plantKafka} && ${damage}`)
  const { stderr } = await run(
    `${asUser} jackdaw reset --yes; code=$?; rmdir closed; exit $code`,
    1,
  )
  expect(stderr).toContain(`records remain in ${disk}`)
  expect(stderr.includes('/closed/data/1 (permission denied)')).toBe(damage.includes('closed'))
  expect(readdirSync(session.home, { recursive: true }).sort()).toEqual([
    'data',
    'data/kafka',
    'data/kafka/meta.properties',
    'data/kafka/t-0',
    'data/kafka/t-0/partition.metadata',
  ])
})

const startWithSecond = `jackdaw start --override log.dirs=$JACKDAW_HOME/data/1,$JACKDAW_HOME/data/1b &&
  jackdaw topics create t -p 2 && jackdaw stop && echo log.dirs=$JACKDAW_HOME/data/1b >> ${file}`

test.runIf(canBeDenied)(
  "reset spares a directory whose meta.properties it may not open, unless it's a broker's",
  async () => {
    await run(`${startWithSecond} && ${plantKafka} && rm -f home/data/1*/.jackdaw* &&
    chmod 0 home/data/*/meta.properties`)
    const { stderr } = await run(`${asUser} jackdaw reset --yes`)
    expect(stderr).toContain("kept what it can't identify as the cluster's: data/kafka\n")
    expect(readdirSync(join(session.home, 'data'))).toEqual(['kafka'])
    expect(existsSync(join(session.home, 'data/kafka/t-0/partition.metadata'))).toBe(true)
  },
)

test.runIf(canBeDenied).each(['0', '300'])(
  "reset names a log directory in data with mode %s, and doesn't call it outside",
  async (mode) => {
    await run(`${startWithSecond} && chmod ${mode} home/data/1b`)
    const { stdout, stderr } = await run(
      `${asUser} jackdaw reset --yes; code=$?; chmod 700 home/data/1b; exit $code`,
      1,
    )
    expect(stdout).toBe(`removed the cluster in ${session.home}\n`)
    expect(stderr).toMatch(/records may remain in \S+data\/1b \(permission denied\)/)
    expect(stderr).not.toContain('outside')
  },
)

test("reset removes the lock of a failed first start, but not a user's file of that name", async () => {
  await run('mkdir home && touch home/.lock && jackdaw reset --yes')
  expect(readdirSync(session.home)).toEqual([])
  expect(await session.sh('echo mine > home/.lock && jackdaw reset --yes')).toMatchObject({
    code: 1,
  })
  expect(readdirSync(session.home)).toEqual(['.lock'])
})

test('reset leaves a lock that a start holds', async () => {
  await run('mkdir home')
  const lock = lockDirectory(session.home)
  const said = await session.sh('jackdaw reset --yes').finally(() => lock.release())
  expect(said).toMatchObject({ code: 1, stderr: expect.stringContaining('is in use by') })
})

test('an error about the file names it, and another cluster starts on other ports', async () => {
  const findPorts = async (home: string) =>
    (
      await run(`grep -E '^(listeners|jackdaw.registry.port)=' ${home}/broker-1.properties`)
    ).stdout.match(/\d+$/gm)!
  await run(`jackdaw start && jackdaw stop && ${addBadEscape}`)
  for (const line of [
    'jackdaw start',
    `jackdaw broker --config "$JACKDAW_HOME"/broker-1.properties`,
  ]) {
    expect(await session.sh(line), line).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(`${session.home}/broker-1.properties: Malformed \\uxxxx`),
    })
  }
  await run('jackdaw start --home other && jackdaw stop --home other')
  expect(new Set([...(await findPorts('home')), ...(await findPorts('other'))]).size).toBe(4)
})

test("reset keeps the logs behind a link that it shares with a cluster whose file can't be read", async () => {
  await run(`mkdir home other logs && ln -s ../logs home/logs && ln -s ../logs other/logs &&
    jackdaw start && jackdaw stop && jackdaw start --home other && jackdaw stop --home other &&
    ${addBadEscape} && rm -rf "$XDG_STATE_HOME/jackdaw/brokers" && jackdaw reset --yes --home other`)
  expect(existsSync(join(session.folder, 'logs', 'broker-1.log'))).toBe(true)
})

test("reset names a copy's own records, not its original's, if the copy's file can't be read", async () => {
  await run(`jackdaw start --home first --override log.dirs=$PWD/first/extra &&
    jackdaw produce t a --home first && jackdaw stop --home first && cp -a first home &&
    ${addBadEscape}`)
  const { stderr } = await run('jackdaw reset --yes', 1)
  expect(stderr).toContain(`records remain in ${realpathSync(session.home)}/extra\n`)
})
