/** A command writes to the cluster that was meant, and names the real cause of a mistake. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { holdPort } from '../../support/ports.ts'
import { end } from '../../support/processes.ts'
import { atTerminal, hasTerminals } from '../../support/terminal.ts'
import { newSession, type Session } from '../session.ts'

let local: Session
let other: Session
let otherAddress: string
let localRegistry: string

const write = (name: string, text: string) => writeFileSync(join(local.folder, name), text)

async function run(line: string, session = local): Promise<string> {
  const { code, stdout, stderr } = await session.sh(line)
  expect(code, `${line}\n${stderr}`).toBe(0)
  return stdout
}

beforeAll(async () => {
  local = newSession()
  other = newSession()
  localRegistry = /schemas on (\S+)/.exec(await run('jackdaw start'))![1]!
  await run('jackdaw start --no-registry', other)
  otherAddress = (await other.status()).brokers[0]!.address!
  await run(`jackdaw clusters add prod ${otherAddress}`)
  await run('seq 5 | jackdaw produce orders && jackdaw consume orders -g billing -e')
  write('name.avsc', '"string"')
})
afterAll(() => Promise.all([local.end(), other.end()]))

test("a write doesn't pair a cluster with another's registry, unless that is named", async () => {
  const produce = `jackdaw produce names '"ann"' --schema name.avsc`
  for (const target of ['--cluster prod', `-b ${otherAddress}`]) {
    const refused = await local.sh(`SCHEMA_REGISTRY_URL=${localRegistry} ${produce} ${target}`)
    expect(refused.code).toBe(1)
    expect(refused.stderr).toContain('belongs to the local cluster')
  }
  expect(await run('jackdaw topics', other)).not.toContain('names')
  await run(`${produce} -b ${otherAddress} --registry ${localRegistry}`)
  expect(await run('jackdaw topics', other)).toContain('names')
})

test('apply names a registry that it inherits from the environment', async () => {
  write('typed.yaml', 'topics:\n  typed:\n    schema: name.avsc\n')
  const { code, stderr } = await local.sh(
    `SCHEMA_REGISTRY_URL=${localRegistry} jackdaw apply typed.yaml`,
  )
  expect(code, stderr).toBe(0)
  expect(stderr).toContain(`the schemas go to ${localRegistry}`)
})

test.each(['topics list', 'doctor'])(
  "%s refuses a profile with another cluster's credentials",
  async (command) => {
    write('elsewhere.properties', 'bootstrap.servers=127.0.0.1:1\nsasl.password=secret\n')
    const { code, stderr } = await local.sh(
      `jackdaw ${command} --cluster prod --command-config elsewhere.properties`,
    )
    expect(code).toBe(1)
    expect(stderr).toContain('has credentials for 127.0.0.1:1')
  },
)

test('an address without a host leads to that port on localhost, in options and properties', async () => {
  const address = otherAddress.replace('127.0.0.1', '')
  await run(`echo one | console-producer --bootstrap-server ${address} --topic hostless &&
    producer-perf-test --topic hostless --num-records 1 --record-size 1 --throughput -1 \
      --command-property bootstrap.servers=${address}`)
  expect(await run(`get-offsets --topic hostless --bootstrap-server ${address}`)).toBe(
    'hostless:0:2\n',
  )
  expect(await run('jackdaw topics')).not.toContain('hostless')
})

test.each([
  ['orders,0,', 'line 1: the offset is missing'],
  ['orders,0,"1,500"', 'line 1: "1,500" is not an offset'],
  ['orders,0,1,500', 'line 1: there are 4 columns'],
])('a reset rejects the row %s', async (row, cause) => {
  write('plan.csv', `${row}\n`)
  const { code, stdout, stderr } = await local.sh(
    'jackdaw groups reset billing --from-file plan.csv --yes',
  )
  expect({ code, stdout }).toEqual({ code: 1, stdout: '' })
  expect(stderr).toContain(cause)
})

test('a reset rejects a group without offsets', async () => {
  const { code, stdout, stderr } = await local.sh('jackdaw groups reset typo --to-earliest -y')
  expect({ code, stdout }).toEqual({ code: 1, stdout: '' })
  expect(stderr).toContain('there is no group typo')
})

test('short forms print only data to stdout, and have their own help', async () => {
  write('empty.properties', '')
  expect(
    await run('jackdaw consume orders -e -n 1 --output plain --consumer.config empty.properties'),
  ).toHaveLength(2)
  const twice = await local.sh('jackdaw topics create orders')
  expect({ ...twice, stderr: twice.stderr.trim().split('\n').length }).toEqual({
    code: 1,
    stdout: '',
    stderr: 1,
  })
  expect(await run('jackdaw topics create --help')).toMatch(/create <topic>[\s\S]*-r, /)
  expect((await local.sh('jackdaw groups reset g --nonsense')).stderr).toContain(
    'jackdaw groups reset --help',
  )
  await run('jackdaw topics create a b')
  expect(await local.sh('jackdaw topics delete a b')).toEqual({
    code: 0,
    stdout: '',
    stderr: 'Deleted topic a.\nDeleted topic b.\n',
  })
})

test("a script that names a stopped cluster's address is told how to start it", async () => {
  await run('jackdaw stop', other)
  const { port, release } = await holdPort()
  onTestFinished(async () => void (await release()))
  const awaitWarning = async (line: string, warning: string) => {
    const tool = other.start(`exec ${line} 2>&1`)
    onTestFinished(async () => void (await end(tool, 'SIGKILL')))
    await tool.outputs((output) => output.includes(warning), 60_000)
    return tool
  }
  const unadvised = await Promise.all([
    awaitWarning(`topics --list --bootstrap-server ${otherAddress}`, 'could not be established'),
    awaitWarning(`jackdaw topics list -b 127.0.0.1:${port}`, 'nothing is listening'),
  ])
  const advice = `jackdaw: the local cluster isn't running; run "jackdaw start" to start it on ${otherAddress}\n`
  const listing = await awaitWarning(`jackdaw topics list -b ${otherAddress}`, advice)
  for (const tool of unadvised) expect(String(tool.stdout())).not.toContain('jackdaw start')

  expect((await other.status()).brokers).toMatchObject([{ state: 'stopped' }])
  await run('jackdaw start', other)
  expect(await listing.finished).toMatchObject({ code: 0 })
})

describe.runIf(hasTerminals)('at a terminal', () => {
  test('a pasted line that the terminal truncates is not stored', async () => {
    await run('jackdaw topics create pasted')
    const keys = `short\n${'x'.repeat(6500)}\n\x04`
    const { code, text } = await atTerminal(local, 'echo ready; jackdaw produce pasted', [
      { prompt: 'ready', keys },
    ])
    expect(code).toBe(1)
    expect(text).toContain('may be truncated')
    expect(await run('jackdaw consume pasted -e --output plain')).toBe('short\n')
  })

  test('wide keys keep the values in one column', async () => {
    await run(
      `jackdaw topics create wide -p 1 && printf '한글:one\\nab:two\\n' | jackdaw produce wide -K:`,
    )
    const { text } = await atTerminal(local, 'jackdaw consume wide -e')
    expect(text).toMatch(/한글 {2}one[\s\S]*ab {4}two/)
  })

  test.each(['127.0.0.1', ''])(
    'a stopped cluster at "%s:PORT" gets an offer to start it, which leaves piped input alone',
    async (host) => {
      await run('jackdaw stop', other)
      const topic = host === '' ? 'delayed' : 'late'
      const line = `echo y1 | jackdaw produce ${topic} -b ${otherAddress.replace('127.0.0.1', host)}`
      const { code } = await atTerminal(other, line, [
        { prompt: 'Start the local cluster', keys: 'y\n' },
      ])
      expect(code).toBe(0)
      expect(await run(`jackdaw consume ${topic} -e --output plain`, other)).toBe('y1\n')
    },
  )
})
