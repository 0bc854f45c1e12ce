import { capitalize, nameBrokers } from '../../base/format.ts'
import type { BrokerProcess } from '../../cluster/brokers.ts'
import { announce } from '../output/messages.ts'
import type { Machine } from '../run/machine.ts'

export function introduction({ id, pid, address, socket }: BrokerProcess, before: boolean): string {
  const where = [address, socket].filter((each) => each !== '').join(' and ')
  return `broker ${id} ${before ? 'runs already' : 'runs'} on ${where} (process ${pid})`
}

/** Confirms what was done, such as `stopped`: in one sentence, or in a pipe on a line for each. */
export function announceBrokers(machine: Machine, ids: readonly number[], done: string): void {
  if (ids.length === 0) return
  const sentence = `${capitalize(done)} ${nameBrokers(ids)}.`
  announce({ machine }, sentence, ids.map((id) => `broker ${id} ${done}\n`).join(''))
}

/** `running` has the brokers that ran before the command. `jackdaw status` shows the details. */
export function describeStart(
  brokers: readonly BrokerProcess[],
  running: ReadonlySet<number>,
): string {
  const describe = (some: readonly BrokerProcess[], verb: string) => {
    const addresses = some.map(({ address, socket }) => address || socket).join(',')
    return some.length === 0
      ? []
      : [`${verb}${nameBrokers(some.map(({ id }) => id))} on ${addresses}.`]
  }
  return [
    ...describe(
      brokers.filter(({ id }) => !running.has(id)),
      'Started ',
    ),
    ...describe(
      brokers.filter(({ id }) => running.has(id)),
      'Already running: ',
    ),
  ].join(' ')
}
