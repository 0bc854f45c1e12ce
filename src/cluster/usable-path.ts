/** The paths in which a cluster can be created, or to which it can be moved. */
import { ClusterError } from './brokers.ts'
import type { Home } from './home.ts'

const faults = [
  [/,/, 'contains a comma, which separates the directories in log.dirs'],
  [/\p{Cc}/u, 'contains a control character'],
  [/\s$/, "ends with whitespace, which is trimmed from a broker's settings"],
] as const

const findFault = (path: string): string | undefined =>
  faults.find(([pattern]) => pattern.test(path))?.[1]

export const isUsablePath = (path: string): boolean => findFault(path) === undefined

export function assertUsablePath({ root }: Pick<Home, 'root'>): void {
  const fault = findFault(root)
  if (fault === undefined) return
  throw new ClusterError(
    `the cluster directory ${JSON.stringify(root)} can't be used, because its path ${fault}\n` +
      'Use another directory with --home or JACKDAW_HOME.',
  )
}
