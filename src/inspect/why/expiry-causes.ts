/** Records and committed offsets that have expired, or are about to. */
import { describeDeleted, describeDue, type Expiry, formatMoment } from '../expiry.ts'
import { alterTopic, type Finding } from './cause.ts'
import type { Facts } from './facts.ts'

export function findExpiry({ expiry, asked, topics, groups, mayLackGroups }: Facts): Finding[] {
  if (expiry === undefined) return []
  if (asked === null) return findDue(expiry)
  const isShown = (name: string) =>
    topics.some((topic) => topic.name === name && (!topic.isInternal || name === asked))
  const isListed = (id: string) => groups.some(({ group }) => group.id === id)
  return [
    ...findDue(expiry),
    ...expiry.offsets
      .filter(({ group, topics }) => group === asked || topics.includes(asked))
      .map(({ group, at, reason }): Finding => {
        const isGone = group === asked && !isListed(group) && !mayLackGroups
        return {
          kind: 'expired',
          topic: null,
          group,
          text: `Committed offsets of group ${group} expired at ${formatMoment(at)}${isGone ? ', and the group no longer exists' : ''}.`,
          evidence: [
            `${reason}.`,
            'A consumer without a committed offset starts where auto.offset.reset says, by default at the end.',
          ],
          command: ['consumer-groups', '--describe', '--history', '--group', group],
          isNote: !isGone || isShown(asked),
        }
      }),
    ...expiry.records
      .filter(({ topic }) => isShown(topic))
      .map(
        (deleted): Finding => ({
          kind: 'expired',
          topic: deleted.topic,
          group: null,
          text: `Retention ${describeDeleted(deleted)}.`,
          evidence: ["They can't be recovered. To keep the topic's records from now on, run:"],
          command: alterTopic(deleted.topic, deleted.configs.map((name) => `${name}=-1`).join(',')),
          isNote: true,
        }),
      ),
  ]
}

function findDue({ due }: Expiry): Finding[] {
  if (due === null) return []
  return [
    {
      kind: 'expiring',
      topic: null,
      group: null,
      text: `After a break, ${describeDue(due)}.`,
      evidence: ['To keep everything, run:'],
      command: ['configs', ...due.keepArguments],
      isNote: true,
    },
  ]
}
