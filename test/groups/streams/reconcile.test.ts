/** The steps of one member towards its target assignment. */
import { expect, test } from 'vitest'
import { reconcile } from '../../../src/groups/streams/reconcile.ts'
import {
  isHeldByOther,
  type Member,
  type MemberState,
  newMember,
  newStreamsGroup,
  replaceMember,
} from '../../../src/groups/streams/state.ts'
import {
  forEachRole,
  type OwnedTasks,
  type Role,
  type Tasks,
} from '../../../src/groups/streams/tasks.ts'
import { listed, tasks } from './topologies.ts'

const targetEpoch = 9
type Written = Partial<Record<Role, string>>

/** A member, or what becomes of it. Its tasks have the epochs at which they were assigned. */
interface Shown {
  state: MemberState
  epoch: number
  assigned?: Written
  revoking?: Written
}

const owned = (given: Tasks, epoch: number): OwnedTasks =>
  forEachRole(
    (role) =>
      new Map(
        [...given[role]].map(([id, partitions]) => [
          id,
          new Map([...partitions].map((each) => [each, epoch])),
        ]),
      ),
  )

const memberFrom = (id: string, processId: string, shown: Shown): Member => ({
  ...newMember(id),
  processId,
  state: shown.state,
  epoch: shown.epoch,
  assigned: owned(tasks(shown.assigned ?? {}), shown.epoch),
  revoking: owned(tasks(shown.revoking ?? {}), shown.epoch),
})

function shown({ state, epoch, assigned, revoking }: Member): Shown {
  const written = (given: OwnedTasks): Written =>
    Object.fromEntries(
      Object.entries(given).flatMap(([role, each]) =>
        each.size > 0 ? [[role, listed(each)]] : [],
      ),
    )
  return { state, epoch, assigned: written(assigned), revoking: written(revoking) }
}

interface Case {
  why: string
  member: Shown
  target: Written
  /** Null: the request does not say. */
  reported: Written | null
  /** Another member of the same process, or of another one. */
  sibling?: Shown
  stranger?: Shown
  becomes: Shown
}

const joined: Shown = { state: 'Stable', epoch: 0 }

test.each<Case>([
  {
    why: 'a new member gets its tasks',
    member: joined,
    target: { active: '0:0 1:0', standby: '1:1' },
    reported: {},
    becomes: { state: 'Stable', epoch: 9, assigned: { active: '0:0@9 1:0@9', standby: '1:1@9' } },
  },
  {
    why: 'at the epoch of the target, nothing changes',
    member: { state: 'Stable', epoch: 9, assigned: { active: '0:0' } },
    target: { active: '0:1' },
    reported: null,
    becomes: { state: 'Stable', epoch: 9, assigned: { active: '0:0@9' } },
  },
  {
    why: 'a member gives up a task first, and keeps its epoch',
    member: { state: 'Stable', epoch: 7, assigned: { active: '0:0 0:1' } },
    target: { active: '0:1 0:2' },
    reported: null,
    becomes: {
      state: 'UnrevokedTasks',
      epoch: 7,
      assigned: { active: '0:1@7' },
      revoking: { active: '0:0@7' },
    },
  },
  {
    why: 'it still reports the task',
    member: { state: 'UnrevokedTasks', epoch: 7, revoking: { active: '0:0' } },
    target: { active: '0:2' },
    reported: { active: '0:0' },
    becomes: { state: 'UnrevokedTasks', epoch: 7, revoking: { active: '0:0@7' } },
  },
  {
    why: 'it has given it up, and gets the new one',
    member: {
      state: 'UnrevokedTasks',
      epoch: 7,
      assigned: { active: '0:1' },
      revoking: { active: '0:0' },
    },
    target: { active: '0:1 0:2' },
    reported: { active: '0:1' },
    becomes: { state: 'Stable', epoch: 9, assigned: { active: '0:1@7 0:2@9' } },
  },
  {
    why: 'a task that was never started needs no revocation',
    member: { state: 'Stable', epoch: 7, assigned: { active: '0:0' } },
    target: {},
    reported: {},
    becomes: { state: 'Stable', epoch: 9 },
  },
  {
    why: 'another process still has the task active',
    member: joined,
    target: { active: '0:0 0:1' },
    reported: {},
    stranger: { state: 'UnrevokedTasks', epoch: 7, revoking: { active: '0:0' } },
    becomes: { state: 'UnreleasedTasks', epoch: 9, assigned: { active: '0:1@9' } },
  },
  {
    why: 'a released task is handed over',
    member: { state: 'UnreleasedTasks', epoch: 9, assigned: { active: '0:1' } },
    target: { active: '0:0 0:1' },
    reported: null,
    becomes: { state: 'Stable', epoch: 9, assigned: { active: '0:0@9 0:1@9' } },
  },
  {
    why: 'another process may have a standby of an active task, and the reverse',
    member: joined,
    target: { active: '0:0', standby: '0:1' },
    reported: {},
    stranger: { state: 'Stable', epoch: 9, assigned: { active: '0:1', standby: '0:0' } },
    becomes: { state: 'Stable', epoch: 9, assigned: { active: '0:0@9', standby: '0:1@9' } },
  },
  {
    why: 'a process does not get a second copy of a task',
    member: joined,
    target: { active: '0:0', standby: '0:1' },
    reported: {},
    sibling: { state: 'Stable', epoch: 9, assigned: { active: '0:1', standby: '0:0' } },
    becomes: { state: 'UnreleasedTasks', epoch: 9 },
  },
  {
    why: 'a standby becomes active after it has been given up as a standby',
    member: { state: 'UnrevokedTasks', epoch: 7, revoking: { standby: '0:0' } },
    target: { active: '0:0' },
    reported: {},
    becomes: { state: 'Stable', epoch: 9, assigned: { active: '0:0@9' } },
  },
  {
    why: 'a member whose state only a newer Kafka knows starts again',
    member: { state: 'Unknown', epoch: 7, assigned: { active: '0:0' } },
    target: { active: '0:0' },
    reported: {},
    becomes: { state: 'Stable', epoch: 9, assigned: { active: '0:0@7' } },
  },
])('$why', ({ member, target, reported, sibling, stranger, becomes }) => {
  const group = newStreamsGroup('g')
  const own = memberFrom('own', 'process', member)
  const others = [
    ['process', sibling],
    ['elsewhere', stranger],
  ] as const
  replaceMember(group, 'own', own)
  for (const [process, each] of others) {
    if (each !== undefined) replaceMember(group, process, memberFrom(process, process, each))
  }
  const after = reconcile(own, {
    target: tasks(target),
    targetEpoch,
    reported: reported && tasks(reported),
    isHeld: (...task) => isHeldByOther(group, own, ...task),
  })
  expect(shown(after)).toEqual({ assigned: {}, revoking: {}, ...becomes })
})
