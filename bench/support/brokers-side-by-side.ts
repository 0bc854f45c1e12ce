/** A broker of Jackdaw and one of Apache Kafka with the same listeners and settings. */
import { createPrivateKey } from 'node:crypto'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startApacheKafka } from '../../test/support/apache-cluster.ts'
import { issue } from '../../test/support/certificates.ts'
import { jackdawCommand } from '../../test/support/jackdaw-cluster.ts'
import type { Kind } from '../../test/support/launch-node.ts'
import { freePorts } from '../../test/support/ports.ts'
import { end, start } from '../../test/support/processes.ts'
import { kinds, stockBroker } from './contestants.ts'

export interface BenchBroker {
  /** Without TLS. */
  readonly plain: string
  readonly secure: string
  readonly pid: number
  stop(): Promise<void>
}

export async function startBrokers(config: Readonly<Record<string, string>> = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'bench-brokers-'))
  const { certificate, key } = issue('broker', null)
  const keyStore = join(folder, 'broker.pem')
  const pkcs8 = createPrivateKey(key).export({ type: 'pkcs8', format: 'pem' })
  writeFileSync(keyStore, `${pkcs8}${certificate}`)
  const settings = {
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.location': keyStore,
    ...config,
  }
  const jackdaw = await startOurs(join(folder, 'jackdaw'), settings)
  const starting = kinds.includes('apache') ? startTheirs(settings) : null
  const apache = await starting?.catch(async (error) => {
    await jackdaw.stop()
    throw error
  })
  const brokers: Partial<Record<Kind, BenchBroker>> = {
    jackdaw,
    ...(apache === undefined ? {} : { apache }),
  }
  return {
    brokers,
    /** The certificate of both brokers, in PEM. */
    certificate,
    async stop() {
      await Promise.all([jackdaw.stop(), apache?.stop()])
      rmSync(folder, { recursive: true, force: true })
    },
  }
}

async function startOurs(
  folder: string,
  config: Readonly<Record<string, string>>,
): Promise<BenchBroker> {
  const [plain, secure] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`) as [
    string,
    string,
  ]
  const properties = {
    'process.roles': 'broker,controller',
    'node.id': '1',
    'log.dirs': join(folder, 'data'),
    listeners: `PLAINTEXT://${plain},SSL://${secure}`,
    ...config,
  }
  mkdirSync(folder)
  const file = join(folder, 'server.properties')
  const lines = Object.entries(properties).map(([name, value]) => `${name}=${value}\n`)
  writeFileSync(file, lines.join(''))
  const broker = start(jackdawCommand('jackdaw', ['broker', '--config', file])!)
  await broker.outputs((text) => text.includes('"ready"'), 60_000)
  return {
    ...{ plain, secure, pid: broker.child.pid! },
    stop: async () => void (await end(broker, 'SIGTERM')),
  }
}

async function startTheirs(config: Readonly<Record<string, string>>): Promise<BenchBroker> {
  const cluster = await startApacheKafka({ java: stockBroker, listeners: { SSL: 'SSL' }, config })
  return {
    plain: cluster.bootstrap,
    secure: cluster.listeners.SSL!,
    pid: cluster.brokers[0]!.pid()!,
    stop: () => cluster.stop(),
  }
}
