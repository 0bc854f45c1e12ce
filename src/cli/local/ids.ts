import { ClusterError } from '../../cluster/brokers.ts'

/** The brokers that the user names, or all of them. */
export function brokersNamed(known: readonly number[], named: readonly string[]): number[] {
  if (named.length === 0) return [...known]
  return named.map((text) => {
    const id = Number(text)
    if (known.includes(id)) return id
    const there =
      known.length === 0
        ? 'the cluster has no brokers'
        : `the cluster has ${known.length === 1 ? 'only broker' : 'brokers'} ${known.join(', ')}`
    throw new ClusterError(`no broker ${text}: ${there}`)
  })
}
