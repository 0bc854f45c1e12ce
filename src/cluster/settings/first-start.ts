/** The first start of a broker whose addition was interrupted before it ran. */

import { listAbandoned } from '../addition-notes.ts'
import { isSupervised, runningProcess } from '../brokers.ts'
import { certificatePath } from '../home.ts'
import type { LocalCluster } from '../local-cluster.ts'
import { inheritCertificate } from '../secure.ts'
import {
  formatOverrides,
  type Overrides,
  type OverridesByBroker,
  parseOverrides,
  readRecord,
  readRunningOverrides,
  recordOverrides,
  recordPath,
} from './overrides.ts'

/**
 * Returns the overrides that the addition chose for each such broker, except for those that its
 * model has lost since, and the brokers that need a supervisor. The caller has locked the home.
 */
export function prepareFirstStarts(local: LocalCluster): {
  inherited: OverridesByBroker
  supervised: number[]
} {
  const { host, home } = local
  const inherited = new Map<number, Overrides>()
  const supervised: number[] = []
  for (const { id, modelId } of listAbandoned(local)) {
    if (host.disk.stat(certificatePath(home, id)) === null)
      inheritCertificate(host, home, { id, from: modelId })
    const record = readRecord(home, id)
    // A broker drops `atFirstStart` from its record as soon as it runs.
    if (record?.atFirstStart === undefined || runningProcess(host, home, id) !== null) continue
    const model = runningProcess(host, home, modelId)
    const inForce = parseOverrides(
      model ? (readRunningOverrides(home, model) ?? record.overrides) : [],
    )
    inherited.set(
      id,
      formatOverrides([...parseOverrides(record.overrides)].filter(([name]) => inForce.has(name))),
    )
    if (isSupervised(host, home, modelId)) supervised.push(id)
    // `atFirstStart` hides the edits of the file that the model broker hasn't applied yet. Once the
    // model has stopped or restarted, the new broker has to apply those edits too.
    if (model === null || model.startedAt > host.disk.stat(recordPath(home, id))!.modifiedMs)
      recordOverrides(host, home, id, record.overrides, { atFirstStart: [] })
  }
  return { inherited, supervised }
}
