/** Runs the `onetest` programs of test/client-libraries, and times their steps. */
import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { clients, otherProgram } from '../../test/support/client-programs.ts'
import { type Command, end, type Running, start } from '../../test/support/processes.ts'
import { projectRoot } from '../../test/support/project.ts'

/** A program prints each of these when it has finished that step. */
export const steps = ['created', 'written', 'read', 'closed'] as const
export type StepSeconds = Record<(typeof steps)[number], number>

export interface TestClient {
  readonly title: string
  /** Runs the test once, with a new topic and a new group. After a failure, it has a new process. */
  run(bootstrap: string): Promise<StepSeconds>
  stop(): Promise<unknown>
}

const patienceMs = 60_000

const libraries = [
  { title: 'KafkaJS', name: 'kafkajs' },
  { title: '@platformatic/kafka', name: 'platformatic' },
  { title: 'kafka-go', name: 'kafka-go' },
  { title: 'Sarama', name: 'sarama' },
  { title: 'franz-go', name: 'franz-go' },
  { title: 'Java', name: 'java-client-4.3', args: ['classic'] },
  { title: 'Java, group.protocol=consumer', name: 'java-client-4.3', args: ['consumer'] },
  { title: 'librdkafka', name: 'confluent-kafka' },
  { title: 'kafka-python', name: 'kafka-python' },
  { title: 'aiokafka', name: 'aiokafka' },
]

/** Starts a process for each library that this machine can build. */
export function startTestClients(): TestClient[] {
  return libraries.flatMap(({ title, name, args = [] }) => {
    const program = findProgram(name)
    return program === null ? [] : [startClient(title, program, args)]
  })
}

function findProgram(name: string): Command | null {
  // This library is a development dependency, and has no other programs.
  if (name === 'platformatic') {
    const file = join(projectRoot, 'test', 'client-libraries', name, 'onetest.mjs')
    return { command: process.execPath, args: [file] }
  }
  const prepared = clients.find((client) => client.name === name)!.prepare()
  if (prepared.ok) return otherProgram(prepared.value, 'onetest')
  console.error(`without ${name}: ${prepared.reason}`)
  return null
}

function startClient(title: string, program: Command, args: readonly string[]): TestClient {
  const launch = () =>
    start({ ...program, args: [...program.args, randomUUID(), ...args] }, { keepStdinOpen: true })
  let running = launch()
  let isStopped = false
  return {
    title,
    async run(bootstrap) {
      try {
        return await timeSteps(running, bootstrap)
      } catch {
        const { code, stderr } = await end(running, 'SIGKILL')
        if (!isStopped) running = launch()
        throw new Error(`the test of ${title} failed or hung (exit code ${code}): ${stderr}`)
      }
    },
    stop() {
      isStopped = true
      return end(running, 'SIGKILL')
    },
  }
}

async function timeSteps(running: Running, bootstrap: string): Promise<StepSeconds> {
  const from = running.stdout().length
  const seconds = {} as StepSeconds
  let stepStart = performance.now()
  running.child.stdin!.write(`${bootstrap}\n`)
  for (const step of steps) {
    await running.outputs(() => running.stdout().includes(`${step}\n`, from), patienceMs)
    const now = performance.now()
    seconds[step] = (now - stepStart) / 1000
    stepStart = now
  }
  return seconds
}
