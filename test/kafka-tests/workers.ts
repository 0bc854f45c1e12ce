/** Runs tests in several JVMs. Each one takes the next class that no other has claimed. */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import {
  appendFileSync,
  closeSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { constants, hostname, tmpdir } from 'node:os'
import { join } from 'node:path'
import { getListPath, suiteDirectory } from './lists.ts'
import { getResultsPath } from './results.ts'

export interface Run {
  readonly classpath: string
  readonly out: string
  /** The path of `jackdaw`. Null: Apache Kafka's own broker, inside the JVM. */
  readonly broker: string | null
  readonly timeoutSeconds: number
  readonly names: readonly string[]
  readonly jobs: number
}

/** A test hung and has been recorded as failed. The next JVM goes on after it. */
const exitHung = 75
const signals = ['SIGINT', 'SIGTERM'] as const

export async function runWorkers(run: Run): Promise<void> {
  const scratch = mkdtempSync(join(tmpdir(), 'kafka-tests-'))
  mkdirSync(join(scratch, 'claims'))
  writeFileSync(join(scratch, 'list'), run.names.join('\n'))
  // Java looks names up in this file alone, so no test asks a name server.
  writeFileSync(join(scratch, 'hosts'), `127.0.0.1 localhost ${hostname()}\n`)
  appendFileSync(getResultsPath(run.out), '')
  const running = new Set<ChildProcess>()
  const cleanUp = () => {
    for (const worker of running) killGroup(worker)
    rmSync(scratch, { recursive: true, force: true, maxRetries: 5 })
  }
  // A worker and its brokers die together, so the tests that they were running get no result.
  const interrupt = (signal: (typeof signals)[number]) => {
    cleanUp()
    process.exit(128 + constants.signals[signal])
  }
  const work = async (id: number) => {
    for (let code = exitHung; code !== 0; ) {
      if (code !== exitHung) {
        throw new Error(`A JVM exited with ${code}. See ${join(run.out, `worker-${id}.log`)}`)
      }
      const worker = startWorker(run, scratch, id)
      running.add(worker)
      ;[code] = await once(worker, 'exit')
      killGroup(worker)
      running.delete(worker)
    }
  }
  for (const signal of signals) process.on(signal, interrupt)
  try {
    await Promise.all(Array.from({ length: run.jobs }, (_, id) => work(id)))
  } finally {
    for (const signal of signals) process.off(signal, interrupt)
    cleanUp()
  }
}

function startWorker(run: Run, scratch: string, id: number): ChildProcess {
  const properties = {
    ...(run.broker !== null && { jackdaw: run.broker }),
    worker: id,
    workers: run.jobs,
    out: run.out,
    list: join(scratch, 'list'),
    claims: join(scratch, 'claims'),
    excluded: getListPath('not-applicable'),
    timeout: run.timeoutSeconds,
    'java.io.tmpdir': scratch,
    'java.security.manager': 'allow',
    'jdk.net.hosts.file': join(scratch, 'hosts'),
    'log4j2.configurationFile': 'log4j2.properties',
  }
  const args = [
    ...['-Xmx2G', '-XX:+UseSerialGC', '-cp', run.classpath],
    // The optimizing compiler only pays off for cryptography: every test with TLS generates keys.
    '-XX:+UnlockDiagnosticVMOptions',
    `-XX:CompilerDirectivesFile=${join(suiteDirectory, 'compiler-directives.json')}`,
    ...Object.entries(properties).map(([name, value]) => `-D${name}=${value}`),
    'jackdaw.Worker',
  ]
  const log = openSync(join(run.out, `worker-${id}.log`), 'a')
  const env = { ...process.env, JACKDAW_HOME: join(scratch, 'home') }
  const worker = spawn('java', args, {
    cwd: scratch,
    env,
    stdio: ['ignore', log, log],
    detached: true,
  })
  closeSync(log)
  return worker
}

/** A worker leads a process group, which its brokers belong to. */
function killGroup({ pid }: ChildProcess): void {
  try {
    if (pid !== undefined) process.kill(-pid, 'SIGKILL')
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error
  }
}
