/**
 * A broker loads rarely used code on first use, so it breaks once an upgrade or a rebuild has
 * replaced its files.
 */
import { type Build, readBuild } from '../broker/build.ts'
import { type BrokerProcess, type ClusterHost, statusOf } from './brokers.ts'
import type { Home } from './home.ts'

/** One sentence for each reason why running brokers need a restart. */
export function describeOtherBuilds(host: ClusterHost, home: Home): string[] {
  const own = readBuild(host.disk)
  const byReason = new Map<string, number[]>()
  for (const { id, brokerProcess } of statusOf(host, home)) {
    const reason = brokerProcess && findReason(host, brokerProcess, own)
    if (reason !== null) byReason.set(reason, [...(byReason.get(reason) ?? []), id])
  }
  return [...byReason].map(
    ([reason, ids]) =>
      `${ids.length === 1 ? `broker ${ids[0]} is` : `brokers ${ids.join(', ')} are`} running ${reason}`,
  )
}

function findReason(
  { disk }: ClusterHost,
  { build, hasNoStatusFile }: BrokerProcess,
  own: Build | null,
): string | null {
  if (build === null || hasNoStatusFile) return null
  if (build !== undefined && readBuild(disk, build.directory)?.id !== build.id) {
    const what = own?.id === build.id ? 'an installation' : 'another build'
    return `from ${what} of Jackdaw whose files are gone, so some requests may fail`
  }
  return own !== null && build?.id !== own.id ? 'another build of Jackdaw' : null
}

export const listRestartAdvice = (host: ClusterHost, home: Home): string[] =>
  describeOtherBuilds(host, home).map((text) => `${text}; run "jackdaw restart"`)
