/**
 * The loggers of a node's parts, whose levels can change while it runs (KIP-412). They have the
 * names of their counterparts in Kafka. A logger without a level follows its nearest ancestor.
 */
import { KafkaError } from '../protocol/errors.ts'
import type { Logger } from './logger.ts'

export const rootLogger = 'root'

const parts = {
  node: 'kafka.server.BrokerServer',
  quorum: 'kafka.server.ControllerServer',
  requests: 'kafka.server.KafkaRequestHandler',
  replicas: 'kafka.server.ReplicaManager',
  replication: 'kafka.server.ReplicaFetcherThread',
  network: 'kafka.network.SocketServer',
  logs: 'kafka.log.LogManager',
  cleaner: 'kafka.log.LogCleaner',
  authorizer: 'kafka.authorizer.logger',
  transactions: 'kafka.coordinator.transaction',
  groups: 'org.apache.kafka.coordinator.group',
  shares: 'org.apache.kafka.coordinator.share',
}

const names = [rootLogger, 'kafka', 'org.apache.kafka', ...Object.values(parts)].sort()

const levels = ['trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent']

export class Loggers {
  readonly #output: Logger
  /** Logger name → its index in `levels`. */
  readonly #configured = new Map<string, number>()
  #effective = new Map<string, number>()

  /** `output` gets the messages that pass. `rootLevel` is the value of `jackdaw.log.level`. */
  constructor(output: Logger, rootLevel: string) {
    if (!levels.includes(rootLevel)) {
      const why = `${rootLevel} is not one of ${levels.join(', ')}`
      throw new KafkaError('INVALID_CONFIG', `jackdaw.log.level: ${why}`)
    }
    this.#output = output
    this.setLevel(rootLogger, rootLevel)
  }

  get(part: keyof typeof parts): Logger {
    const filter = (level: keyof Logger) => {
      const rank = levels.indexOf(level)
      return (fields: object, message: string) => {
        if (rank >= this.#effective.get(parts[part])!) this.#output[level](fields, message)
      }
    }
    return {
      debug: filter('debug'),
      info: filter('info'),
      warn: filter('warn'),
      error: filter('error'),
    }
  }

  has(name: string): boolean {
    return names.includes(name)
  }

  /** Every logger with its effective level, spelled as in Log4j. */
  describe(): { name: string; level: string }[] {
    return [...this.#effective].map(([name, rank]) => ({
      name,
      level: levels[rank]!.replace('silent', 'off').toUpperCase(),
    }))
  }

  /** Null: the logger follows its ancestors again. */
  setLevel(name: string, level: string | null): void {
    if (level === null) this.#configured.delete(name)
    else this.#configured.set(name, levels.indexOf(level.toLowerCase()))
    this.#effective = new Map(names.map((logger) => [logger, this.#findRank(logger)]))
  }

  #findRank(name: string): number {
    const parent = name.includes('.') ? name.slice(0, name.lastIndexOf('.')) : rootLogger
    return this.#configured.get(name) ?? this.#findRank(parent)
  }
}
