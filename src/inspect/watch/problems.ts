import type { ErrorName, KafkaError } from '../../protocol/errors.ts'
import { formatGroupNotes } from '../lag/notes.ts'
import type { ClusterView, GroupDetail, GroupView } from '../types.ts'

/**
 * Errors that mean that no broker has answered. Other errors, such as a refused login, are an
 * answer.
 */
const withoutAnswer: readonly ErrorName[] = [
  'NETWORK_EXCEPTION',
  'REQUEST_TIMED_OUT',
  'BROKER_NOT_AVAILABLE',
]

/** Whether the error means that no broker of the cluster answers. */
export const isSilence = ({ error }: KafkaError): boolean => withoutAnswer.includes(error)

/** Why a group looks as it did some time ago. Null if its members are current. */
export function oldGroup(
  { brokers, isSilent }: Pick<ClusterView, 'brokers' | 'isSilent'>,
  { coordinator, isOld }: Pick<GroupDetail, 'coordinator' | 'isOld'>,
): string | null {
  const broker = brokers.find(({ id }) => id === coordinator)
  const isDown = broker !== undefined && broker.state !== 'running'
  if (isSilent || !(isDown || isOld)) return null
  const reason = isDown
    ? `The group's coordinator, broker ${broker.id}, is ${broker.state}`
    : "The group's members couldn't be read"
  return `${reason}. The data shown here is stale.`
}

/** The sentences that every view shows with a group's figures. */
export const listNotesOfGroup = ({ notes = [], isHeld }: GroupView): readonly string[] =>
  isHeld ? [...notes, 'some records are waiting for an open transaction'] : notes

/** The groups' notes, each with the groups that it concerns. */
export function listGroupNotes(groups: readonly GroupView[]): string[] {
  const notes = groups.flatMap((group) =>
    listNotesOfGroup(group).map((text) => ({ id: group.id, text })),
  )
  return formatGroupNotes(notes)
}
