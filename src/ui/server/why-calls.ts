/** Calls for the answers of `jackdaw why`. Their code is loaded when a page needs it. */

import type { Cluster } from '../../client/cluster.ts'
import type { ConnectOptions } from '../../inspect/connect-options.ts'
import type { CallTable } from './console.ts'

export function whyCalls(cluster: Cluster, options: ConnectOptions) {
  return {
    why: {
      async run({ asked }) {
        const { explainInConsole } = await import('../../inspect/why/explain.ts')
        return explainInConsole(cluster, asked, options)
      },
    },
    passages: {
      async run(place) {
        const { passagesOf } = await import('../../inspect/why/passages.ts')
        return passagesOf(cluster, place)
      },
    },
  } satisfies Partial<CallTable>
}
