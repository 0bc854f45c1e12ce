/** Damages one file or directory of a stopped broker, as TigerBeetle's storage simulator does. */
import { batches, crcStart, sizeOf } from '../../../src/protocol/batch/layout.ts'
import type { SimDisk } from '../disk.ts'
import type { SeededRandom } from '../random.ts'

const harms = ['emptied', 'truncated', 'zeroed', 'missing', 'outdated', 'flipped'] as const

export interface Damage {
  readonly path: string
  readonly kind: string
  readonly harm: (typeof harms)[number]
}

interface Choice {
  readonly random: SeededRandom
  /** The same disk at an earlier time. */
  readonly earlier: SimDisk
  readonly isWanted: (kind: string) => boolean
}

/** Picks the kind of file first, so that the many indexes don't crowd out the single files. */
export function damageOne(disk: SimDisk, { random, earlier, isWanted }: Choice): Damage {
  const pick = <T>(list: readonly T[]) => list[random.below(list.length)]!
  const paths = listTree(disk, '/data')
  const kinds = [...new Set(paths.map(findKind))].filter(isWanted).sort()
  const holdsRecords = (kind: string) => /\.log$|directory$/.test(kind)
  const kind = pick(random.chance(0.4) ? kinds.filter(holdsRecords) : kinds)
  const ofKind = paths.filter((path) => findKind(path) === kind)
  const filled = ofKind.filter((path) => disk.stat(path)!.size > 0)
  const path = pick(filled.length > 0 ? filled : ofKind)
  // Nothing in an old copy of a whole log directory tells that it's old.
  const ofDirectory = path === '/data' ? (['missing'] as const) : (['missing', 'outdated'] as const)
  const harm = pick<Damage['harm']>(disk.stat(path)!.isDirectory ? ofDirectory : harms)
  if (harm === 'missing' || harm === 'outdated') {
    disk.removeTree(path)
    if (harm === 'outdated' && earlier.stat(path) !== null) copyTree(earlier, disk, path)
    return { path, kind, harm }
  }
  const bytes = Buffer.from(disk.readFile(path))
  const at = random.below(Math.max(bytes.length, 1))
  if (harm === 'zeroed') bytes.fill(0, at)
  if (harm === 'flipped' && bytes.length > 0) bytes[at]! ^= 1 << random.below(8)
  const size = harm === 'emptied' ? 0 : harm === 'truncated' ? at : bytes.length
  disk.writeFile(path, bytes.subarray(0, size))
  return { path, kind, harm }
}

/** Flips a bit that a batch's checksum covers. It spares the last, which a start would check. */
export function flipCheckedBit(disk: SimDisk, path: string, random: SeededRandom): void {
  const bytes = Buffer.from(disk.readFile(path))
  const starts = [...batches(bytes)]
  const start = starts[random.below(starts.length - 1)]!
  bytes[start + crcStart + random.below(sizeOf(bytes, start) - crcStart)]! ^= 1 << random.below(8)
  disk.writeFile(path, bytes)
}

/** Such as `metadata .log`, `partition .index` or `log directory`. */
function findKind(path: string): string {
  const [, , first, second] = path.split('/')
  if (first === undefined) return 'log directory'
  if (!/-\d+$/.test(first)) return first
  const owner = first.startsWith('__cluster_metadata') ? 'metadata' : 'partition'
  return `${owner} ${second?.replace(/^[\d-]+/, '') ?? 'directory'}`
}

function listTree(disk: SimDisk, path: string): string[] {
  if (/-(delete|stray)$|\.(deleted|tmp)$/.test(path)) return []
  if (!disk.stat(path)!.isDirectory) return [path]
  return [path, ...disk.names(path).flatMap((name) => listTree(disk, `${path}/${name}`))]
}

export function copyTree(from: SimDisk, to: SimDisk, root: string): void {
  for (const path of listTree(from, root)) {
    if (from.stat(path)!.isDirectory) to.makeDirectory(path)
    else to.writeFile(path, from.readFile(path))
  }
}
