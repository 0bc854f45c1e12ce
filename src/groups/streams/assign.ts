/**
 * The sticky task assignor of streams groups (KIP-1071). Tasks stay where their state is, as far as
 * the members are loaded equally.
 */

import { getOrCreate } from '../../base/get-or-create.ts'
import { groupBy } from '../../base/group-by.ts'
import { lastWhere } from '../../base/last-where.ts'
import type { TaskOffset } from './state.ts'
import type { Tasks } from './tasks.ts'

export interface TaskMember {
  /** Members of one process are its threads. A process never has two copies of a task. */
  readonly processId: string
  /** The member's previous target assignment. */
  readonly previous: Pick<Tasks, 'active' | 'standby'>
  /** The state that the member has on its disk, even from before a restart. */
  readonly taskOffsets?: readonly TaskOffset[]
}

export interface TaskAssignment {
  readonly members: ReadonlyMap<string, TaskMember>
  readonly subtopologies: ReadonlyMap<
    string,
    { readonly taskCount: number; readonly isStateful: boolean }
  >
  readonly standbyReplicas: number
}

interface Task {
  readonly subtopologyId: string
  readonly partition: number
}

/** Returns an entry for every member. */
export function assignTasks(given: TaskAssignment): Map<string, Tasks> {
  const { members, subtopologies, standbyReplicas } = given
  const workers = workersOf(members)
  const all = [...subtopologies].flatMap(([id, { taskCount }]) => tasksOf(id, taskCount))
  const stateful = all.filter(({ subtopologyId }) => subtopologies.get(subtopologyId)!.isStateful)
  const activeQuota = new Quota(all.length, members.size)
  const totalQuota = new Quota(all.length + stateful.length * standbyReplicas, members.size)
  const formerActive = ownersOf(workers, 'active')
  const formerStandby = ownersOf(workers, 'standby')
  const stateHolders = findStateHolders(workers, members)

  const assignActive = (worker: Worker, task: Task) => {
    give(worker, 'active', task)
    activeQuota.note(worker.taskCount)
    totalQuota.note(worker.taskCount)
  }
  const staysWith = (owners: Owners, task: Task): boolean => {
    const worker = leastLoaded(owners.get(keyOf(task)) ?? [])
    if (worker === undefined || worker.taskCount >= activeQuota.perMember) return false
    assignActive(worker, task)
    return true
  }
  let rest = all.sort(byPartition)
  for (const owners of [formerActive, formerStandby]) {
    rest = rest.filter((task) => !staysWith(owners, task))
  }
  rest = rest.filter((task) => {
    const worker = stateHolders
      .get(keyOf(task))
      ?.find(({ taskCount }) => taskCount < activeQuota.perMember)
    if (worker !== undefined) assignActive(worker, task)
    return worker === undefined
  })
  spread(rest.sort(bySubtopology), workers, assignActive)

  const assignStandby = (worker: Worker, task: Task) => {
    give(worker, 'standby', task)
    totalQuota.note(worker.taskCount)
  }
  const missingCopies: Task[] = []
  for (const task of stateful.sort(byPartition).reverse()) {
    for (let copy = 0; copy < standbyReplicas; copy++) {
      const worker = [formerActive, formerStandby, stateHolders]
        .map((owners) => leastLoaded(withoutTask(owners.get(keyOf(task)) ?? [], task)))
        .find((each) => each !== undefined && each.taskCount < totalQuota.perMember)
      if (worker === undefined) missingCopies.push(task)
      else assignStandby(worker, task)
    }
  }
  spread(missingCopies.sort(bySubtopology).reverse(), workers, assignStandby)
  return new Map(
    workers.map(({ memberId, active, standby }) => [
      memberId,
      { active, standby, warmup: new Map() },
    ]),
  )
}

const tasksOf = (subtopologyId: string, count: number): Task[] =>
  Array.from({ length: count }, (_, partition) => ({ subtopologyId, partition }))

const keyOf = ({ subtopologyId, partition }: Task): string => `${partition} ${subtopologyId}`

const compareIds = (a: Task, b: Task): number =>
  a.subtopologyId === b.subtopologyId ? 0 : a.subtopologyId < b.subtopologyId ? -1 : 1

/** Joined topics keep their partitions together at one member. */
const byPartition = (a: Task, b: Task): number => a.partition - b.partition || compareIds(a, b)

const bySubtopology = (a: Task, b: Task): number => compareIds(a, b) || a.partition - b.partition

interface Process {
  readonly tasks: Set<string>
  memberCount: number
}

