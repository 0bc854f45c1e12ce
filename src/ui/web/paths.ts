import { orNull } from '../../base/or-null.ts'

/**
 * The paths of the page. `/topics/orders` is a view of the cluster that `jackdaw ui` was started
 * for, and `/clusters/staging/topics/orders` the same view of another cluster.
 */
export interface PagePath {
  /** Empty for the cluster of the command line. */
  readonly clusterId: string
  /** The parts between the slashes, decoded. */
  readonly parts: readonly string[]
}

export function parsePath(text: string): PagePath {
  const parts = text
    .split('/')
    .filter((part) => part !== '')
    .map(decoded)
  const [first, clusterId, ...rest] = parts
  return first === 'clusters' && clusterId !== undefined
    ? { clusterId, parts: rest }
    : { clusterId: '', parts }
}

function decoded(part: string): string {
  return orNull(() => decodeURIComponent(part)) ?? part
}

export function pathText({ clusterId, parts }: PagePath): string {
  const all = clusterId === '' ? parts : ['clusters', clusterId, ...parts]
  return `/${all.map(encodeURIComponent).join('/')}`
}
