/** Opens a broker's log directories, and later the logs in them. */

import { resolve } from 'node:path'
import type { Cancel } from '../host/clock.ts'
import { UnidentifiedDirectory } from '../log/directories/directory-files.ts'
import { LogManager } from '../log/log-manager.ts'
import { emptyImage, type MetadataImage } from '../metadata/image.ts'
import type { Properties } from '../protocol/configs/effective.ts'
import { KafkaError } from '../protocol/errors.ts'
import type { Broker } from './broker.ts'
import { own } from './configs/jackdaw-configs.ts'
import { readRemoteAccess } from './configs/remote-access.ts'
import { Settings } from './configs/settings.ts'
import type { NodeOptions } from './node-options.ts'
import { openingPartitions } from './status-file.ts'

export interface Storage {
  readonly brokerId: number
  readonly settings: Settings
  readonly logs: LogManager
  readonly metadata: { image: MetadataImage }
}

const reportIntervalMs = 10_000

export async function openStorage(options: NodeOptions): Promise<Storage> {
  const { host, loggers, properties } = options
  const metadata = { image: emptyImage() }
  const brokerId = nodeId(properties)
  const settings = new Settings({ brokerId, fixed: properties, image: () => metadata.image })
  const remote = readRemoteAccess(host.disk, properties)
  if (remote !== null) settings.remote = remote
  const metadataDirectory = settings.get('metadata.log.dir')
  const clusterId = own(properties, 'jackdaw.cluster.id')
  const logs = await LogManager.open({
    ...host,
    logger: loggers.get('logs'),
    cleanerLogger: loggers.get('cleaner'),
    directories: (settings.get('log.dirs') ?? settings.get('log.dir')).map((path) => resolve(path)),
    metadataDirectory: metadataDirectory && resolve(metadataDirectory),
    nodeId: brokerId,
    clusterId,
    settings: settings.broker,
    keepsReserve: options.keepsReserve ?? false,
    ...(options.logFilesMax !== undefined && { openFilesMax: options.logFilesMax }),
  }).catch(async (error) => {
    if (!(error instanceof UnidentifiedDirectory)) throw error
    const { adviseOnIdentity } = await import('./recovery/lost-identity.ts')
    throw adviseOnIdentity(host.disk, error, { nodeId: brokerId, clusterId })
  })
  return { brokerId, settings, logs, metadata }
}

/** Logs its progress, which whoever started the broker may be watching. */
export async function loadLogs({
  clock,
  logs,
  loggers,
  settings,
}: Pick<Broker, 'clock' | 'logs' | 'loggers' | 'settings'>): Promise<void> {
  const logger = loggers.get('logs')
  let cancel: Cancel = () => {}
  const report = () => {
    cancel = clock.schedule(reportIntervalMs, () => {
      logger.info({ opened: [...logs.all()].length }, openingPartitions)
      report()
    })
  }
  report()
  try {
    await logs.load({ config: (topic) => settings.log(topic) })
  } finally {
    cancel()
  }
}

function nodeId(properties: Properties): number {
  const text = properties.get('node.id') ?? ''
  const id = Number(text)
  if (text !== '' && Number.isInteger(id) && id >= 0) return id
  throw new KafkaError('INVALID_CONFIG', `node.id: ${text} is not a non-negative integer`)
}
