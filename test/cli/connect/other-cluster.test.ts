/** No command uses the local cluster when its client settings name another one. */
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { findServer } from '../../../src/cli/connect/server.ts'
import { loadDeclaration, loadDeclarations } from '../../../src/cli/declarations.ts'
import { isShorthand, optionName } from '../../../src/cli/options/command.ts'
import { parse } from '../../../src/cli/options/parse.ts'
import { commands } from '../../../src/cli/program/commands.ts'
import { listOptions } from '../../../src/cli/program/parse-command.ts'
import { runProgram } from '../../../src/cli/program/program.ts'
import { findTool } from '../../../src/cli/tools.ts'
import { scriptedMachine } from '../machine.ts'

let directory: string
let home: string
let file: string
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'other-cluster-'))
  home = join(directory, 'home')
  file = join(directory, 'staging.properties')
  writeFileSync(file, 'bootstrap.servers=127.0.0.1:1\n')
})
afterEach(() => rmSync(directory, { recursive: true }))

const createMachine = (argv: string[]) => scriptedMachine({ argv, env: { JACKDAW_HOME: home } })
const refusal =
  /staging\.properties sets bootstrap\.servers=127\.0\.0\.1:1.*\n.*--bootstrap-server 127\.0\.0\.1:1\n.*--home /

/** What a tool's parser demands before the tool looks for a cluster. */
const required: Record<string, string> = {
  'console-producer': '--topic t',
  'console-consumer': '--topic t',
  'console-share-consumer': '--topic t',
  'delegation-tokens': '--describe',
  features: 'describe',
  'metadata-quorum': 'describe --status',
  transactions: 'list',
  groups: '--list',
  cluster: 'cluster-id',
  'streams-application-reset': '--application-id a',
  'producer-perf-test': '--topic t --num-records 1 --throughput 1 --record-size 1',
  'verifiable-producer': '--topic t',
  'verifiable-consumer': '--topic t --group-id g',
  'verifiable-share-consumer': '--topic t --group-id g',
}

const clientFiles = (await loadDeclarations()).flatMap((tool) =>
  [...tool.options, ...(tool.commands?.[0]?.options ?? [])]
    .filter(
      ({ name }) =>
        /^((command|consumer|producer|admin)[.-])?config(-file)?$/.test(name) &&
        tool.name !== 'topics',
    )
    .map(({ name }) => ({ tool: tool.name, option: `--${name}` })),
)

test.each(clientFiles)(
  '$tool $option stops before it starts the local cluster',
  async ({ tool, option }) => {
    const words = required[tool.replace(/^.*-(console-)/, '$1')]?.split(' ') ?? []
    const argv = tool === 'cluster' ? [...words, option, file] : [option, file, ...words]
    await expect((await findTool(tool)!()).run(createMachine(argv))).rejects.toThrow(refusal)
    expect(existsSync(home)).toBe(false)
  },
)

// `doctor` checks the cluster that the file names.
const connecting = commands.flatMap((command) =>
  !isShorthand(command) &&
  command.name !== 'doctor' &&
  listOptions(command).some((option) => optionName(option) === '--bootstrap-server')
    ? [command]
    : [],
)

test.each(connecting)('jackdaw $name stops before it starts the local cluster', async (command) => {
  const topics = join(directory, 'topics.yaml')
  writeFileSync(topics, 'topics: [a]\n')
  const operands = (command.arguments ?? [])
    .filter(({ syntax }) => syntax.startsWith('<'))
    .map(() => topics)
  const machine = createMachine([command.name, ...operands, '--command-config', file])
  expect(await runProgram(machine)).toBe(command.name === 'find' ? 2 : 1)
  expect(machine.err()).toMatch(refusal)
  expect(existsSync(home)).toBe(false)
})

test.each([
  ['bootstrap.servers=localhost:19092', '', 'local', "the address is the local broker's"],
  ['bootstrap.servers=SASL_SSL://127.0.0.1:19192, localhost:19092', '', 'local', 'so are both'],
  ['client.id=a', '', 'local', 'the file has no address'],
  ['bootstrap.servers=127.0.0.1:1', '--home h', 'local', '--home selects the local cluster'],
  [
    'bootstrap.servers=127.0.0.1:1',
    '--bootstrap-server 127.0.0.1:2',
    'given',
    'the command line wins',
  ],
  ['bootstrap.servers=localhost:19093', '', 'rejected', 'another cluster on this machine'],
  ['bootstrap.servers=localhost:19092,127.0.0.1:1', '', 'rejected', 'one address is foreign'],
  ['bootstrap.servers=kafka.invalid:19092', '', 'rejected', 'only the port is the same'],
  ['metadata.broker.list=127.0.0.1:1', '', 'rejected', "librdkafka's name for the setting"],
  ['client.id=a', '--command-property bootstrap.servers=127.0.0.1:1', 'rejected', 'a property'],
])('with %s and "%s" the cluster is %s: %s', async (text, line, expected) => {
  mkdirSync(home)
  writeFileSync(
    join(home, 'broker-1.properties'),
    'listeners=PLAINTEXT://127.0.0.1:19092,SECURE://localhost:19192\n',
  )
  writeFileSync(file, text)
  const { options } = await loadDeclaration('console-consumer')
  const argv = ['--command-config', file, ...line.split(' ')]
  const found = await findServer(parse(argv, options), createMachine(argv)).then(
    ({ kind }) => kind,
    (error) => (/nothing was done/.test(error.message) ? 'rejected' : error),
  )
  expect(found).toBe(expected)
})
