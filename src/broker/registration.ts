/** What a broker tells the controller about itself. */

import { uuidFrom } from '../base/uuid.ts'
import type { Broker } from './broker.ts'
import type { Listeners } from './network/listeners.ts'
import type { Registration } from './quorum/broker-lifecycle.ts'
import type { ReplicaRecovery } from './recovery/replica-recovery.ts'

export function describeRegistration(
  {
    logs,
    settings,
    random,
    recovery,
  }: Pick<Broker, 'logs' | 'settings' | 'random'> & { readonly recovery: ReplicaRecovery },
  listeners: Listeners,
): Registration {
  const onlineDirs = () => logs.directoryPlaces().flatMap(({ id, online }) => (online ? [id] : []))
  // As in Kafka, without failed directories, because the id of such a directory may be unknown.
  const logDirs = onlineDirs()
  const { previousBrokerEpoch } = logs
  return {
    // Getters, because the listeners may change while the broker runs.
    get endpoints() {
      return listeners.endpoints()
    },
    get controllerEndpoints() {
      return listeners.endpoints('controller')
    },
    rack: settings.get('broker.rack'),
    incarnationId: uuidFrom(random),
    logDirs,
    offlineLogDirs: () => {
      const online = onlineDirs()
      return logDirs.filter((id) => !online.includes(id))
    },
    onDirectoryFailed: (listener) => logs.onDirectoryOffline(listener),
    cordonedLogDirs: () =>
      logs.directoryPlaces().flatMap(({ id, cordoned }) => (cordoned ? [id] : [])),
    replicaLogs: () => recovery.listLogs(),
    ...(previousBrokerEpoch === null ? {} : { previousBrokerEpoch }),
  }
}
