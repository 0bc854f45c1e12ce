/** The topics that members subscribe to, by name and by regular expression. */
import { re2 } from '../../base/re2.ts'
import { xxh3 } from '../../base/xxh3.ts'
import type { Step } from '../effects.ts'
import type { Topics, World } from '../world.ts'
import { persistRegex } from './persist.ts'
import type { ConsumerGroup, Member } from './state.ts'

/** Includes names of topics that do not exist. */
export function topicNamesOf(group: ConsumerGroup, { topicNames, regex }: Member): Set<string> {
  const names = new Set(topicNames)
  for (const name of group.regexes.get(regex)?.topics ?? []) names.add(name)
  return names
}

export function topicIdsOf(group: ConsumerGroup, member: Member, topics: Topics): Set<string> {
  const ids = new Set<string>()
  for (const name of topicNamesOf(group, member)) {
    const topic = topics.byName(name)
    if (topic !== undefined) ids.add(topic.id)
  }
  return ids
}

export function isSubscribed(group: ConsumerGroup, topic: string): boolean {
  for (const { topicNames, regex } of group.members.values()) {
    if (topicNames.includes(topic)) return true
    if (group.regexes.get(regex)?.topics.includes(topic)) return true
  }
  return false
}

/** The hash of all existing topics that the group subscribes to. 0: there are none (KIP-1101). */
export function metadataHash(group: ConsumerGroup, topics: Topics): bigint {
  const names = new Set<string>()
  for (const member of group.members.values()) {
    for (const name of topicNamesOf(group, member)) names.add(name)
  }
  return hashOfTopics(names, topics)
}

export function hashOfTopics(names: ReadonlySet<string>, topics: Topics): bigint {
  const hashes = [...names].sort().flatMap((name) => topics.byName(name)?.hash ?? [])
  if (hashes.length === 0) return 0n
  const bytes = new DataView(new ArrayBuffer(8 * hashes.length))
  for (const [index, hash] of hashes.entries()) bytes.setBigInt64(8 * index, hash, true)
  return xxh3(new Uint8Array(bytes.buffer))
}

const subscribes = (group: ConsumerGroup, wanted: string): boolean =>
  [...group.members.values()].some(({ regex }) => regex === wanted)

export const awaitsRegex = (group: ConsumerGroup, { regex }: Member): boolean =>
  regex !== '' && !group.regexes.has(regex)

/** Resolves the member's expression if it's new. Returns whether that has found any topics. */
export function resolveNewRegex(step: Step, group: ConsumerGroup, member: Member): boolean {
  if (!awaitsRegex(group, member)) return false
  resolve(step, member.regex)
  return group.regexes.get(member.regex)!.topics.length > 0
}

export function deleteUnusedRegexes(step: Step, group: ConsumerGroup): void {
  for (const regex of [...group.regexes.keys()]) {
    if (!subscribes(group, regex)) persistRegex(step, regex, null)
  }
}

/**
 * Resolves the expressions again after topics or ACLs have changed. Returns whether any result has.
 */
export function refreshRegexes(step: Step, group: ConsumerGroup): boolean {
  // Members may have different ACLs, so a needless refresh could change the group's topics.
  const { namesVersion } = step.world.topics
  if (group.seenNamesVersion === namesVersion) return false
  group.seenNamesVersion = namesVersion
  let changed = false
  for (const [regex, { topics }] of [...group.regexes]) {
    const found = topicsMatching(regex, step.world)
    if (found.length === topics.length && found.every((name, i) => name === topics[i])) continue
    resolve(step, regex)
    changed = true
  }
  return changed
}

function resolve(step: Step, regex: string): void {
  const { topics, now } = step.world
  const resolved = { topics: topicsMatching(regex, step.world), version: topics.offset }
  persistRegex(step, regex, { ...resolved, timestamp: BigInt(now) })
}

function topicsMatching(regex: string, { topics, mayDescribe }: World): string[] {
  const pattern = re2(regex)
  // The expression was valid when it was written, but another version of the library may reject it.
  if ('fault' in pattern) return []
  const found = [...topics.names()].filter((name) => pattern.matches(name)).sort()
  return mayDescribe === undefined ? found : found.filter(mayDescribe)
}
