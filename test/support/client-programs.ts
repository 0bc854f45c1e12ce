/**
 * The clients of `test/client-libraries`: how to fetch and build each one (with pinned versions,
 * kept under `.cache/`), what it needs on the machine, and the results of its run. `npm test` does
 * not need them.
 */
import { spawnSync } from 'node:child_process'
import { copyFileSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { mavenClasspath } from './apache-tools.ts'
import { remembered, tool } from './cached-build.ts'
import { javaProgram } from './java-process.ts'
import { type Command, run } from './processes.ts'
import { type Available, projectRoot, which } from './project.ts'

const folder = join(projectRoot, 'test', 'client-libraries')

export const steps = [
  ...['create', 'describe', 'none', 'gzip', 'snappy', 'lz4', 'zstd'],
  ...['consume', 'group', 'groups', 'delete'],
] as const
export type Step = (typeof steps)[number]

/** The result of one step of a client. `missing`: the program ended before it. */
export type Verdict = { outcome: 'ok' | 'fail' | 'skip' | 'missing'; reason: string }
export type ClientRun = { client: string; verdicts: Record<Step, Verdict>; output: string }

export type Client = {
  name: string
  /** The version that its build file pins. */
  version: string
  language: string
  /** Whether it can connect to a unix socket. */
  unixSocket: boolean
  /** Fetches and builds the client. Returns its command without arguments. */
  prepare(): Available<Command>
}

type Program =
  | 'actor'
  | 'member'
  | 'producer'
  | 'writer'
  | 'transactions'
  | 'login'
  | 'workers'
  | 'printer'
  | 'copier'
  | 'onetest'

/** The command of another program of the same client. */
export function otherProgram(client: Command, program: Program): Command {
  if (client.command === 'java') {
    const file = `${program[0]!.toUpperCase()}${program.slice(1)}.java`
    return javaProgram(join(folder, 'java-client', file), client.env!.CLASSPATH!)
  }
  // All Go programs are in one binary, whose first argument is the program's name.
  if (client.args.length === 0) return { ...client, args: [program] }
  const args = client.args.map((each) => each.replace(/\bclient\.(?=\w+$)/, `${program}.`))
  return { ...client, args }
}

/** Every client of the folder. */
export const clients: readonly Client[] = [
  {
    name: 'kafkajs',
    version: pinned(
      '../../package-lock.json',
      /"node_modules\/kafkajs": \{\s+"version": "([^"]+)"/,
    ),
    language: 'Node.js',
    unixSocket: true,
    prepare: () => ready({ command: process.execPath, args: [join(folder, 'kafkajs/client.mjs')] }),
  },
  python('confluent-kafka', 'Python, librdkafka', /confluent-kafka==(\S+)/),
  {
    name: 'kcat',
    version: kcatVersion(),
    language: 'C, librdkafka',
    unixSocket: false,
    prepare: () =>
      which('kcat') === null
        ? lacking('no kcat on the PATH (Debian: apt-get install kcat)')
        : ready({ command: 'bash', args: [join(folder, 'kcat/client.sh')] }),
  },
  java('4.3'),
  java('3.9'),
  java('2.8'),
  python('kafka-python', 'Python', /kafka-python==(\S+)/),
  python('kafka-python-old', 'Python', /kafka-python==(\S+)/, 'kafka-python'),
  python('aiokafka', 'Python', /aiokafka==(\S+)/),
  go('kafka-go', /segmentio\/kafka-go (\S+)/),
  go('sarama', /IBM\/sarama (\S+)/),
  go('franz-go', /twmb\/franz-go (\S+)/),
  {
    name: 'rskafka',
    version: pinned('rskafka/Cargo.toml', /rskafka = "=([^"]+)"/),
    language: 'Rust',
    unixSocket: false,
    prepare: buildRust,
  },
]

/**
 * Clients of a schema registry. Their programs take a bootstrap address, the registry's address and
 * a prefix for topics and subjects.
 */
export const schemaClients: readonly Client[] = [
  python('confluent-kafka-schemas', 'Python', /confluent-kafka\[.*\]==(\S+)/),
  node('confluentinc-schemaregistry', /"@confluentinc\/schemaregistry": "(.+)"/),
  node('kafkajs-schema-registry', /"@kafkajs\/confluent-schema-registry": "(.+)"/),
  go('franz-go-sr', /twmb\/franz-go\/pkg\/sr (\S+)/),
]
export const schemaSteps = ['avro', 'protobuf', 'json', 'refused', 'found'] as const

/**
 * Runs a prepared client. Its topics and groups start with `prefix`, which must be new to the
 * cluster.
 */
