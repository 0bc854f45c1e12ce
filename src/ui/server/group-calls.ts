/** Calls for a group: its history, the reset of its offsets, and its given-up records. */

import type { Cluster } from '../../client/cluster.ts'
import { readDeadLetterTopic } from '../../inspect/groups/dead-letters.ts'
import { readTimeline } from '../../inspect/groups/timeline.ts'
import {
  forgetGivenUp,
  type GivenUpChoice,
  type SendGivenUpRequest,
  sendGivenUp,
} from '../../operations/groups/given-up.ts'
import {
  previewReset,
  type ResetPreview,
  type ResetRequest,
  resetOffsets,
} from '../../operations/groups/reset.ts'
import type { CallTable } from './console.ts'

export function groupCalls(cluster: Cluster): CallTable {
  return {
    timeline: { run: ({ group }: { group: string }) => readTimeline(cluster, group) },
    lanes: {
      async run({ group }: { group: string }) {
        const { readLanes } = await import('../../inspect/why/lanes.ts')
        return readLanes(cluster, group)
      },
    },
    previewReset: { run: (request: ResetRequest) => previewReset(cluster, request) },
    reset: { isChange: true, run: (preview: ResetPreview) => resetOffsets(cluster, preview) },
    deadLetterTopic: { run: ({ group }: { group: string }) => readDeadLetterTopic(cluster, group) },
    sendGivenUp: {
      isChange: true,
      run: (request: SendGivenUpRequest) => sendGivenUp(cluster, request),
    },
    forgetGivenUp: {
      isChange: true,
      run: (choice: GivenUpChoice) => forgetGivenUp(cluster, choice),
    },
  }
}
