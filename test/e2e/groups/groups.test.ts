// @module-tag slow-file
/**
 * Consumers of other client libraries join, leave and die while records flow. The group reads every
 * record, and reads none twice without need. `npm run test:all` sends 100,000 records and changes
 * the members more often, also with three brokers that are killed in turn.
 */

import { afterAll, beforeAll, describe, expect, type TestContext, test } from 'vitest'
import { describeGroups } from '../../../src/client/admin/describe-groups.ts'
import { electLeaders } from '../../../src/client/admin/elect-leaders.ts'
import { groupEvents } from '../../../src/client/admin/history.ts'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { buildAndRunMs, clients } from '../../support/client-programs.ts'
import {
  churn,
  hasMember,
  type Move,
  manyMoves,
  movesWithKilledBrokers,
  type Protocol,
  quickMoves,
  rollingMoves,
} from '../../support/group-churn.ts'
import { type Jackdaw, jackdawCommand, startJackdaw } from '../../support/jackdaw-cluster.ts'
import { ownMember } from '../../support/jackdaw-member.ts'
import { runsAll } from '../../support/level.ts'
import { type Command, run } from '../../support/processes.ts'
import type { Available } from '../../support/project.ts'
import { retryUntil } from '../../support/retry-until.ts'
import { splitSlow } from '../../support/slow.ts'

const slowClients = ['java-client-4.3', 'aiokafka', 'franz-go']
const isSlow = ({ name }: { name: string }) => slowClients.includes(name)

const count = runsAll ? 100_000 : 12_000

const protocols: readonly Protocol[] = ['classic', 'consumer']
type Case = {
  name: string
  protocol: Protocol
  prepare(): Promise<Available<Command>> | Available<Command>
}

/** Our own consumer takes part too. */
const own = (assignors: string, protocol: Protocol): Case => ({
  name: `jackdaw-${assignors}`,
  protocol,
  prepare: async () => ({ ok: true, value: await ownMember(assignors) }),
})
const cases: Case[] = [
  own('range', 'classic'),
  own('roundrobin', 'classic'),
  own('sticky', 'classic'),
  own('cooperative-sticky', 'classic'),
  own('range', 'consumer'),
  ...clients.flatMap((client) =>
    protocols
      .filter((each) => hasMember(client, each))
      .map((protocol) => ({ name: client.name, protocol, prepare: client.prepare })),
  ),
]
/** The clients that support both protocols. */
const rolled = cases.filter(({ name, protocol }) => {
  const both = cases.filter((each) => each.name === name && each.protocol === 'consumer')
  return protocol === 'classic' && both.length > 0
})
// librdkafka's cooperative-sticky puts data of its own into assignments. Kafka does not migrate
// such a group either.
const rollingEnv = { MEMBER_STRATEGY: 'range' }

type Size = { brokers: number; moves: readonly Move[] }
const clusters: readonly Size[] = runsAll
  ? [
      { brokers: 1, moves: manyMoves },
      { brokers: 3, moves: movesWithKilledBrokers },
    ]
  : [{ brokers: 1, moves: quickMoves }]

