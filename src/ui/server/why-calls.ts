/** Calls for the answers of `jackdaw why`. Their code is loaded when a page needs it. */

import type { Cluster } from '../../client/cluster.ts'
import type { ConnectOptions } from '../../inspect/connect-options.ts'
import type { RecordPlace } from '../api.ts'
import type { CallTable } from './console.ts'

export function whyCalls(cluster: Cluster, options: ConnectOptions): CallTable {
  return {
    why: {
      async run({ asked }: { asked: string | null }) {
        const { explainInConsole } = await import('../../inspect/why/explain.ts')
        return explainInConsole(cluster, asked, options)
      },
    },
    passages: {
      async run(place: RecordPlace) {
        const { passagesOf } = await import('../../inspect/why/passages.ts')
        return passagesOf(cluster, place)
      },
    },
  }
}
