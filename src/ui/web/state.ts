/** The cluster as the server sees it. Components that read these signals follow each change. */
import { computed, effect, signal } from '@preact/signals'
import type { Focus, GroupDetail, GroupView, TopicDetail, TopicView } from '../../inspect/types.ts'
import type { Access, Place, Update, WatchInput } from '../api.ts'
import { toWire } from '../wire.ts'
import { changed } from './changed.ts'
import { CallError, call, messageOf, stream, target } from './server.ts'

export const cluster = signal<Update['cluster'] | null>(null)
export const access = signal<Access>('read-only')
export const mayChange = computed(() => access.value === 'full')
export const topics = signal<readonly TopicView[]>([])
export const groups = signal<readonly GroupView[]>([])
/** The list leaves out the groups that tools create for themselves. */
export const hasGroupPage = (id: string): boolean => groups.value.some((group) => group.id === id)
/** Records per second in the last minutes. */
export const written = signal<readonly (number | null)[]>([])
export const places = signal<readonly Place[] | null>([])
export const topicDetail = signal<TopicDetail | null>(null)
export const topicGroups = signal<Update['topicGroups']>(null)
export const groupDetail = signal<GroupDetail | null>(null)

/** Why nothing arrives. Null while all is well. */
export const trouble = signal<{
  readonly message: string
  readonly isSignedOut?: boolean
  readonly isOtherCluster?: boolean
} | null>(null)

/** Rises when the server, the cluster or a broker has come back, so a failed read may now work. */
export const recoveries = signal(0)

/** What answers calls, as far as the page knows. */
let answering: readonly string[] = []
effect(() => {
  const shown = trouble.value === null ? cluster.value : null
  const before = answering
  answering =
    shown === null
      ? []
      : [
          'server',
          ...(shown.isSilent ? [] : ['cluster']),
          ...(shown.outage ? [] : ['quorum']),
          ...shown.brokers.flatMap(({ id, state }) => (state === 'running' ? String(id) : [])),
        ]
  if (answering.some((part) => !before.includes(part))) recoveries.value = recoveries.peek() + 1
})

/** `randomUUID` does not exist in a page that came over the network without encryption. */
const viewer = crypto.getRandomValues(new Uint32Array(4)).join('-')
const retryMs = 1000
/**
 * A browser has six connections to a server. Hidden pages would hold one each, and so would the
 * pages that it keeps for its Back button, whose timers stand still.
 */
const hiddenMs = 20_000

export const focus = signal<Focus>({})

/** Follows the cluster for as long as somebody can see the page. */
export async function followCluster(): Promise<never> {
  let sent = toWire(focus.peek())
  effect(() => {
    const text = toWire(focus.value)
    if (cluster.peek() === null || text === sent) return
    sent = text
    void call('focus', { viewer, focus: focus.peek() }).catch(() => {})
  })
  for (;;) {
    await untilVisible()
    const hidden = abortedWhenHidden()
    let all = { topics: new Map<string, TopicView>(), groups: new Map<string, GroupView>() }
    try {
      const input: WatchInput = { viewer, focus: focus.peek() }
      sent = toWire(input.focus)
      await stream('watch', input, {
        signal: hidden.signal,
        onValue: (update) => {
          all = take(update, all)
        },
      })
    } catch (error) {
      if (!hidden.signal.aborted) {
        const isSignedOut = error instanceof CallError && error.status === 401
        if (isSignedOut && (await isLetInAgain())) {
          hidden.end()
          continue
        }
        const isOtherCluster = error instanceof CallError && error.isOtherCluster
        trouble.value = { message: messageOf(error), isSignedOut, isOtherCluster }
      }
    }
    hidden.end()
    await new Promise((resolve) => setTimeout(resolve, retryMs))
  }
}

async function isLetInAgain(): Promise<boolean> {
  try {
    return await (await import('./known-browser.ts')).comeBack()
  } catch {
    return false
  }
}

interface All {
  readonly topics: Map<string, TopicView>
  readonly groups: Map<string, GroupView>
}

function take(update: Update, all: All): All {
  const found = {
    topics: changed(all.topics, update.topics, ({ name }) => name),
    groups: changed(all.groups, update.groups, ({ id }) => id),
  }
  // An unreachable cluster has no ID yet. The first one that arrives stays.
  if (target.peek() === null || (update.target.clusterId && !target.peek()!.clusterId))
    target.value = update.target
  trouble.value = null
  access.value = update.access
  if (found.topics !== all.topics || topics.peek().length !== found.topics.size) {
    topics.value = [...found.topics.values()]
  }
  if (found.groups !== all.groups || groups.peek().length !== found.groups.size) {
    groups.value = [...found.groups.values()]
  }
  if (update.written !== undefined) written.value = update.written
  if (update.places !== undefined) places.value = update.places
  if (update.topic !== undefined) topicDetail.value = update.topic
  if (update.topicGroups !== undefined) topicGroups.value = update.topicGroups
  if (update.group !== undefined) groupDetail.value = update.group
  cluster.value = update.cluster
  return found
}

export function untilVisible(): Promise<void> {
  if (!document.hidden) return Promise.resolve()
  return new Promise((resolve) => {
    document.addEventListener('visibilitychange', () => resolve(), { once: true })
  })
}

/** Aborted when the page is left, or has been hidden for a while unless it is patient. */
export function abortedWhenHidden({ isPatient = false } = {}) {
  const controller = new AbortController()
  let timer: ReturnType<typeof setTimeout> | undefined
  const look = () => {
    clearTimeout(timer)
    if (document.hidden && !isPatient) timer = setTimeout(() => controller.abort(), hiddenMs)
  }
  const leave = () => controller.abort()
  document.addEventListener('visibilitychange', look)
  addEventListener('pagehide', leave)
  const end = () => {
    clearTimeout(timer)
    removeEventListener('pagehide', leave)
    document.removeEventListener('visibilitychange', look)
  }
  return { signal: controller.signal, end }
}
