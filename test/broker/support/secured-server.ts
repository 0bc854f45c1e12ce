/** A server with a secured listener, and clients that log in. */

import { pbkdf2Sync } from 'node:crypto'
import { ResponseBudget } from '../../../src/base/reusable-buffers.ts'
import { type ScramMechanism, scramKeys, scramMechanisms } from '../../../src/base/scram-keys.ts'
import type { Broker } from '../../../src/broker/broker.ts'
import { Faults } from '../../../src/broker/faults/faults.ts'
import apiVersionsHandler from '../../../src/broker/handlers/api-versions.ts'
import { handler } from '../../../src/broker/handlers/handler.ts'
import { saslHandlers } from '../../../src/broker/handlers/sasl.ts'
import type { SecurityProtocol } from '../../../src/broker/network/security-protocols.ts'
import { Server } from '../../../src/broker/network/server.ts'
import { ListenerSecurity } from '../../../src/broker/security/listener-security.ts'
import { ClientTimeline } from '../../../src/broker/timeline/timeline.ts'
import type { Clock } from '../../../src/host/clock.ts'
import { systemClock } from '../../../src/host/clock.ts'
import { systemDisk } from '../../../src/host/disk.ts'
import { systemNet } from '../../../src/host/net.ts'
import { systemRandom } from '../../../src/host/random.ts'
import { applyRecord } from '../../../src/metadata/apply.ts'
import { emptyImage, type MetadataImage } from '../../../src/metadata/image.ts'
import { record } from '../../../src/metadata/records.ts'
import { describeGroups } from '../../../src/protocol/apis/describe-groups.ts'
import { heartbeat } from '../../../src/protocol/apis/heartbeat.ts'
import { BrokerConfigs } from '../../../src/protocol/configs/effective.ts'
import type { SaslMechanism } from '../../../src/security/sasl/mechanism.ts'
import { authenticate } from '../../../src/wire/authenticate.ts'
import { Connection, type ConnectionOptions } from '../../../src/wire/connection.ts'
import { rememberingLogger } from '../../support/remembering-logger.ts'
import { limitOf } from './limit-of.ts'

export interface SecuredOptions {
  readonly protocol?: Exclude<SecurityProtocol, 'PLAINTEXT'>
  readonly properties?: { readonly [name: string]: string }
  readonly clock?: Clock
  readonly isInterBroker?: boolean
}

/** The listener is called SECURE. Failed logins are not delayed, unless the properties say so. */
export async function securedServer({
  protocol = 'SASL_PLAINTEXT',
  properties = {},
  clock = systemClock,
  isInterBroker = false,
}: SecuredOptions) {
  const logger = rememberingLogger()
  const image = emptyImage()
  const users: string[] = []
  const fixed = { 'connection.failed.authentication.delay.ms': '0', ...properties }
  const configsOf = (dynamic: { readonly [name: string]: string } = {}) =>
    new BrokerConfigs({
      fixed: new Map(Object.entries(fixed)),
      broker: new Map(Object.entries(dynamic)),
    })
  const settings = { broker: configsOf() }
  const broker = {
    clock,
    logger,
    image,
    faults: new Faults(),
    timeline: new ClientTimeline({ now: () => 0 }),
    authorizer: null,
    responseBudget: new ResponseBudget(),
    quotas: { isActive: false },
    quorum: { kraftVersion: 1, hasCaughtUp: true },
    settings,
  } as unknown as Broker
  const host = { clock, random: systemRandom, disk: systemDisk, net: systemNet }
  const security = new ListenerSecurity({
    ...{ broker, host, listener: 'SECURE', protocol, isInterBroker },
  })
  const handlers = [
    apiVersionsHandler,
    ...saslHandlers,
    handler(describeGroups, () => ({ groups: [] })),
    handler(heartbeat, (_, __, { principal }) => {
      users.push(`${principal.type}:${principal.name}`)
      return { errorCode: 0 }
    }),
  ]
  const server = new Server({
    net: security,
    newSession: (socket) => security.newSession(socket),
    broker,
    handlers: new Map(handlers.map((each) => [each.api.key, each])),
    name: 'SECURE',
    address: { host: '127.0.0.1', port: 0 },
    requestBytesMax: 10_000_000,
    limit: limitOf(() => 1000),
    isProtected: () => false,
    idleMsMax: -1,
    ready: Promise.resolve(),
  })
  await server.listen()
  /** Sets dynamic configurations of the broker. */
  const configure = async (dynamic: { readonly [name: string]: string } = {}) => {
    settings.broker = configsOf(dynamic)
    await security.renewCertificates()
  }
  return {
    configsOf,
    configure,
    server,
    security,
    broker,
    image,
    users,
    lines: logger.lines,
    address: server.address,
  }
}

export type SecuredServer = Awaited<ReturnType<typeof securedServer>>

export function logIn(
  { address }: Pick<SecuredServer, 'address'>,
  mechanism: SaslMechanism | null,
  options: Partial<ConnectionOptions> = {},
): Promise<Connection> {
  return Connection.open({
    net: systemNet,
    clock: systemClock,
    address,
    clientId: 'test',
    connectTimeoutMs: 30_000,
    requestTimeoutMs: 30_000,
    ...(mechanism === null ? {} : { authenticate: (each) => authenticate(each, mechanism) }),
    ...options,
  })
}

export const beat = { groupId: 'g', generationId: 1, memberId: 'm' }

export function addScramUser(
  image: MetadataImage,
  { name, password }: { name: string; password: string },
  mechanism: ScramMechanism = 'SCRAM-SHA-256',
): void {
  const { number, digest, size, iterationsMin: iterations } = scramMechanisms[mechanism]
  const salt = Buffer.from(`salt of ${name}`)
  const keys = scramKeys(digest, pbkdf2Sync(password, salt, iterations, size, digest))
  const credential = { name, mechanism: number, salt, iterations, ...keys }
  applyRecord(image, record('userScramCredential', 0, credential) as never)
}
