/**
 * Tells a person at the terminal that a topic does not exist or was just created. Kafka's clients
 * create a missing topic if the cluster allows it, even if its name was mistyped.
 */

import { describeMissingName } from '../../base/missing-name.ts'
import { findNearMiss } from '../../base/near-miss.ts'
import { listTopics, noSuchTopic } from '../../client/admin/topics.ts'
import type { Cluster } from '../../client/cluster.ts'
import { ToolError } from '../../compat/tool-error.ts'
import { type Cancel, pause } from '../../host/clock.ts'
import { errorName, KafkaError } from '../../protocol/errors.ts'
import { printProblem } from '../output/messages.ts'
import { isForPerson } from '../run/audience.ts'
import { type Call, suggest } from '../run/invocation.ts'
import { commandName, type Machine } from '../run/machine.ts'
import { applies } from '../run/terminal-rules.ts'
import { confirmNewNames } from './new-names.ts'

const created = 'did not exist and was created'
const awaited = "doesn't exist yet, so this waits for it"
const notCreated = "doesn't exist, and the cluster hasn't created it, so this waits for it"

/** A cluster that creates topics automatically usually has a new one by then. */
export const creationMs = 1500

export interface TopicUser {
  /** The name of the tool. */
  readonly tool: string
  readonly cluster: Cluster
  readonly machine: Machine
}

/** Opens a topic for a producer. */
export async function openTopic<T>(
  topic: string,
  user: TopicUser,
  open: () => Promise<T>,
): Promise<T> {
  const missing = await findMissingTopic(topic, user)
  if (missing === null) return open()
  await confirmNewNames('topic', [topic], user)
  return openMissingTopic(topic, user, missing, open)
}

/** Opens a topic that doesn't exist yet, and says whether the cluster has created it. */
export async function openMissingTopic<T>(
  topic: string,
  user: TopicUser,
  missing: { meant: string | null },
  open: () => Promise<T>,
): Promise<T> {
  const cancelNotice = announceWait(topic, user, missing)
  try {
    const opened = await open()
    reportMissingTopic(topic, user, { ...missing, became: created })
    return opened
  } catch (error) {
    reportMissingTopic(topic, user, { ...missing, became: 'does not exist' })
    throw error
  } finally {
    cancelNotice()
  }
}

/** Says that a producer is waiting for a topic, unless the brokers are only slow to create it. */
function announceWait(topic: string, user: TopicUser, missing: { meant: string | null }): Cancel {
  let isWaiting = true
  const cancel = user.machine.clock.schedule(creationMs, async () => {
    if ((await readAutoCreation(user.cluster)) || !isWaiting) return
    reportMissingTopic(topic, user, { ...missing, became: notCreated })
  })
  return () => {
    isWaiting = false
    cancel()
  }
}

/** Whether the brokers create a missing topic on request. Null if they don't say. */
export async function readAutoCreation(cluster: Cluster): Promise<boolean | null> {
  const { describeResource } = await import('../../client/admin/configs.ts')
  const [id] = cluster.cache.brokers.keys()
  const broker = { type: 'broker', name: String(id) } as const
  const wanted = { names: ['auto.create.topics.enable'], timeoutMs: creationMs }
  const result = await describeResource(cluster, broker, wanted).catch(() => null)
  const value = result?.ok ? result.value[0]?.value : null
  return value ? value === 'true' : null
}

/**
 * Looks for a topic before a consumer subscribes to it. With `create`, also creates it, as the
 * consumer would. `jackdaw consume` passes `ownCall`, and at a terminal refuses a likely typo.
 */
export async function ensureTopic(
  topic: string,
  user: TopicUser,
  { create, ownCall }: { create: boolean; ownCall?: Call | undefined },
): Promise<void> {
  const missing = await findMissingTopic(topic, user)
  if (missing === null) return
  if (ownCall && applies('refuseNearMiss', user.machine) && missing.meant !== null) {
    throw new ToolError(describeMissingName('topic', topic, [missing.meant]), {
      hint: `To create it, run "${suggest(['topics', '--create', '--topic', topic], ownCall)}".`,
    })
  }
  if (create) await confirmNewNames('topic', [topic], user)
  const isCreated = create && (await createTopic(topic, user))
  const became = isCreated ? created : ownCall ? awaited : 'does not exist'
  reportMissingTopic(topic, user, { ...missing, became })
}

/** Throws if the topic does not exist. This is for options that Kafka's tool does not have. */
export async function refuseMissing(topic: string, cluster: Cluster): Promise<void> {
  if (await isMissing(topic, cluster)) throw new ToolError(await noSuchTopic(cluster, topic))
}

async function isMissing(topic: string, cluster: Cluster): Promise<boolean> {
  const [found] = (await cluster.metadata([topic])).topics
  return found !== undefined && isUnknown(found.errorCode)
}

/**
 * Returns the most similar name of another topic. Null if the topic exists, or if the output is for
 * a script.
 */
async function findMissingTopic(
  topic: string,
  { cluster, machine }: TopicUser,
): Promise<{ meant: string | null } | null> {
  if (!isForPerson(machine)) return null
  try {
    if (!(await isMissing(topic, cluster))) return null
    const names = (await listTopics(cluster)).map(({ name }) => name)
    return { meant: findNearMiss(topic, names) }
  } catch (error) {
    // The client will get the same error and report it. Only a missing broker is reported here,
    // because the client would wait for it a second time.
    if (error instanceof KafkaError && error.error !== 'BROKER_NOT_AVAILABLE') return null
    throw error
  }
}

const isUnknown = (errorCode: number) => errorName(errorCode) === 'UNKNOWN_TOPIC_OR_PARTITION'

const looksMax = 10
const lookEveryMs = 100

/** A broker answers before it has created the topic, so this asks several times. */
async function createTopic(topic: string, { cluster, machine }: TopicUser): Promise<boolean> {
  for (let looks = 0; looks < looksMax; looks++) {
    if (looks > 0) await pause(machine.clock, lookEveryMs)
    const [found] = (await cluster.metadata([topic], { create: true })).topics
    if (found !== undefined && !isUnknown(found.errorCode)) return true
  }
  return false
}

function reportMissingTopic(
  topic: string,
  { tool, machine }: TopicUser,
  { meant, became }: { meant: string | null; became: string },
): void {
  const wasAsked = became === created && applies('confirmNewName', machine)
  const question = meant === null || wasAsked ? '' : `; did you mean ${meant}?`
  printProblem(machine, commandName(tool, machine), `the topic ${topic} ${became}${question}`)
}
