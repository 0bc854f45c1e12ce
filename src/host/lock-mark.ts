/**
 * The content of `.lock`. Other containers and earlier releases read it, so the format is fixed.
 *
 *   4711@193750                                           process id and start time
 *   1f0c…/pid:[4026531836]/net:[4026531840] 1835045 ann   place, inode of the directory, and host
 *   000000000017                                          renewals
 *
 * The host ends in ` (flock)` if the process also holds the kernel's lock on the file.
 */
import fs from 'node:fs'
import { orNull } from '../base/or-null.ts'
import { findHostName } from './machine-facts.ts'

export const lockFileName = '.lock'
/** A holder in another place counts as dead if its `.lock` has not changed for this long. */
export const patienceMs = 4000
const fileLockSuffix = ' (flock)'

export interface Mark {
  readonly pid: number
  readonly identity: string
  /** Processes in the same place see each other's ids. Null in the files of earlier releases. */
  readonly place: string | null
  readonly inode: number
  readonly host: string | null
  readonly hasFileLock: boolean
}

export function formatMark(
  { identity, place, inode, hasFileLock }: Omit<Mark, 'pid' | 'host'>,
  { host, renewals }: { host: string; renewals: number },
): string {
  const where = `${place} ${inode} ${host}${hasFileLock ? fileLockSuffix : ''}`
  return `${identity}\n${where}\n${String(renewals).padStart(12, '0')}\n`
}

/** Null if the text names no process. Apache Kafka leaves the file empty. */
export function parseMark(text: string): Mark | null {
  const pid = Number.parseInt(text, 10)
  if (!(pid > 0)) return null
  const [, place = null, inode, host = ''] = /^.*\n(\S+) (\d+) (.*)\n/.exec(text) ?? []
  return {
    pid,
    identity: text.split('\n')[0]!.trim(),
    place,
    inode: Number(inode),
    host: host.replace(fileLockSuffix, '') || null,
    hasFileLock: host.endsWith(fileLockSuffix),
  }
}

/** A process keeps its boot and its namespaces, and every check of a broker asks for them. */
let exactPlace: string | undefined

export function findOwnPlace(): string {
  if (exactPlace !== undefined) return exactPlace
  try {
    const boot = fs.readFileSync('/proc/sys/kernel/random/boot_id', 'latin1').trim()
    const spaces = ['pid', 'net'].map((name) => fs.readlinkSync(`/proc/self/ns/${name}`))
    exactPlace = [boot, ...spaces].join('/')
    return exactPlace
  } catch {
    return findHostName().replaceAll(/\s/g, '-')
  }
}

/** Whether the mark's process ID means the same to this process. The network doesn't matter. */
export function isWrittenHere({ place }: Mark): boolean {
  const withoutNetwork = (text: string) => text.replace(/\/net:.*/, '')
  return place === null || withoutNetwork(place) === withoutNetwork(findOwnPlace())
}

const findBoot = (place: string | null): string | null =>
  /^([^/]+)\/pid:/.exec(place ?? '')?.[1] ?? null

/** Whether the place names its namespaces. Without /proc, it's only a host name. */
export const isExactPlace = (place: string | null): boolean => findBoot(place) !== null

/** Process IDs and start times repeat after a reboot, and on other machines. */
export function isOfOtherBoot({ place }: Mark): boolean {
  const [theirs, own] = [findBoot(place), findBoot(findOwnPlace())]
  return theirs !== null && own !== null && theirs !== own
}

/** Empty if the file can't be read. */
export function readText(path: string): string {
  return orNull(() => fs.readFileSync(path, 'utf8')) ?? ''
}
