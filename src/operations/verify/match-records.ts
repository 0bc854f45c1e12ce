/** Matches the records of two partitions by their content, without the copy's journal. */

/** A partition's committed records, in order. Equal numbers stand for equal bytes. */
export type Listing = {
  readonly contents: Uint32Array
  readonly offsets: Float64Array
  /**
   * Only for a compacted source. The number of each record's key, times 2, plus 1 for a tombstone.
   */
  readonly keys: Uint32Array | null
}

export type MatchOptions = {
  /** The highest number in either listing. */
  readonly numbers: number
  /** Earlier records of the source are outside the selection, so the target may lack them. */
  readonly firstOffset: number
  /** Both sides are compacted, each at its own pace. */
  readonly targetCompacts: boolean
}

/** Some records of one side. */
export type Tally = { count: number; firstIndex: number }

export type Match = {
  /** For each record of the source, its index in the target, or −1. */
  readonly partners: Int32Array
  readonly matched: number
  /** Records of the source that the target must have, but lacks. */
  readonly missing: Tally
  /** Records of the source that compaction explains the absence of. */
  readonly compacted: Tally
  /** Records of the source that the target has before their predecessor. */
  readonly reordered: Tally
  /** Records that the target has more often than the source. */
  readonly repeated: Tally
  /** Records of the target that the source doesn't have. */
  readonly foreign: Tally
  /** Among the copied records, the last values of keys that the source doesn't have. */
  readonly stale: Tally
  /** The source's last records of keys, which a later record supersedes only in the target. */
  readonly superseded: Tally
}

/**
 * Identical records are paired from the end, because retention and compaction both remove the
 * earlier ones.
 */
export function matchRecords(source: Listing, target: Listing, options: MatchOptions): Match {
  const { numbers, firstOffset, targetCompacts } = options
  const [absent, exhausted] = [-2, -1]
  const unpaired = new Int32Array(numbers + 1).fill(absent)
  const previousTwin = new Int32Array(source.contents.length)
  for (const [index, content] of source.contents.entries()) {
    previousTwin[index] = Math.max(unpaired[content]!, exhausted)
    unpaired[content] = index
  }
  const match = {
    partners: new Int32Array(source.contents.length).fill(-1),
    matched: 0,
    ...{ missing: newTally(), compacted: newTally(), reordered: newTally() },
    ...{ repeated: newTally(), foreign: newTally(), stale: newTally(), superseded: newTally() },
  }
  const lastInSource = indexKeys(source, numbers)
  const lastInTarget = indexKeys(target, numbers)
  for (let index = target.contents.length - 1, isAmongCopied = false; index >= 0; index--) {
    const content = target.contents[index]!
    const partner = unpaired[content]!
    if (partner >= 0) {
      match.partners[partner] = index
      unpaired[content] = previousTwin[partner]!
      isAmongCopied = true
      continue
    }
    addTo(partner === exhausted ? match.repeated : match.foreign, index)
    if (!isAmongCopied || target.keys === null || isTombstone(target.keys[index]!)) continue
    const key = target.keys[index]! >>> 1
    if (lastInTarget![key] === index && lastInSource![key] === -1) addTo(match.stale, index)
  }
  const isCompacted = (index: number): boolean => {
    if (!targetCompacts || source.keys === null) return false
    const key = source.keys[index]! >>> 1
    if (lastInSource![key] !== index) return true
    return isTombstone(source.keys[index]!) && lastInTarget![key] === -1
  }
  const isSuperseded = (index: number, partner: number): boolean => {
    if (source.keys === null) return false
    const key = source.keys[index]! >>> 1
    return lastInSource![key] === index && lastInTarget![key] !== partner
  }
  for (let index = 0, previous = -1; index < source.contents.length; index++) {
    const partner = match.partners[index]!
    if (source.offsets[index]! < firstOffset) match.partners[index] = -1
    else if (partner < 0) addTo(isCompacted(index) ? match.compacted : match.missing, index)
    else {
      match.matched++
      if (partner < previous) addTo(match.reordered, index)
      previous = partner
      if (isSuperseded(index, partner)) addTo(match.superseded, index)
    }
  }
  return match
}

const newTally = (): Tally => ({ count: 0, firstIndex: Number.POSITIVE_INFINITY })

function addTo(tally: Tally, index: number): void {
  tally.count++
  tally.firstIndex = Math.min(tally.firstIndex, index)
}

const isTombstone = (key: number): boolean => key % 2 === 1

/** The index of the last record of each key, or −1. */
function indexKeys({ keys }: Listing, numbers: number): Int32Array | null {
  if (keys === null) return null
  const last = new Int32Array(numbers + 1).fill(-1)
  for (const [index, key] of keys.entries()) last[key >>> 1] = index
  return last
}
