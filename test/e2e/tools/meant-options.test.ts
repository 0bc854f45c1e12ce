/** Options and suggested commands have the effect that the user asked for, and no other. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { shellWord } from '../../../src/base/shell-word.ts'
import { loadDeclaration } from '../../../src/cli/declarations.ts'
import { isShorthand } from '../../../src/cli/options/command.ts'
import { commands } from '../../../src/cli/program/commands.ts'
import { flags } from '../../../src/cli/program/guesses/flags.ts'
import { toolNames } from '../../../src/cli/tools.ts'
import { atTerminal, hasTerminals } from '../../support/terminal.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
let address: string

async function succeed(line: string): Promise<string> {
  const { code, stdout, stderr } = await session.sh(line)
  expect(code, `${line}\n${stdout}${stderr}`).toBe(0)
  return stdout
}

const awkward = `a.b (c) it's" or key=k|$`

beforeAll(async () => {
  session = newSession()
  const records = [
    { key: 'k 1', value: awkward, headers: { h: awkward } },
    { key: 'k', value: awkward.replace('.', 'x'), headers: { h: 'a.b (c) it' } },
  ]
  const files = {
    'notes.jsonl': records.map((record) => `${JSON.stringify(record)}\n`).join(''),
    'topics.yaml': 'topics:\n  applied: {}\n',
    'a.avsc': '{"type":"record","name":"A","fields":[]}',
  }
  for (const [name, text] of Object.entries(files)) writeFileSync(join(session.folder, name), text)
  await succeed('jackdaw start && jackdaw produce notes --input jsonl < notes.jsonl')
  address = (await session.status()).brokers[0]!.address!
})
afterAll(() => session.end())

describe('--dry-run', () => {
  const reset = '--group billing --to-earliest'
  /** The options for each action that changes something. */
  const lines: Record<string, string> = {
    'consumer-groups --delete': '--group billing',
    'consumer-groups --delete-offsets': '--group billing --topic notes',
    'consumer-groups --reset-offsets': `${reset} --topic notes`,
    'share-groups --delete': '--group workers',
    'share-groups --delete-offsets': '--group workers --topic notes',
    'share-groups --reset-offsets': '--group workers --topic notes --to-earliest',
    'streams-groups --delete': '--group billing',
    'streams-groups --delete-offsets': '--group billing --input-topic notes',
    'streams-groups --reset-offsets': `${reset} --input-topic notes`,
    'streams-application-reset': '--application-id billing --input-topics notes --force',
    'features upgrade': '--feature group.version=1',
    'features downgrade': '--feature group.version=0',
    'features disable': '--feature group.version',
    'metadata-quorum add-controller': '',
    'metadata-quorum remove-controller': '-i 1 -d AAAAAAAAAAAAAAAAAAAAAQ --unregister',
    'groups delete': 'billing',
    'groups reset': 'billing --to-earliest',
    'broker balance': '',
    apply: 'topics.yaml',
    copy: 'notes --as copied --yes --to-bootstrap-server ADDRESS',
    'schemas register': 'a.avsc --subject a-value',
  }

  test('is tried below for every action that accepts it', async () => {
    const hasIt = (options: readonly object[] = []) =>
      /dry-run"|--dry-run"/.test(JSON.stringify(options))
    const ofTools = (await Promise.all(toolNames.map(loadDeclaration))).flatMap((tool) => {
      const changing = tool.actions?.filter((name) => !/list|describe|history|validate/.test(name))
      const own = changing?.map((name) => `${tool.name} --${name}`) ?? [tool.name]
      const nested = (tool.commands ?? []).filter(({ options }) => hasIt(options))
      return [
        ...(hasIt(tool.options) ? own : []),
        ...nested.map(({ name }) => `${tool.name} ${name}`),
      ]
    })
    const ofCommands = commands.flatMap((command) =>
      isShorthand(command)
        ? []
        : [command, ...(command.subcommands ?? [])]
            .filter(({ options }) => hasIt(options))
            .map(({ name }) => (name === command.name ? name : `${command.name} ${name}`)),
    )
    const shortForms = ['groups delete', 'groups reset']
    expect(Object.keys(lines).sort()).toEqual([...ofTools, ...ofCommands, ...shortForms].sort())
  })

  test('leaves the cluster as it was, in either spelling', async () => {
    await succeed(
      'jackdaw consume notes -e --group billing && jackdaw topics create billing-store-changelog && ' +
        'jackdaw share-groups --reset-offsets --group workers --topic notes --to-latest --execute',
    )
    const look = () =>
      succeed(
        'jackdaw export --all && jackdaw groups list && jackdaw lag --output plain && ' +
          'jackdaw get-offsets --exclude-internal-topics && jackdaw features describe | cut -d E -f 1 && ' +
          'jackdaw metadata-quorum describe --status | grep Voters',
      )
    const before = await look()
    expect(before).toMatch(/billing[\s\S]*workers/)
    for (const [command, options] of Object.entries(lines)) {
      const [name, action = ''] = command.split(' ')
      const line = `${action} ${options.replace('ADDRESS', address)} --dry-run`
      const { stderr } = await session.sh(`jackdaw ${name} ${line}`)
      expect(stderr, command).not.toMatch(/unknown option|unrecognized/)
      if (name !== 'groups' && toolNames.includes(name!)) {
        await session.sh(`${name} --bootstrap-server ${address} ${line}`)
      }
    }
    expect(await look()).toBe(before)
  })
})

