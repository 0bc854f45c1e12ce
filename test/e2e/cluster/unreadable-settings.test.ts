/** `jackdaw reset` is the last resort for a cluster whose properties files can't be read. */
import { existsSync, readdirSync, realpathSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { optionalRows } from '../../support/optional-rows.ts'
import { which } from '../../support/project.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
beforeEach(() => {
  session = newSession()
})
afterEach(() => session.end())

async function run(line: string) {
  const said = await session.sh(line)
  expect(said, line).toMatchObject({ code: 0 })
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
  const { stderr } = await run(`${asUser} jackdaw reset --yes; code=$?; rmdir closed; exit $code`)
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
  const { stderr } = await run(`jackdaw start --home first --override log.dirs=$PWD/first/extra &&
    jackdaw produce t a --home first && jackdaw stop --home first && cp -a first home &&
    ${addBadEscape} && jackdaw reset --yes`)
  expect(stderr).toContain(`records remain in ${realpathSync(session.home)}/extra\n`)
})
