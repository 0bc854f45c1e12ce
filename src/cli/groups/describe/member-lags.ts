/** Divides a group's lag between its members. */
import { compareNames } from '../../../base/compare-names.ts'
import { exactText } from '../../../base/format.ts'
import { groupBy } from '../../../base/group-by.ts'
import { trimHost } from '../../../base/host-name.ts'
import type { MemberDescription } from '../../../client/admin/describe-groups.ts'
import { type Figure, formatCell, getKnown, markUpperBound } from '../../../inspect/lag/figure.ts'
import type { SampledGroup } from '../../../inspect/lag/sampler.ts'
import { sumUnread } from '../../../inspect/lag/tracker.ts'
import { type Cell, toned } from '../../output/sheet.ts'

/** The ID, name and host are null for the partitions that no member has. */
export interface MemberLag {
  readonly memberId: string | null
  readonly name: string | null
  readonly host: string | null
  readonly partitionCount: number
  readonly lag: Figure<bigint>
}

/** The worst comes first. Partitions without an owner get an entry if they aren't caught up. */
export function listMemberLags({ description, rows, error }: SampledGroup): MemberLag[] {
  const members = description?.members ?? []
  const owned = groupBy(rows, ({ consumerId }) => consumerId)
  const measure = (memberId: string | null) => {
    const own = owned.get(memberId) ?? []
    return {
      memberId,
      partitionCount: own.length,
      lag: sumUnread(own, { isPartial: error !== null }),
    }
  }
  const namesakes = groupBy(members, ({ clientId }) => clientId)
  const lags: MemberLag[] = members.map((member) => ({
    ...measure(member.memberId),
    name: nameMember(member, namesakes.get(member.clientId)!.length === 1),
    host: trimHost(member.host),
  }))
  if (members.length > 0 && owned.get(null)?.some(({ unread }) => unread !== 0n))
    lags.push({ ...measure(null), name: null, host: null })
  return lags.sort(
    (a, b) =>
      Number(b.lag.isLowerBound) - Number(a.lag.isLowerBound) ||
      Number(b.lag.value - a.lag.value) ||
      compareNames(a.name ?? '', b.name ?? ''),
  )
}

/** Enough of a member's random ID to tell it from others of the same client. */
const idLength = 8

/** The client ID, which people have chosen. `--members` shows whole IDs. */
function nameMember({ clientId, memberId }: MemberDescription, isOnly: boolean): string {
  if (clientId !== '' && isOnly) return clientId
  const random = memberId.slice(memberId.startsWith(`${clientId}-`) ? clientId.length + 1 : 0)
  return [clientId, random.slice(0, idLength)].filter(Boolean).join('-')
}

export function toFigureCell(lag: Figure<bigint>): Cell {
  const known = getKnown(lag)
  const text = markUpperBound(formatCell(known, lag.isLowerBound, exactText), lag.isUpperBound)
  return toned(text, known === 0n ? 'good' : 'warning')
}
