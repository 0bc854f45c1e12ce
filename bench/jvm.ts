/**
 * The Java library and the drop-in beside Spring's `@EmbeddedKafka`, each in a new JVM.
 *   npm run bench -- jvm    ROUNDS=3 in the environment sets how often the suites run
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { mavenClasspath } from '../test/support/apache-tools.ts'
import { runChecked } from '../test/support/processes.ts'
import { fetchEnvironment, projectRoot } from '../test/support/project.ts'
import { sideBySide } from './support/measure.ts'
import { print, row } from './support/table.ts'

const rounds = Number(process.env.ROUNDS ?? 3)
/** Single starts vary by 10% and more. */
const startRounds = 21
const classCount = 10
const limits = { timeoutMs: 900_000 }
const sources = join(projectRoot, 'bench', 'jvm')

const { version } = JSON.parse(readFileSync(join(projectRoot, 'package.json'), 'utf8'))
const findJar = (name: string) =>
  join(projectRoot, 'java', name, 'target', `${name}-${version}.jar`)
const spring = mavenClasspath(sources, 'jvm-benchmark')
if (!spring.ok) throw new Error(spring.reason)
const env = fetchEnvironment() as Record<string, string>
const cwd = join(projectRoot, 'java')
await runChecked({ command: 'mvn', args: ['--batch-mode', 'package'], cwd, env }, limits)

const directory = mkdtempSync(join(tmpdir(), 'jvm-benchmark-'))
const classPath = [directory, sources, findJar('jackdaw'), spring.value].join(delimiter)
const embedded =
  '@org.springframework.kafka.test.context.EmbeddedKafka' +
  '(topics = "orders", partitions = 1, adminTimeout = 120)\n' +
  '@org.springframework.test.annotation.DirtiesContext'
const sides = {
  jackdaw: { classPath, annotations: '@jackdaw.JackdawTest(topics = "orders")' },
  dropIn: {
    classPath: findJar('jackdaw-embedded-kafka') + delimiter + classPath,
    annotations: embedded,
  },
  apache: { classPath, annotations: embedded },
}
type Side = keyof typeof sides
const names = Object.keys(sides) as Side[]
const listClasses = (side: Side) => Array.from({ length: classCount }, (_, i) => `${side}${i}`)

try {
  await compile()
  // The first start on a machine unpacks the jar, and saves V8's compiled code.
  await runJava('jackdaw', 'bench.Suite', `bench.${listClasses('jackdaw')[0]}`)
  const starts = await sideBySide(names, startRounds, async (side) => {
    const { stdout } = await runJava(side, 'bench.FirstRecord', side)
    return /^seconds (\S+) (\S+)$/m.exec(stdout.toString())!.slice(1).map(Number)
  })
  addRows('start to a ready topic, s', (side) => starts[side]!.map(([ready]) => ready!))
  addRows('start to first record, s', (side) => starts[side]!.map(([, written]) => written!))
  const suites = await sideBySide(names, rounds, async (side) => {
    const began = performance.now()
    await runJava(side, 'bench.Suite', ...listClasses(side).map((name) => `bench.${name}`))
    const seconds = (performance.now() - began) / 1000
    console.error(`${side}: ${seconds.toFixed(1)} s`)
    return seconds
  })
  addRows(`${classCount} Spring Boot classes, s`, (side) => suites[side]!)
  print(['medians; "apache" is @EmbeddedKafka; a ratio above 1: ours is better'])
} finally {
  rmSync(directory, { recursive: true })
}

async function compile(): Promise<void> {
  const classes = names.flatMap((side) =>
    listClasses(side).map((name) => `${sides[side].annotations} class ${name} extends Suite {}`),
  )
  const generated = join(directory, 'Classes.java')
  writeFileSync(generated, ['package bench;', ...classes].join('\n'))
  const files = [generated, join(sources, 'Suite.java'), join(sources, 'FirstRecord.java')]
  const args = ['-proc:none', '-cp', classPath, '-d', directory, ...files]
  await runChecked({ command: 'javac', args }, limits)
}

function runJava(side: Side, ...args: string[]) {
  const options = ['-cp', sides[side].classPath, `-Djava.io.tmpdir=${directory}`]
  return runChecked({ command: 'java', args: [...options, ...args] }, limits)
}

function addRows(job: string, listSeconds: (side: Side) => number[]): void {
  const apache = listSeconds('apache')
  row(job, { jackdaw: listSeconds('jackdaw'), apache }, 2)
  row('  with the drop-in', { jackdaw: listSeconds('dropIn'), apache }, 2)
}
