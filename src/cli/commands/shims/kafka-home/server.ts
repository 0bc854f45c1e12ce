/**
 * `kafka-server-start` and `kafka-server-stop` of a folder that looks like Kafka's distribution.
 */
import { join, resolve } from 'node:path'
import { thisCommand } from '../../../../base/shell-word.ts'
import { ClusterError, signalBroker } from '../../../../cluster/brokers.ts'
import { runBroker } from '../../../../cluster/run-broker.ts'
import { runningServers, serverStatusPath } from '../../../../cluster/servers.ts'
import { readableLog, readyText } from '../../../local/broker-output.ts'
import type { KafkaHome } from './kafka-home.ts'

const startUsage =
  'USAGE: kafka-server-start.sh [-daemon] server.properties [--override property=value]*'

/**
 * Starts a server. With `isDaemon`, it continues in the background and writes its output to a file.
 */
export async function startServer(
  at: KafkaHome,
  args: readonly string[],
  { isDaemon }: { isDaemon: boolean },
): Promise<number> {
  const { machine, host, folder } = at
  const [first, ...others] = args
  if (first === '-daemon') return startServer(at, others, { isDaemon: true })
  if (first === undefined || first.startsWith('-')) throw new ClusterError(startUsage)
  const overrides = parseOverrides(others)
  const logs = logFolder(at)
  if (isDaemon) {
    host.disk.makeDirectory(logs)
    const [file, command] = thisCommand() as [string, string]
    await host.processes.startDetached({
      file,
      args: [command, 'kafka-run-class', '--kafka-home', folder, 'kafka.Kafka', ...args],
      outputFile: join(logs, 'kafkaServer.out'),
      cwd: process.cwd(),
      settings: { files: [first] },
    })
    return 0
  }
  const status = serverStatusPath(folder, process.pid)
  host.disk.makeDirectory(resolve(status, '..'))
  const all = [`jackdaw.card.file=${status}`, ...overrides].flatMap((each) => ['--override', each])
  return runBroker(['--config', first, ...all], {
    log: await readableLog(machine),
    onRunning(broker) {
      const text = readyText(broker, machine)
      machine.stdout.write(text)
      appendLog(at, text)
    },
  })
}

function parseOverrides(args: readonly string[]): string[] {
  const overrides: string[] = []
  for (let index = 0; index < args.length; index += 2) {
    const [option, value] = [args[index], args[index + 1]]
    if (option !== '--override' || value === undefined) throw new ClusterError(startUsage)
    overrides.push(value)
  }
  return overrides
}

const logFolder = ({ machine, folder }: KafkaHome): string =>
  resolve(machine.env.LOG_DIR || join(folder, 'logs'))

/**
 * Some programs search server.log for these lines. Like Kafka, the server also runs if that file
 * cannot be written.
 */
function appendLog(at: KafkaHome, text: string): void {
  const { disk } = at.host
  const logs = logFolder(at)
  try {
    disk.makeDirectory(logs)
    const file = disk.open(join(logs, 'server.log'), 'create')
    file.write(Buffer.from(text), file.size())
    file.close()
  } catch (error) {
    at.machine.stderr.write(`jackdaw: could not write server.log: ${(error as Error).message}\n`)
  }
}

/** Tells the servers of this folder to stop, without waiting for their end. */
export async function stopServers(
  { machine, host, folder }: KafkaHome,
  args: readonly string[],
): Promise<number> {
  const wanted = new Map(
    args.map((text) => {
      const [, name, value] = /^--(process-role|node-id)=(.+)$/.exec(text) ?? []
      if (name !== undefined) return [name, value]
      throw new ClusterError('USAGE: kafka-server-stop.sh [--process-role=ROLE] [--node-id=ID]')
    }),
  )
  const role = wanted.get('process-role')
  const id = wanted.get('node-id')
  const servers = runningServers(host, folder).filter(
    (each) =>
      (role === undefined || each.roles.includes(role)) &&
      (id === undefined || String(each.id) === id),
  )
  for (const server of servers) await signalBroker(host, server, 'SIGTERM')
  if (servers.length > 0) return 0
  machine.stdout.write('No kafka server to stop\n')
  return 1
}