interface Worker {
  readonly memberId: string
  /** Decides between members with the same load. */
  readonly index: number
  readonly host: Process
  readonly previous: TaskMember['previous']
  readonly active: Map<string, Set<number>>
  readonly standby: Map<string, Set<number>>
  taskCount: number
}

function workersOf(members: TaskAssignment['members']): Worker[] {
  const processes = new Map<string, Process>()
  return [...members].map(([memberId, { processId, previous }], index) => {
    const host = processes.get(processId) ?? { tasks: new Set(), memberCount: 0 }
    processes.set(processId, host)
    host.memberCount++
    return { memberId, index, host, previous, active: new Map(), standby: new Map(), taskCount: 0 }
  })
}

function give(worker: Worker, role: 'active' | 'standby', task: Task): void {
  const { subtopologyId, partition } = task
  const partitions = worker[role].get(subtopologyId)
  if (partitions === undefined) worker[role].set(subtopologyId, new Set([partition]))
  else partitions.add(partition)
  worker.taskCount++
  worker.host.tasks.add(keyOf(task))
}

/** Task → the members that had it before. */
type Owners = ReadonlyMap<string, readonly Worker[]>

function ownersOf(workers: readonly Worker[], role: 'active' | 'standby'): Owners {
  const owners = new Map<string, Worker[]>()
  for (const worker of workers) {
    for (const [subtopologyId, partitions] of worker.previous[role]) {
      for (const partition of partitions) {
        getOrCreate(owners, keyOf({ subtopologyId, partition }), () => []).push(worker)
      }
    }
  }
  return owners
}

/** Task → the members that have its state on disk, the most advanced first. */
function findStateHolders(workers: readonly Worker[], members: TaskAssignment['members']): Owners {
  const reports = workers
    .flatMap((worker) =>
      (members.get(worker.memberId)!.taskOffsets ?? []).map((task) => ({ worker, task })),
    )
    .sort((a, b) => Number(b.task.offset - a.task.offset))
  const byTask = groupBy(reports, ({ task }) => keyOf(task))
  return new Map([...byTask].map(([key, found]) => [key, found.map(({ worker }) => worker)]))
}

const withoutTask = (workers: readonly Worker[], task: Task): Worker[] =>
  workers.filter(({ host }) => !host.tasks.has(keyOf(task)))

/** First the process with the fewest tasks for each of its members, then its idlest member. */
function leastLoaded(workers: readonly Worker[]): Worker | undefined {
  let best: Worker | undefined
  for (const worker of workers) {
    if (best === undefined || compareLoad(worker, best) < 0) best = worker
  }
  return best
}

/**
 * Gives each task to the least loaded member whose process has no copy of it. If every process has
 * one, the task is left out. The members are kept sorted, because a group may have thousands.
 */
function spread(
  tasks: readonly Task[],
  workers: readonly Worker[],
  assign: (worker: Worker, task: Task) => void,
): void {
  const byHost = groupBy([...workers].sort(compareLoad), ({ host }) => host)
  const processes = [...byHost.values()]
  for (const task of tasks) {
    const key = keyOf(task)
    const at = processes.findIndex(([first]) => !first!.host.tasks.has(key))
    if (at < 0) continue
    const threads = processes.splice(at, 1)[0]!
    const worker = threads.shift()!
    assign(worker, task)
    insertSorted(threads, worker, compareLoad)
    insertSorted(processes, threads, ([a], [b]) => compareLoad(a!, b!))
  }
}

function insertSorted<T>(items: T[], item: T, compare: (a: T, b: T) => number): void {
  const before = lastWhere(items.length, (index) => compare(items[index]!, item) < 0)
  items.splice(before + 1, 0, item)
}

const loadOf = ({ tasks, memberCount }: Process): number => tasks.size / memberCount

const compareLoad = (a: Worker, b: Worker): number =>
  loadOf(a.host) - loadOf(b.host) || a.taskCount - b.taskCount || a.index - b.index

/**
 * The number of tasks that a member may keep: an equal share, rounded up. When a member reaches it,
 * the others share the remaining tasks.
 */
class Quota {
  #tasksLeft: number
  #membersLeft: number
  perMember: number

  constructor(tasks: number, members: number) {
    this.#tasksLeft = tasks
    this.#membersLeft = members
    this.perMember = members === 0 ? 0 : Math.ceil(tasks / members)
  }

  note(taskCount: number): void {
    if (taskCount !== this.perMember) return
    this.#tasksLeft -= taskCount
    this.#membersLeft--
    this.perMember = this.#membersLeft === 0 ? 0 : Math.ceil(this.#tasksLeft / this.#membersLeft)
  }
}