describe("a suggestion that carries the user's text into another syntax", () => {
  const text = shellWord(awkward)
  const lastRecord = 'jackdaw consume written --tail 1 -q -f %k/%h/%s'
  /**
   * By the row's `ours`: what the user types, a command to run after the suggestion, and the
   * output.
   */
  const cases: [ours: string, typed: string, after: string, output: string][] = [
    ['--grep ESCAPED', `consume notes -e -f %o --contains ${text}`, ':', '0'],
    ['--grep WORDS', "consume notes -e -f %o --match 'k 1'", ':', '0'],
    ['--key WORDS', "consume notes -e -f %o --filter-key 'k'", ':', '1'],
    ['--where header.HEADER=QUOTED', `consume notes -e -f %o --header h:${text}`, ':', '0'],
    ['--where value=QUOTED', `find notes --value ${text}`, ':', '"offset":0,'],
    ['WORDS', "find notes --grep 'k 1'", ':', '"offset":0,'],
    [
      '--format %kSEPARATOR%s\\n',
      String.raw`consume notes -e -n 1 -K '\t$'`,
      ':',
      `k 1\t$${awkward}\n`,
    ],
    ['--format %sSEPARATOR', "consume notes -e -n 1 -D '*'", ':', `${awkward}*`],
    [
      '--header HEADERS',
      "produce written v --headers 'a=1:2,b:x y=z'",
      lastRecord,
      '/a=1:2,b=x y=z/v',
    ],
    [
      '--header HEADER=VALUE',
      "produce written v -H 'url:http://a,b'",
      lastRecord,
      '/url=http://a,b/v',
    ],
    ['--key-separator SIGN', String.raw`produce written 'k.*v' -f '%k.*%v\n'`, lastRecord, 'k//v'],
    ['--topic TOPICS', 'group seek g --to start --topics notes,written --json', ':', '"written"'],
  ]

  test('has a case for each such row', () => {
    const converts = /ESCAPED|QUOTED|WORDS|SEPARATOR|SIGN|HEADER|TOPICS/
    const rows = Object.values(flags).flatMap((some) => some.map(([, ours]) => ours ?? ''))
    expect([...new Set(rows.filter((ours) => converts.test(ours)))].sort()).toEqual(
      cases.map(([ours]) => ours).sort(),
    )
  })

  test.each(cases)('%s has the effect of jackdaw %s', async (_, typed, after, output) => {
    const { stderr } = await session.sh(`jackdaw ${typed}`)
    const suggested = /^Try: (.*)$/m.exec(stderr)?.[1] ?? `echo ${shellWord(stderr)}; false`
    const printed = await succeed(`${suggested} && ${after}`)
    if (output.startsWith('"'))
      expect(printed.trim().split('\n')).toEqual([expect.stringContaining(output)])
    else expect(printed).toBe(output)
  })
})