export async function runClient(
  client: Client,
  command: Command,
  bootstrap: string,
  prefix: string,
): Promise<ClientRun> {
  const finished = await run(
    { ...command, args: [...command.args, bootstrap, prefix] },
    { timeoutMs: 180_000 },
  )
  const stdout = finished.stdout.toString()
  const verdicts = Object.fromEntries(
    steps.map((step) => [step, { outcome: 'missing', reason: 'the program ended before' }]),
  ) as Record<Step, Verdict>
  for (const line of stdout.split('\n')) {
    const [, outcome, step, reason = ''] = /^(ok|fail|skip) (\S+) ?(.*)$/.exec(line) ?? []
    if (step !== undefined && step in verdicts) {
      verdicts[step as Step] = { outcome: outcome as 'ok' | 'fail' | 'skip', reason }
    }
  }
  const output = `${stdout}${finished.stderr}${finished.timedOut ? 'it did not end in time\n' : ''}`
  return { client: client.name, verdicts, output }
}

/** The steps that failed. */
export function failures({ verdicts }: ClientRun): { step: Step; verdict: Verdict }[] {
  return steps
    .map((step) => ({ step, verdict: verdicts[step] }))
    .filter(({ verdict }) => verdict.outcome === 'fail' || verdict.outcome === 'missing')
}

function python(name: string, language: string, version: RegExp, program = name): Client {
  const requirements = join(folder, name, 'requirements.txt')
  return {
    name,
    version: pinned(`${name}/requirements.txt`, version),
    language,
    unixSocket: false,
    prepare() {
      const interpreter = pythonWith(requirements, name)
      if (!interpreter.ok) return interpreter
      return ready({ command: interpreter.value, args: [join(folder, program, 'client.py')] })
    },
  }
}

/** The path of a Python that has these packages. */
export function pythonWith(requirements: string, name: string): Available<string> {
  if (which('python3') === null) return lacking('no python3 on the PATH')
  const built = remembered(
    `python-${name}`,
    [requirements],
    (target) => {
      tool('python3', ['-m', 'venv', target])
      tool(join(target, 'bin', 'pip'), [
        ...['install', '--quiet', '--disable-pip-version-check'],
        ...['--requirement', requirements],
      ])
    },
    (target) => ({ command: join(target, 'bin', 'python'), args: [] }),
  )
  return built.ok ? { ok: true, value: built.value.command } : built
}

function go(name: string, version: RegExp): Client {
  const source = join(folder, name)
  return {
    name,
    version: pinned(`${name}/go.mod`, version),
    language: 'Go',
    unixSocket: false,
    prepare() {
      if (which('go') === null) return lacking('no go on the PATH')
      const files = readdirSync(source).map((file) => join(source, file))
      return remembered(
        `go-${name}`,
        files,
        (target) => tool('go', ['build', '-C', source, '-o', join(target, 'client'), '.']),
        (target) => ({ command: join(target, 'client'), args: [] }),
      )
    },
  }
}

function node(name: string, version: RegExp): Client {
  const packages = join(folder, name, 'package.json')
  return {
    name,
    version: pinned(`${name}/package.json`, version),
    language: 'Node.js',
    unixSocket: false,
    prepare: () =>
      remembered(
        `node-${name}`,
        [packages],
        (target) => {
          copyFileSync(packages, join(target, 'package.json'))
          const quietly = ['--ignore-scripts', '--no-audit', '--no-fund']
          tool('npm', ['install', '--prefix', target, ...quietly])
        },
        (target) => ({
          command: process.execPath,
          args: [join(folder, name, 'client.cjs')],
          env: { NODE_PATH: join(target, 'node_modules') },
        }),
      ),
  }
}

function java(line: string): Client {
  const name = `java-client-${line}`
  return {
    name,
    version: pinned(`${name}/pom.xml`, /<version>(\d+\.\d+\.\d+)<\/version>/),
    language: 'Java',
    unixSocket: false,
    prepare() {
      if (which('java') === null) return lacking('no java on the PATH')
      const classpath = mavenClasspath(join(folder, name), name)
      if (!classpath.ok) return classpath
      return ready(javaProgram(join(folder, 'java-client', 'Client.java'), classpath.value))
    },
  }
}

function buildRust(): Available<Command> {
  if (which('cargo') === null) return lacking('no cargo on the PATH')
  const source = join(folder, 'rskafka')
  const files = ['Cargo.toml', 'Cargo.lock', 'src/main.rs'].map((file) => join(source, file))
  return remembered(
    'rust-rskafka',
    files,
    (target) =>
      tool('cargo', [
        ...['build', '--quiet', '--locked', '--manifest-path', join(source, 'Cargo.toml')],
        ...['--target-dir', target],
      ]),
    (target) => ({ command: join(target, 'debug', 'rskafka-client'), args: [] }),
  )
}

function pinned(file: string, pattern: RegExp): string {
  return pattern.exec(readFileSync(join(folder, file), 'utf8'))?.[1] ?? 'unknown'
}

function kcatVersion(): string {
  const said = spawnSync('kcat', ['-V'], { encoding: 'utf8' }).stdout ?? ''
  return /Version (\S+)/.exec(said)?.[1] ?? 'of Debian'
}

function ready(command: Command): Available<Command> {
  return { ok: true, value: command }
}

function lacking(reason: string): { ok: false; reason: string } {
  return { ok: false, reason }
}

/** The limit for a test that may be the first to download and build its client. */
export const buildAndRunMs = 900_000
