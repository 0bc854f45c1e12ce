/** A share group whose only member rejects whatever it gets. */
import { expect } from 'vitest'
import type { Session } from '../e2e/session.ts'
import { connect } from './one-broker.ts'
import { ack, RawShareSession } from './share-session.ts'

/** Creates a topic and a share group, both called `name`, on the session's only broker. */
export async function startRejecting(session: Session, name: string) {
  await session.sh(`jackdaw topics create ${name} -p 1 &&
    share-groups --reset-offsets --group ${name} --topic ${name} --to-earliest --execute`)
  return joinRejecting(session, name, 'member')
}

/** The topic must be empty. */
export async function joinRejecting(session: Session, name: string, memberId: string) {
  const { stdout } = await session.sh(`topics --describe --topic ${name}`)
  const topicId = /TopicId: (\S+)/.exec(stdout)![1]!
  const connection = await connect((await session.status()).brokers[0]!.address!, name)
  const member = new RawShareSession(connection, { groupId: name, memberId, topicId })
  let end = 0
  const countArchived = async (): Promise<number> =>
    JSON.parse((await session.sh(`jackdaw share-groups deliveries ${name} --json`)).stdout)
      .givenUpCount
  return {
    countArchived,
    /** With `isSparse`, every other record is accepted, so that each rejected one is a range. */
    async reject(count: number, { isSparse = false } = {}) {
      const total = isSparse ? 2 * count : count
      await session.sh(`seq ${total} | jackdaw produce ${name} --input plain`)
      for (end += total; ; ) {
        const ranges = (await member.fetch()).partitions.flatMap((each) => each.acquiredRecords)
        if (ranges.length === 0) continue
        const [first, last] = [Number(ranges[0]!.firstOffset), Number(ranges.at(-1)!.lastOffset)]
        const types = Array.from({ length: last - first + 1 }, (_, index) =>
          isSparse && (first + index) % 2 === 1 ? ack.accept : ack.reject,
        )
        expect(await member.acknowledge([[first, last, ...types]])).toBe('NONE')
        if (last + 1 >= end) return
      }
    },
    close: () => connection.close(),
  }
}
