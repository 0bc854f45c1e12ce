/** Sends requests to one broker in any version of an API, as an old client would. */
import type { AnyApi, ResponseOf, SentRequestOf } from '../../../src/protocol/schema.ts'
import { type CallOptions, Connection } from '../../../src/wire/connection.ts'
import { hostOf } from './broker.ts'
import { soonMs } from './three.ts'
import type { ClusterWorld } from './world.ts'

/** Sends the request over its own connection. The response comes while the world runs. */
export async function send<A extends AnyApi>(
  world: ClusterWorld,
  brokerId: number,
  api: A,
  request: SentRequestOf<A>,
  { port = 9092, ...options }: CallOptions & { readonly port?: number } = {},
): Promise<ResponseOf<A>> {
  const { machine } = world.client
  const connection = await Connection.open({
    net: world.net.of(machine),
    clock: machine,
    address: { host: hostOf(brokerId), port },
    clientId: 'test',
    connectTimeoutMs: soonMs,
    requestTimeoutMs: soonMs,
  })
  return connection.call(api, request, options)
}

/** Sends the request and runs the world until the response comes. */
export async function ask<A extends AnyApi>(
  world: ClusterWorld,
  brokerId: number,
  api: A,
  request: SentRequestOf<A>,
  options: CallOptions & { readonly port?: number } = {},
): Promise<ResponseOf<A>> {
  const answers: ResponseOf<A>[] = []
  send(world, brokerId, api, request, options).then((response) => answers.push(response))
  await world.until(soonMs, `${api.name} is answered`, () => answers.length > 0)
  return answers[0]!
}
