import type { BrokerProcess } from '../../cluster/brokers.ts'

export function introduction({ id, pid, address, socket }: BrokerProcess, before: boolean): string {
  const where = [address, socket].filter((each) => each !== '').join(' and ')
  return `broker ${id} ${before ? 'runs already' : 'runs'} on ${where} (process ${pid})`
}
