/** Asks a person at a terminal before a typo creates a topic or a group. */
import { findNearMiss } from '../../base/near-miss.ts'
import { listTopics } from '../../client/admin/topics.ts'
import type { Cluster } from '../../client/cluster.ts'
import { ToolError } from '../../compat/tool-error.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { confirmAside } from '../output/confirm.ts'
import type { Machine } from '../run/machine.ts'
import { applies } from '../run/terminal-rules.ts'

type Kind = 'topic' | 'group'

/** Call this before anything is created. Throws unless the user wants each near miss. */
export async function confirmNewNames(
  kind: Kind,
  names: readonly string[],
  { cluster, machine }: { readonly cluster: Cluster; readonly machine: Machine },
  listExisting = (): Promise<string[]> => listNames(kind, cluster),
): Promise<void> {
  if (!applies('confirmNewName', machine) || machine.readAnswer === undefined || names.length === 0)
    return
  const existing = await listExisting()
  for (const name of names) {
    const meant = findNearMiss(name, existing)
    if (meant === null) continue
    const question = `There is no ${kind} ${name}, but there is ${meant}. Create ${name}?`
    if (!(await confirmAside(machine, question)))
      throw new ToolError(`the ${kind} ${name} was not created`)
  }
}

async function listNames(kind: Kind, cluster: Cluster): Promise<string[]> {
  try {
    if (kind === 'topic') return (await listTopics(cluster)).map(({ name }) => name)
    const { listGroups } = await import('../../client/admin/list-groups.ts')
    return (await listGroups(cluster)).groups.map(({ groupId }) => groupId)
  } catch (error) {
    // The command will get the same error and report it, but shouldn't wait twice for a broker.
    if (error instanceof KafkaError && error.error !== 'BROKER_NOT_AVAILABLE') return []
    throw error
  }
}
