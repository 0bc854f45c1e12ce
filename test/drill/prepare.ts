/** Fetches and builds the services of `services/`. The results are kept in `.cache`. */
import { cpSync, existsSync, readdirSync, readFileSync, renameSync, statSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { startKafka } from '../../src/library/kafka.ts'
import { mavenClasspath } from '../support/apache-tools.ts'
import { remembered, tool } from '../support/cached-build.ts'
import { flagsOfArchive } from '../support/class-data-archive.ts'
import { pythonWith } from '../support/client-programs.ts'
import { quickStart, scratchFlag } from '../support/java-process.ts'
import { type Command, end, start } from '../support/processes.ts'
import { type Available, projectRoot, which } from '../support/project.ts'

export type Side = 'buggy' | 'fixed'
export type Service = (side: Side) => Command

export const servicesDirectory = join(projectRoot, 'test', 'drill', 'services')
export const ordersFile = join(servicesDirectory, 'orders.jsonl')

const withSideLast = (command: Command): Available<Service> => ({
  ok: true,
  value: (side) => ({ ...command, args: [...command.args, side] }),
})

const missing = (program: string) => ({ ok: false, reason: `no ${program} on the PATH` }) as const

const listFiles = (directory: string): string[] =>
  readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .map((name) => join(directory, name))
    .filter((path) => statSync(path).isFile())
    .sort()

/** `client` is the directory in test/client-libraries whose packages the script needs. */
export function preparePython(script: string, client = 'confluent-kafka'): Available<Service> {
  const requirements = join(projectRoot, 'test', 'client-libraries', client, 'requirements.txt')
  return preparePythonWith(script, requirements, client)
}

export function preparePythonWith(
  script: string,
  requirements: string,
  name: string,
): Available<Service> {
  const python = pythonWith(requirements, name)
  if (!python.ok) return python
  return withSideLast({ command: python.value, args: [join(servicesDirectory, script)] })
}

export const prepareNode = (script: string): Available<Service> =>
  withSideLast({ command: process.execPath, args: [join(servicesDirectory, script)] })

export function prepareGo(name: string): Available<Service> {
  if (which('go') === null) return missing('go')
  const source = join(servicesDirectory, name)
  const built = remembered(
    `drill-${name}`,
    listFiles(source),
    (target) => tool('go', ['build', '-C', source, '-o', join(target, 'billing'), '.']),
    (target) => ({ command: join(target, 'billing'), args: [] }),
  )
  return built.ok ? withSideLast(built.value) : built
}

/** Builds in a copy of the project, which keeps Gradle's output out of the repository. */
export function prepareGradle(name: string): Available<Service> {
  if (which('gradle') === null) return missing('gradle')
  const source = join(servicesDirectory, name)
  const flags = ['--no-daemon', '--console=plain', '--quiet', '--project-dir']
  const built = remembered(
    `drill-gradle-${name}`,
    listFiles(source),
    (target) => {
      cpSync(source, target, { recursive: true })
      tool('gradle', [...flags, target, 'assemble'])
    },
    (target) => ({ command: 'gradle', args: [...flags, target, 'bootRun', '--args'] }),
  )
  return built.ok ? withSideLast(built.value) : built
}

/** A drill starts its service dozens of times, so it gets a class data archive (JEP 350). */
export async function prepareJava(name: string): Promise<Available<Service>> {
  if (which('javac') === null) return missing('javac')
  const source = join(servicesDirectory, name)
  const libraries = mavenClasspath(source, `drill-${name}`)
  if (!libraries.ok) return libraries
  const built = remembered(
    `drill-${name}`,
    listFiles(source),
    (target) => buildJar(source, libraries.value, target),
    (target) => ({
      command: 'java',
      args: [...quickStart, '-Xmx256m', scratchFlag(), 'billing.Billing'],
      env: { CLASSPATH: `${join(target, 'billing.jar')}${delimiter}${libraries.value}` },
    }),
  )
  if (!built.ok) return built
  const java = built.value
  const archive = `${java.env!.CLASSPATH!.split(delimiter)[0]}.jsa`
  if (!existsSync(archive)) await recordArchive(java, archive)
  return withSideLast({ ...java, args: [...flagsOfArchive(archive), ...java.args] })
}

function buildJar(source: string, classpath: string, target: string): void {
  const classes = join(target, 'classes')
  const sources = listFiles(join(source, 'src', 'main', 'java'))
  tool('javac', ['-parameters', '-cp', classpath, '-d', classes, ...sources])
  const resources = join(source, 'src', 'main', 'resources')
  if (existsSync(resources)) cpSync(resources, classes, { recursive: true })
  tool('jar', ['--create', '--file', join(target, 'billing.jar'), '-C', classes, '.'])
}

/** Lets the service bill one order, so that it loads the classes that it needs. */
async function recordArchive(java: Command, archive: string): Promise<void> {
  const kafka = await startKafka({ topics: ['orders', 'invoices'] })
  const part = `${archive}.${process.pid}`
  const { bootstrapServers } = kafka
  const service = start({
    ...java,
    args: [`-XX:ArchiveClassesAtExit=${part}`, ...java.args, 'fixed'],
    env: {
      ...java.env,
      KAFKA_BOOTSTRAP_SERVERS: bootstrapServers,
      SPRING_KAFKA_BOOTSTRAP_SERVERS: bootstrapServers,
    },
  })
  try {
    await kafka.produce('orders', JSON.parse(readFileSync(ordersFile, 'utf8').split('\n')[0]!))
    await kafka.records('invoices', { count: 1, timeoutMs: 120_000 })
  } catch (cause) {
    throw new Error(`the service wrote no invoice:\n${service.stdout()}${service.stderr()}`, {
      cause,
    })
  } finally {
    await end(service, 'SIGTERM', 120_000)
    await kafka.stop()
  }
  if (existsSync(part)) renameSync(part, archive)
}