test('topics alter sets and deletes configs, and changes nothing if one is refused', async () => {
  const describeTopic = async () =>
    JSON.parse(await succeed('jackdaw topics describe users --json'))[0]
  await succeed('jackdaw topics create users -p 1 -c segment.ms=1h')
  await succeed(
    'jackdaw topics alter users -p 2 -c cleanup.policy=compact,delete -c retention.ms=1d --delete-config segment.ms',
  )
  const configs = { 'cleanup.policy': 'compact,delete', 'retention.ms': '86400000' }
  await session.until('jackdaw topics describe users', (stdout) =>
    /Count: 2.*retention/.test(stdout),
  )
  const altered = await describeTopic()
  expect(altered.configs).toMatchObject(configs)
  expect(altered.configs).not.toHaveProperty(['segment.ms'])
  const refused = await session.sh('jackdaw topics alter users -p 3 -c retention.msx=1')
  expect(refused).toMatchObject({ code: 1, stderr: expect.stringContaining('retention.msx') })
  expect((await describeTopic()).partitionCount).toBe(2)
  const shrunk = await session.sh('jackdaw topics alter users -p 1 -c retention.ms=1')
  expect(shrunk).toMatchObject({ code: 1, stdout: '' })
  expect((await describeTopic()).configs).toMatchObject(configs)
  const mistyped = await session.sh('jackdaw topics alter users --delete-config retention.mss')
  expect(mistyped).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('name: retention.mss'),
  })
})

test.skipIf(!hasTerminals).each([
  ['topics alter unset-a', 'unset-a'],
  ['configs --alter --topic unset-b', 'topic unset-b'],
])('%s only says that it removed a config that was set', async (command, owner) => {
  await succeed(`jackdaw topics create ${command.split(' ').at(-1)} -c segment.ms=1h`)
  const line = `jackdaw ${command} --delete-config segment.ms,retention.bytes`
  expect((await atTerminal(session, line)).text.replace(/\s+/g, ' ').trim()).toBe(
    `Removed segment.ms from ${owner}. retention.bytes was not set on ${owner}.`,
  )
})

test('groups delete takes several names, and splits none', async () => {
  const groups = "a b 'a,b' 'c d'"
  await succeed(`for g in ${groups}; do jackdaw consume notes -e --group "$g" || exit; done`)
  await succeed("jackdaw groups delete 'a,b' 'c d'")
  const left = JSON.parse(await succeed('jackdaw consumer-groups --list --json'))
  expect(JSON.stringify(left)).toMatch(/"a"/)
  expect(JSON.stringify(left)).not.toMatch(/a,b|c d/)
})

test('topics describe --json has the records and sizes', async () => {
  const [topic] = JSON.parse(
    await session.until(
      'jackdaw topics describe notes --json',
      (json) => !/"records":null|Bytes":null|Bound":true/.test(json),
    ),
  )
  expect(topic).toMatchObject({
    records: 2,
    partitions: [{ records: 2, sizeBytes: topic.sizeBytes }],
  })
  expect(topic.sizeBytes).toBeGreaterThan(2 * awkward.length)
})

test.skipIf(!hasTerminals).each([
  ['default', '', ', kept for 7d\n'],
  [
    'both',
    '-c retention.ms=90m -c retention.bytes=1048576',
    ', kept for 1h 30m or up to 1.0 MiB per partition\n',
  ],
  ['state', '-c cleanup.policy=compact', ', compacted\n'],
  ['endless', '-c retention.ms=-1', ', kept forever\n'],
])('at a terminal, topics describe shows the retention of %s', async (name, configs, line) => {
  await succeed(`jackdaw topics create ${name} ${configs}`)
  expect((await atTerminal(session, `jackdaw topics describe ${name}`)).text).toContain(line)
})

test("copying a group's offsets is refused if they can't be from this cluster", async () => {
  await succeed('jackdaw consume notes -e --group old && jackdaw produce extra x')
  await succeed('jackdaw groups reset old --to-current --dry-run --export > own.csv')
  const copy = (file: string) =>
    session.sh(`jackdaw groups reset new --from-file ${file} --execute`)
  expect(await copy('own.csv')).toMatchObject({ code: 0, stderr: '' })
  expect(await copy('own.csv --topic extra')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("notes-0, which you didn't name"),
  })
  writeFileSync(join(session.folder, 'far.csv'), 'notes,0,500\n')
  expect(await copy('far.csv')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('from another cluster'),
  })
})

test('doctor takes -b', async () => {
  expect(await succeed(`jackdaw doctor -b ${address}`)).toContain(address)
})

test("produce says that it's waiting for a topic that the cluster doesn't create", async () => {
  await succeed('jackdaw stop && jackdaw start --override auto.create.topics.enable=false')
  const running = session.start('exec jackdaw produce ntoes hello')
  await running.outputs((output) => output.includes('waits for it; did you mean notes?'), 50_000)
  await succeed('jackdaw topics create ntoes')
  expect((await running.finished).code).toBe(0)
})
