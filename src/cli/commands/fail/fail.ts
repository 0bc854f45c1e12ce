import { uuidFrom } from '../../../base/uuid.ts'
import {
  changeFaults,
  type FaultChanges,
  faultOf,
  networkFaultOf,
} from '../../../client/admin/faults.ts'
import { answeringBrokers, brokerIds, ClusterError } from '../../../cluster/brokers.ts'
import { brokersNamed } from '../../local/ids.ts'
import type { Context } from '../../run/context.ts'
import { durationMs } from '../../time/duration.ts'

export interface FailOptions {
  readonly api?: string
  readonly error?: string
  readonly times?: string
  readonly delay?: string
  readonly topic?: string
  readonly client?: string
  readonly cutOff?: string
  readonly from?: string
  readonly slow?: string
  readonly broker?: string
  readonly for?: string
  readonly end?: boolean
}

interface Wanted {
  readonly changes: FaultChanges
  readonly text: string
}

/** Makes all running brokers fail or delay certain requests or connections. */
export async function fail(context: Context, options: FailOptions): Promise<void> {
  const { machine, host, home } = context
  const sockets = answeringBrokers(host, home).map(({ socket }) => socket)
  if (sockets.length === 0) throw new ClusterError(`no broker is running in ${home.root}`)
  if (options.end === true) {
    for (const socket of sockets) {
      const hits = await changeFaults(socket, {})
      await changeFaults(socket, { removed: [...hits.keys()] })
    }
    return
  }
  const isOfNetwork = options.cutOff !== undefined || options.slow !== undefined
  const { changes, text } = isOfNetwork
    ? networkFailure(context, options)
    : requestFailure(context, options)
  for (const socket of sockets) await changeFaults(socket, changes)
  machine.stdout.write(`${text}\n`)
}

function requestFailure({ host }: Context, options: FailOptions): Wanted {
  const { api, error, times = '1', delay, topic, client } = options
  if (api === undefined) {
    throw new ClusterError(
      'no API and error specified\nFor example: jackdaw fail Produce NOT_ENOUGH_REPLICAS',
    )
  }
  if (!/^[1-9]\d{0,8}$/.test(times)) {
    throw new ClusterError(`--times must be a positive integer, not "${times}"`)
  }
  const delayMs = delay === undefined ? 0 : durationMs(delay, 'delay')
  const id = uuidFrom(host.random)
  const fault = faultOf(id, { api, error, times: Number(times), delayMs, topic, client })
  const what = [error, delay && `a response delayed by ${delay}`].filter(Boolean).join(' and ')
  const count = times === '1' ? 'The next' : `The next ${times}`
  const requests = `${api} request${times === '1' ? '' : 's'}`
  return { changes: { added: [fault] }, text: `${count} ${requests} to each broker: ${what}` }
}

function networkFailure({ host, home }: Context, options: FailOptions): Wanted {
  const { api, cutOff, from = 'brokers', slow, broker, for: duration } = options
  if (api !== undefined || (cutOff !== undefined && slow !== undefined)) {
    throw new ClusterError('specify one fault at a time: an API, --cut-off or --slow')
  }
  if (from !== 'brokers' && from !== 'everybody') {
    throw new ClusterError(`--from must be brokers or everybody, not "${from}"`)
  }
  const known = brokerIds(host, home)
  const idOf = (text: string | undefined) =>
    text === undefined ? undefined : brokersNamed(known, [text])[0]
  const fault = networkFaultOf(uuidFrom(host.random), {
    cutOff: idOf(cutOff),
    from,
    slowMs: slow === undefined ? undefined : durationMs(slow, 'slow'),
    broker: idOf(broker),
    forMs: duration === undefined ? undefined : durationMs(duration, 'for'),
  })
  const whom = from === 'brokers' ? 'the other brokers' : 'everybody'
  const what =
    cutOff === undefined
      ? `Traffic from ${broker === undefined ? 'the brokers' : `broker ${broker}`} is delayed by ${slow}`
      : `Broker ${cutOff} is cut off from ${whom}`
  const end = duration === undefined ? 'until "jackdaw fail --end"' : `for ${duration}`
  return { changes: { network: [fault] }, text: `${what}, ${end}` }
}