describe.each(clusters)(
  'groups that change while records flow, brokers: $brokers',
  ({ brokers, moves }) => {
    let jackdaw: Jackdaw | undefined
    let admin: Cluster | undefined
    beforeAll(async () => {
      jackdaw = await startJackdaw({
        brokers,
        config: {
          'group.initial.rebalance.delay.ms': 0,
          'group.min.session.timeout.ms': 1000,
          'group.consumer.min.session.timeout.ms': 1000,
          'group.consumer.session.timeout.ms': 6000,
          'group.consumer.min.heartbeat.interval.ms': 100,
          'group.consumer.heartbeat.interval.ms': 200,
          // Otherwise a fast client reads everything before a second member has a partition.
          'group.consumer.assignment.interval.ms': 0,
          'offsets.topic.replication.factor': brokers,
          'offsets.topic.num.partitions': 8,
          'min.insync.replicas': Math.min(brokers, 2),
        },
      })
      // The coordinator sends the history of a group only over its unix socket.
      admin = new Cluster({ bootstrap: parseBootstrap(jackdaw.socket) })
    })
    afterAll(async () => {
      admin?.close()
      await jackdaw?.stop()
    })

    const history = async (group: string) => {
      const asked = ['--bootstrap-server', jackdaw!.socket, '--history', '--group', group]
      const { stdout, stderr } = await run(jackdawCommand('consumer-groups', asked)!)
      return `${stdout}${stderr}`
    }

    /**
     * After a broker was killed, its partitions of __consumer_offsets move back to it. A commit
     * that fails during a move has the effect of a crash.
     */
    const leadersAtHome = async () => {
      await retryUntil(
        () => electLeaders(admin!, 'PREFERRED', null),
        (elected) =>
          elected.every(({ result }) => result.ok || result.error.error === 'ELECTION_NOT_NEEDED'),
      )
    }

    let killed = 0
    const killBroker = async () => {
      await jackdaw!.kill((killed++ % brokers) + 1)
      await jackdaw!.start()
    }

    for (const { rows, tags } of splitSlow(cases, isSlow))
      test.for(rows)('$name, $protocol', { tags, timeout: buildAndRunMs }, async (each, ctx) => {
        await play(each, moves, ctx)
      })

    for (const { rows, tags } of splitSlow(rolled, isSlow))
      test.for(rows)(
        '$name moves from the classic to the consumer protocol and back',
        { tags, timeout: buildAndRunMs },
        async (each, ctx) => {
          const name = await play(each, rollingMoves, ctx, { members: 3, env: rollingEnv })
          const told = await history(name)
          expect(told).toContain('the group moves to the consumer protocol')
          expect(told).toContain('the group moves to the classic protocol')
        },
      )

    async function play(
      { name: client, protocol, prepare }: Case,
      moves: readonly Move[],
      ctx: TestContext,
      { members = 5, env = {} }: { members?: number; env?: Record<string, string> } = {},
    ): Promise<string> {
      await leadersAtHome()
      const prepared = await prepare()
      if (!prepared.ok) {
        console.warn(`skipped: ${client}: ${prepared.reason}`)
        return ctx.skip(prepared.reason)
      }
      const name = `${client}-${protocol}${moves === rollingMoves ? '-rolling' : ''}`
      const timedOut = async () => {
        const { events } = await groupEvents(admin!, [name], { since: 0 })
        const lost = events.get(name)!.filter(({ kind }) => kind === 'timed-out')
        return lost.map(({ timestamp, memberId, reason }) => {
          return `${new Date(Number(timestamp)).toISOString()} ${memberId}: ${reason}`
        })
      }
      const isStable = async () => {
        const found = (await describeGroups(admin!, [name])).get(name)
        return found?.ok === true && found.value.state === 'Stable'
      }
      const { bootstrap } = jackdaw!
      const options = {
        client: { ...prepared.value, env: { ...prepared.value.env, ...env } },
        bootstrap,
        name,
        protocol,
        members,
        isStable,
      }
      const found = await churn({ ...options, count, moves, killBroker, timedOut }).catch(
        async (error) => {
          throw new Error(`${error.message}\n${await history(name)}`, { cause: error })
        },
      )
      expect(found.failures, found.failures.join('\n')).toEqual([])
      expect(found.missing, name).toEqual([])
      // If a busy machine let a session of 6 s expire, the group may read records again.
      const isKnownToDiffer = found.starved.length > 0
      if (isKnownToDiffer) console.warn(`${name}: sessions ran out:\n${found.starved.join('\n')}`)
      const twice = isKnownToDiffer ? [] : found.twiceWithoutCrash.slice(0, 5)
      const told = twice.length > 0 ? await history(name) : ''
      expect(twice, `${name}: ${found.refusals.join('\n')}\n${told}`).toEqual([])
      expect(found.committed, name).toEqual(found.ends)
      return name
    }
  },
)
