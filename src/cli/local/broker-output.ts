/** What a broker in the foreground prints. */

import { logTime } from '../../base/format.ts'
import { scramMechanisms } from '../../base/scram-keys.ts'
import type { RunningBroker } from '../../cluster/run-broker.ts'
import type { Output } from '../../host/stdio.ts'
import { shows } from '../output/display.ts'
import type { Machine } from '../run/machine.ts'

/**
 * Prints the log of a broker in this process as sentences at a terminal. Undefined: the lines stay
 * JSON for programs.
 */
export async function readableLog(machine: Machine): Promise<Pick<Output, 'write'> | undefined> {
  if (!shows('layout', machine)) return undefined
  const { LogReader } = await import('./log-lines.ts')
  const { colours } = await import('../output/colours.ts')
  const reader = new LogReader(colours(machine))
  return {
    write(text) {
      for (const line of reader.read(Buffer.from(text))) machine.stdout.write(`${line.text}\n`)
    },
  }
}

/** The lines for which programs wait in the output of a Kafka server that they have started. */
export function readyText(
  { id, roles, scramUsers }: RunningBroker,
  { clock }: Pick<Machine, 'clock'>,
): string {
  const users = scramUsers.map(({ name, mechanism }) => {
    const of = Object.entries(scramMechanisms).find(([, { number }]) => number === mechanism)
    const mechanismName = of?.[0].replaceAll('-', '_')
    return `INFO [QuorumController id=${id}] Replayed UserScramCredentialRecord creating new entry for ${name} with mechanism ${mechanismName}. (org.apache.kafka.controller.ScramControlManager)`
  })
  const unfenced = `INFO [BrokerLifecycleManager id=${id}] The broker has been unfenced. Transitioning from RECOVERY to RUNNING. (kafka.server.BrokerLifecycleManager)`
  const lines = [
    ...users,
    ...(roles.includes('broker') ? [unfenced] : []),
    `INFO [KafkaRaftServer nodeId=${id}] Kafka Server started (kafka.server.KafkaRaftServer)`,
  ]
  return lines.map((line) => `[${logTime(clock.now())}] ${line}\n`).join('')
}
