/** The ranges of records that retention has deleted, so that `why` can explain where they went. */

import { parseJsonOrNull } from '../../base/or-null.ts'
import type { RetentionDeletion } from '../../log/retention.ts'
import { LineFile, type LineFileOptions } from '../groups/line-file.ts'

/** About 1,500 deletions in each of the two files. */
const bytesMax = 256 << 10

export class DeletionFile extends LineFile<RetentionDeletion> {
  constructor(options: LineFileOptions) {
    super({ ...options, bytesMax }, { textOf: (line) => JSON.stringify(line), lineOf: parseLine })
  }
}

function parseLine(text: string): RetentionDeletion | null {
  const line = parseJsonOrNull<RetentionDeletion>(text)
  if (line === null) return null
  const { topicId, partition, from, to, at, config } = line
  const isValid =
    [partition, from, to, at].every(Number.isSafeInteger) &&
    [topicId, config].every((field) => typeof field === 'string')
  return isValid ? { topicId, partition, from, to, at, config } : null
}
