import { nameBrokers, plural } from '../../../base/format.ts'
import { uuidFrom } from '../../../base/uuid.ts'
import {
  changeFaults,
  type FaultChanges,
  faultOf,
  networkFaultOf,
} from '../../../client/admin/faults.ts'
import { answeringBrokers, brokerIds, ClusterError, statusOf } from '../../../cluster/brokers.ts'
import { brokersNamed } from '../../local/ids.ts'
import { formatLocalCommand } from '../../local/local-command.ts'
import { announce, completeAdvice, printWarning } from '../../output/messages.ts'
import type { Context } from '../../run/context.ts'
import { durationMs } from '../../time/duration.ts'

export interface FailOptions {
  readonly api?: string
  readonly error?: string
  readonly times?: string
  readonly delay?: string
  readonly hold?: boolean
  readonly dropResponse?: boolean
  readonly disconnect?: string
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
  readonly describe: (hits: number) => string
}

/** Makes all running brokers fail or delay certain requests or connections. */
export async function fail(context: Context, options: FailOptions): Promise<number> {
  const { machine, host, home } = context
  const sockets = answeringBrokers(host, home).map(({ socket }) => socket)
  const keeping = options.end === true ? warnOfKeptFaults(context) : []
  if (sockets.length === 0) throw new ClusterError(`no broker is running in ${home.root}`)
  if (options.end === true) {
    const count = await removeFaults(sockets)
    const where = keeping.length > 0 ? ' on the running brokers' : ''
    const outcome = count > 0 ? `Removed ${plural(count, 'fault')}` : 'No fault is active'
    announce({ machine }, `${outcome}${where}.`)
    return keeping.length > 0 ? 1 : 0
  }
  const isOfNetwork = options.cutOff !== undefined || options.slow !== undefined
  const id = uuidFrom(host.random)
  const { changes, describe } = isOfNetwork
    ? networkFailure(id, context, options)
    : requestFailure(id, options)
  let hits = 0
  for (const socket of sockets) hits += (await changeFaults(socket, changes)).get(id)?.hits ?? 0
  machine.stdout.write(completeAdvice(machine, `${describe(hits)}\n`))
  return 0
}

async function removeFaults(sockets: readonly string[]): Promise<number> {
  const removed = new Set<string>()
  for (const socket of sockets) {
    const faults = await changeFaults(socket, {})
    await changeFaults(socket, { removed: [...faults.keys()] })
    for (const id of faults.keys()) removed.add(id)
  }
  return removed.size
}

/** Returns the paused brokers with faults, which no request can remove. */
function warnOfKeptFaults(context: Context): number[] {
  const ids = statusOf(context.host, context.home).flatMap(({ id, state, brokerProcess }) =>
    state === 'paused' && brokerProcess?.faults !== undefined ? id : [],
  )
  if (ids.length === 0) return ids
  const fact = ids.length === 1 ? 'is paused, and keeps its' : 'are paused, and keep their'
  const resume = formatLocalCommand(context, ['resume', ...ids.map(String)])
  const end = formatLocalCommand(context, ['fail', '--end'])
  printWarning(
    context.machine,
    `${nameBrokers(ids)} ${fact} faults\nRun "${resume}", then "${end}".`,
  )
  return ids
}

function requestFailure(id: string, options: FailOptions): Wanted {
  const { api, error, hold, dropResponse, disconnect, delay, topic, client } = options
  if (api === undefined && disconnect === undefined) {
    throw new ClusterError(
      'no API and error specified\nFor example, run "jackdaw fail Produce NOT_ENOUGH_REPLICAS".',
    )
  }
  if (options.times !== undefined && !/^[1-9]\d{0,8}$/.test(options.times)) {
    throw new ClusterError(`--times must be a positive integer, not "${options.times}"`)
  }
  const times = options.times === undefined ? undefined : Number(options.times)
  const delayMs = delay === undefined ? 0 : durationMs(delay, 'delay')
  const effect = { error, delayMs, hold, dropResponse, disconnect, forMs: parseFor(options) }
  const changes = { added: [faultOf(id, { api, times, topic, client, ...effect })] }
  if (disconnect !== undefined) {
    return { changes, describe: (hits) => `Closed ${plural(hits, 'connection')} of ${disconnect}` }
  }
  const what = [
    error,
    delay && `delayed by ${delay}`,
    dropResponse && 'processed without a response',
    hold && `held ${describeEnd(options)}`,
  ]
  const single = `${times === undefined && hold ? 'Every' : 'The next'} ${api} request`
  const requests = (times ?? 1) === 1 ? single : `The next ${times} ${api} requests`
  const text = `${requests} to each broker: ${what.filter(Boolean).join(' and ')}`
  return { changes, describe: () => text }
}

function networkFailure(id: string, { host, home }: Context, options: FailOptions): Wanted {
  const { api, cutOff, from = 'brokers', slow, broker } = options
  if (api !== undefined || (cutOff !== undefined && slow !== undefined)) {
    throw new ClusterError('specify one fault at a time: an API, --cut-off or --slow')
  }
  if (from !== 'brokers' && from !== 'everybody') {
    throw new ClusterError(`--from must be brokers or everybody, not "${from}"`)
  }
  const known = brokerIds(host, home)
  const idOf = (text: string | undefined) =>
    text === undefined ? undefined : brokersNamed(known, [text])[0]
  const fault = networkFaultOf(id, {
    cutOff: idOf(cutOff),
    from,
    slowMs: slow === undefined ? undefined : durationMs(slow, 'slow'),
    broker: idOf(broker),
    forMs: parseFor(options),
  })
  const whom = from === 'brokers' ? 'the other brokers' : 'everybody'
  const what =
    cutOff === undefined
      ? `Traffic from ${broker === undefined ? 'the brokers' : `broker ${broker}`} is delayed by ${slow}`
      : `Broker ${cutOff} is cut off from ${whom}`
  return { changes: { network: [fault] }, describe: () => `${what}, ${describeEnd(options)}` }
}

const parseFor = (options: FailOptions): number | undefined =>
  options.for === undefined ? undefined : durationMs(options.for, 'for')

const describeEnd = (options: FailOptions): string =>
  options.for === undefined ? 'until "jackdaw fail --end"' : `for ${options.for}`
