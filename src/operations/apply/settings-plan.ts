/** Compares the settings of a file with those of a cluster. */

import { terminalText } from '../../base/terminal-text.ts'
import { validateAcls } from '../../client/admin/acls.ts'
import type { Cluster } from '../../client/cluster.ts'
import type { Suggest } from '../../inspect/connect-options.ts'
import { KafkaError } from '../../protocol/errors.ts'
import {
  aclChange,
  allBrokers,
  configChange,
  missingLogins,
  quotaChange,
  readAcls,
  readBrokerConfigs,
  readGroupConfigs,
  readQuotas,
  type SettingChange,
} from '../cluster-settings.ts'
import type { ClusterSettings } from './settings-file.ts'
import type { Fault, Path } from './topic-file.ts'

/** Asks only for what the file has. */
export async function planSettings(
  cluster: Cluster,
  { brokers, groups, quotas, acls, users }: ClusterSettings,
  suggest: Suggest,
): Promise<{ changes: SettingChange[]; faults: Fault[]; notes: string[] }> {
  const changes: SettingChange[] = []
  const faults: Fault[] = []
  const add = async (path: Path, planned: Promise<SettingChange | null>) => {
    try {
      const change = await planned
      if (change !== null) changes.push(change)
    } catch (error) {
      if (!(error instanceof KafkaError) || error.fate !== 'final') throw error
      faults.push({ path, message: terminalText(error.message) })
    }
  }
  if (brokers.size > 0) {
    const present = await readBrokerConfigs(cluster)
    await add(['brokers'], configChange(cluster, allBrokers, { wanted: brokers, present }))
  }
  const ofGroups = await readGroupConfigs(cluster, [...groups.keys()])
  for (const [name, wanted] of groups) {
    const present = ofGroups.get(name)
    await add(['groups', name], configChange(cluster, { type: 'group', name }, { wanted, present }))
  }
  const present = quotas.length === 0 ? [] : await readQuotas(cluster)
  for (const [index, wanted] of quotas.entries()) {
    await add(['quotas', index], quotaChange(cluster, { wanted, present }))
  }
  // ACLs come last, because they may take rights from the user.
  const presentAcls = acls.length === 0 ? [] : await readAcls(cluster)
  if (presentAcls === null) {
    faults.push({
      path: ['acls'],
      message: 'the cluster has no authorizer, so it does not support ACLs',
    })
  }
  const change = presentAcls && aclChange(cluster, { wanted: acls, present: presentAcls })
  if (change)
    await add(
      ['acls'],
      validateAcls(cluster, acls).then(() => change),
    )
  const missing = await missingLogins(cluster, { wanted: users, suggest })
  const notes = missing.map(({ user, command }) => `${user} needs a password: ${command}`)
  return { changes, faults, notes }
}
