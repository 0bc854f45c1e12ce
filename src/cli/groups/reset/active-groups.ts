/**
 * Finds the groups that still have members, because their offsets cannot be reset, and can wait
 * until they are empty.
 */

import { compareNames } from '../../../base/compare-names.ts'
import { listSome } from '../../../base/format.ts'
import { trimHost } from '../../../base/host-name.ts'
import { terminalText } from '../../../base/terminal-text.ts'
import { describeAnyGroups, isMissing } from '../../../client/admin/any-groups.ts'
import { describeGroups } from '../../../client/admin/describe-groups.ts'
import { executionError, runtimeError } from '../../../compat/exceptions.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { pause } from '../../../host/clock.ts'
import type { Machine } from '../../run/machine.ts'
import type { GroupView } from '../describe/view.ts'
import { type Admin, type Describe, viewOf } from '../requests.ts'

const lookEveryMs = 500

type Waiting = {
  readonly wait: boolean
  readonly machine: Machine
  /** Reads the groups. By default consumer groups. */
  readonly describe?: Describe
}

/**
 * The groups that are neither empty nor dead. With `wait`, it returns once there are none, or after
 * --timeout.
 */
export async function findLiveGroups(
  admin: Admin,
  groups: readonly string[],
  { wait, machine, describe = describeGroups }: Waiting,
): Promise<Map<string, GroupView>> {
  const { clock, stderr } = machine
  const deadline = clock.monotonic() + admin.timeoutMs
  for (let isFirst = true; ; isFirst = false) {
    const live = await look(admin, groups, describe)
    if (!wait || live.size === 0 || clock.monotonic() >= deadline) return live
    if (isFirst)
      for (const view of live.values())
        stderr.write(`waiting for ${nameMembers(view)} to leave ${view.group}\n`)
    await pause(clock, lookEveryMs)
  }
}

/** To the requests for consumer groups, a share group looks like one that doesn't exist yet. */
export const describeUnlessShared: Describe = async (cluster, groups, options) => {
  const results = await describeGroups(cluster, groups, options)
  const missing = groups.filter((group) => isMissing(results.get(group)))
  if (missing.length === 0) return results
  for (const [group, result] of await describeAnyGroups(cluster, missing, options)) {
    if (!result.ok || result.value.type !== 'share') continue
    throw new ToolError(`${terminalText(group)} is a share group, so nothing was changed`, {
      hint: 'Reset it with share-groups instead. "jackdaw share-groups --help" has the options.',
    })
  }
  return results
}

async function look(
  { cluster, timeoutMs }: Admin,
  groups: readonly string[],
  describe: Describe,
): Promise<Map<string, GroupView>> {
  const live = new Map<string, GroupView>()
  for (const [group, result] of await describe(cluster, groups, { timeoutMs })) {
    if (result.ok) {
      const view = viewOf(result.value)
      if (view.state !== 'Empty' && view.state !== 'Dead') live.set(group, view)
    } else if (result.error.error !== 'GROUP_ID_NOT_FOUND') {
      throw runtimeError(executionError(result.error))
    }
  }
  return live
}

/** Says which members have to stop before the offsets can be reset. */
export function whoIsThere(view: GroupView, { wait }: Pick<Waiting, 'wait'>): string {
  return `Stop ${nameMembers(view)}${wait ? '' : ', or add --wait to wait for them to leave'}.\n`
}

const namesMax = 5

function nameMembers({ members }: GroupView): string {
  const names = members.map(({ clientId, instanceId, host }) => {
    const instance = instanceId === null ? '' : ` (instance ${instanceId})`
    return `${clientId}${instance} on ${trimHost(host)}`
  })
  return names.length === 0 ? 'its members' : listSome(names.sort(compareNames), namesMax)
}
