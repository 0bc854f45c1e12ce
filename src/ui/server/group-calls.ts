/** Calls for a group: its history, the reset of its offsets, and its given-up records. */

import type { Cluster } from '../../client/cluster.ts'
import { readDeadLetterTopic } from '../../inspect/groups/dead-letters.ts'
import { readTimeline } from '../../inspect/groups/timeline.ts'
import { chooseGivenUp, forgetGivenUp, sendGivenUp } from '../../operations/groups/given-up.ts'
import { previewReset, resetOffsets } from '../../operations/groups/reset.ts'
import type { CallTable } from './console.ts'

export function groupCalls(cluster: Cluster) {
  return {
    timeline: { run: ({ group }) => readTimeline(cluster, group) },
    lanes: {
      async run({ group }) {
        const { readLanes } = await import('../../inspect/why/lanes.ts')
        return readLanes(cluster, group)
      },
    },
    previewReset: { run: (request) => previewReset(cluster, request) },
    reset: { isChange: true, run: (preview) => resetOffsets(cluster, preview) },
    deadLetterTopic: { run: ({ group }) => readDeadLetterTopic(cluster, group) },
    chooseGivenUp: { run: (wanted) => chooseGivenUp(cluster, wanted) },
    sendGivenUp: {
      isChange: true,
      run: (request) => sendGivenUp(cluster, request),
    },
    forgetGivenUp: {
      isChange: true,
      run: (choice) => forgetGivenUp(cluster, choice),
    },
  } satisfies Partial<CallTable>
}
