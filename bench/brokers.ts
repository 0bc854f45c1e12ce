/**
 * One broker beside Apache Kafka's: a cold start, idle memory, and a short command.
 *
 *   npm run bench -- brokers            ROUNDS=2 as the environment;
 *                                       ALONE=1: without Apache Kafka
 */
import { spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type ApacheCluster, startApacheKafka } from '../test/support/apache-cluster.ts'
import { jackdawCommand, startJackdaw } from '../test/support/jackdaw-cluster.ts'
import { freePorts } from '../test/support/ports.ts'
import type { Command } from '../test/support/processes.ts'
import { kinds, ours, type Rival, rivals, stockBroker, theirs } from './support/contestants.ts'
import {
  measure,
  residentMb,
  secondsOf,
  secondsToFirstAnswer,
  sideBySide,
} from './support/measure.ts'
import { each, print, row } from './support/table.ts'

const rounds = Number(process.env.ROUNDS ?? 2)

const folder = mkdtempSync(join(tmpdir(), 'bench-'))
const jackdaw = await startJackdaw()
const kafka = kinds.includes('apache') ? await startApacheKafka({ java: stockBroker }) : null
try {
  await startUp()
  await memoryOf('idle broker, MB')
  await listing()
} finally {
  await jackdaw.stop()
  await kafka?.stop()
  rmSync(folder, { recursive: true, force: true })
}
print([`medians of ${rounds} rounds; a ratio above 1: ours is better`])

/** From the launch of a broker without topics to its first response. */
async function startUp(): Promise<void> {
  const seconds = await sideBySide(kinds, rounds, (kind) =>
    kind === 'jackdaw' ? ownStartUp() : apacheStartUp(kafka!),
  )
  row('broker, launch to first answer, s', seconds, 2)
}

async function ownStartUp(): Promise<number> {
  const [port] = (await freePorts(1)) as [number]
  const home = mkdtempSync(join(folder, 'home-'))
  const { command, args, env } = jackdawCommand(
    'jackdaw',
    ['broker', '--override', `listeners=PLAINTEXT://127.0.0.1:${port}`],
    { JACKDAW_HOME: home },
  )!
  const launched: ReturnType<typeof spawn>[] = []
  const launch = () => {
    launched.push(spawn(command, args, { env: { ...process.env, ...env }, stdio: 'ignore' }))
  }
  const seconds = await secondsToFirstAnswer(launch, port)
  await ended(launched[0]!)
  return seconds
}

async function apacheStartUp(kafka: ApacheCluster): Promise<number> {
  await kafka.stopBroker(1)
  let started = Promise.resolve()
  const launch = () => {
    started = kafka.startBroker(1)
  }
  const seconds = await secondsToFirstAnswer(launch, Number(kafka.bootstrap.split(':')[1]))
  await started
  return seconds
}

async function listing(): Promise<void> {
  const commands: Record<Rival, () => Command> = {
    jackdaw: () => ours('topics', jackdaw.bootstrap, ['--list']),
    kcat: () => ({ command: 'kcat', args: ['-b', jackdaw.bootstrap, '-L'] }),
    apache: () => theirs('kafka-topics', jackdaw.bootstrap, ['--list']),
  }
  const emptyProcess = { command: process.execPath, args: ['-e', '0'] }
  const { node, ...tools } = await sideBySide([...rivals, 'node'], rounds * 3, (which) =>
    measure(which === 'node' ? emptyProcess : commands[which as Rival]()),
  )
  row('topics --list, whole process, s', each(tools, secondsOf), 3)
  row('   the start of Node alone (node -e 0), s', { jackdaw: node!.map(secondsOf) }, 3)
}

async function memoryOf(job: string): Promise<void> {
  const { brokers } = await jackdaw.status()
  const pid = kafka?.brokers[0]?.pid()
  row(
    job,
    {
      jackdaw: residentMb(brokers[0]!.pid!),
      ...(pid === undefined ? {} : { apache: residentMb(pid) }),
    },
    0,
  )
}

function ended(child: ReturnType<typeof spawn>): Promise<void> {
  return new Promise((resolve) => {
    child.once('exit', () => resolve())
    child.kill('SIGTERM')
  })
}
