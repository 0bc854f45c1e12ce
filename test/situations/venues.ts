/** The clusters for situations: a Jackdaw cluster for each, or one Apache Kafka for nearly all. */
import { startKafka } from '../../src/library/kafka.ts'
import { type ApacheCluster, startApacheKafka } from '../support/apache-cluster.ts'
import { jackdawCommand } from '../support/jackdaw-cluster.ts'
import { freePorts, holdPort } from '../support/ports.ts'
import { run } from '../support/processes.ts'
import type { Situation } from './catalogue.ts'
import type { Venue } from './stage.ts'

export type OpenVenue = Venue & {
  /** The address that `why` uses. */
  readonly adminBootstrap: string
  close(): Promise<void>
}

const acls = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': 'true',
}

export async function openJackdaw({ needs }: Situation): Promise<OpenVenue> {
  const closed = await holdPort()
  const [port] = await freePorts(1)
  const host = needs === 'closed-port' ? '127.0.0.1' : 'host.docker.internal'
  const isMisadvertised = needs === 'closed-port' || needs === 'container-address'
  const config = {
    ...(needs === 'acls' && acls),
    ...(isMisadvertised && {
      listeners: `PLAINTEXT://127.0.0.1:${port}`,
      'advertised.listeners': `PLAINTEXT://${host}:${closed.port}`,
    }),
  }
  const kafka = await startKafka({ config, secure: needs === 'login' })
  const env = { JACKDAW_HOME: kafka.home }
  const status = await run(jackdawCommand('jackdaw', ['status', '--json'], env)!)
  const { login } = kafka
  return {
    bootstrap: isMisadvertised ? `127.0.0.1:${port}` : kafka.bootstrapServers,
    adminBootstrap: JSON.parse(String(status.stdout)).brokers[0].socket,
    toolArguments: [],
    env,
    login:
      login === null
        ? {}
        : {
            'bootstrap.servers': login.bootstrapServers,
            'security.protocol': 'SASL_SSL',
            'ssl.ca.location': login.authority,
            'sasl.mechanism': login.mechanism,
            'sasl.username': login.username,
          },
    async close() {
      closed.release()
      await kafka.stop()
    },
  }
}

const describeApache = (
  { bootstrap, listeners }: ApacheCluster,
  close: () => Promise<void>,
): OpenVenue => ({
  bootstrap,
  adminBootstrap: bootstrap,
  toolArguments: ['--bootstrap-server', bootstrap],
  env: {},
  login: {
    'bootstrap.servers': listeners.LOGIN ?? '',
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': 'PLAIN',
    'sasl.username': 'anna',
  },
  close,
})

export const startSharedApache = (): Promise<ApacheCluster> =>
  startApacheKafka({
    listeners: { LOGIN: 'SASL_PLAINTEXT' },
    config: {
      ...acls,
      'offsets.topic.num.partitions': 3,
      'transaction.state.log.num.partitions': 3,
      'listener.name.login.sasl.enabled.mechanisms': 'PLAIN',
      'listener.name.login.plain.sasl.jaas.config':
        'org.apache.kafka.common.security.plain.PlainLoginModule required user_anna="right";',
    },
  })

export async function openApache({ needs }: Situation, shared: ApacheCluster): Promise<OpenVenue> {
  if (needs !== 'closed-port') return describeApache(shared, async () => {})
  const closed = await holdPort()
  const own = await startApacheKafka({
    config: { 'advertised.listeners': `PLAINTEXT://127.0.0.1:${closed.port}` },
  })
  return describeApache(own, async () => {
    closed.release()
    await own.kill()
    await own.stop()
  })
}
