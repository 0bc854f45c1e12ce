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
import { deleteTopics } from '../src/client/admin/topics.ts'
import { parseBootstrap } from '../src/client/bootstrap.ts'
import { Cluster } from '../src/client/cluster.ts'
import { writeTopic } from '../src/library/write.ts'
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

interface StartSeconds {
  readonly answer: number
  readonly record: number
}

const rounds = Number(process.env.ROUNDS ?? 2)

const folder = mkdtempSync(join(tmpdir(), 'bench-'))
const jackdaw = await startJackdaw()
const kafka = kinds.includes('apache') ? await startApacheKafka({ java: stockBroker }) : null
try {
  await memoryOf('idle broker, MB')
  await startUp()
  await listing()
} finally {
  await jackdaw.stop()
  await kafka?.stop()
  rmSync(folder, { recursive: true, force: true })
}
print([`medians of ${rounds} rounds; a ratio above 1: ours is better`])

/** From the launch of a broker without topics to its first response, and to its first record. */
async function startUp(): Promise<void> {
  const seconds = await sideBySide(kinds, rounds, (kind) =>
    kind === 'jackdaw' ? ownStartUp() : apacheStartUp(kafka!),
  )
  const [toAnswer, toRecord] = [each(seconds, (s) => s.answer), each(seconds, (s) => s.record)]
  row('broker, launch to first answer, s', toAnswer, 2)
  row('broker, launch to first acknowledged record, s', toRecord, 2)
}

/** The record's topic is created by the write, and deleted again for the next round. */
async function measureLaunch(launch: () => void, port: number): Promise<StartSeconds> {
  const bootstrap = parseBootstrap(`127.0.0.1:${port}`)
  const began = performance.now()
  const answer = await secondsToFirstAnswer(launch, port)
  await writeTopic({ bootstrap }, 'first', ['first'])
  const record = (performance.now() - began) / 1000
  const admin = new Cluster({ bootstrap })
  await deleteTopics(admin, ['first']).finally(() => admin.close())
  return { answer, record }
}

async function ownStartUp(): Promise<StartSeconds> {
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
  const seconds = await measureLaunch(launch, port)
  await ended(launched[0]!)
  return seconds
}

async function apacheStartUp(kafka: ApacheCluster): Promise<StartSeconds> {
  await kafka.stopBroker(1)
  let started = Promise.resolve()
  const launch = () => {
    started = kafka.startBroker(1)
  }
  const seconds = await measureLaunch(launch, Number(kafka.bootstrap.split(':')[1]))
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
