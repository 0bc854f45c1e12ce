/** An idempotent producer stays connected while its partition is replaced by an empty one. */
import { beforeAll, expect, test } from 'vitest'
import { clients, otherProgram } from '../../support/client-programs.ts'
import { runsAll } from '../../support/level.ts'
import { type Command, end, start } from '../../support/processes.ts'
import type { Available } from '../../support/project.ts'
import { until } from '../../support/until.ts'
import { newSession } from '../session.ts'

// librdkafka is the one that treats an unexpected sequence error as fatal.
const names = ['confluent-kafka', ...(runsAll ? ['java-client-4.3', 'franz-go', 'kafkajs'] : [])]
const startLine = 'jackdaw start --override auto.create.topics.enable=false'
const changes = [
  ['a rollback', 'jackdaw rollback'],
  ['a revert', 'jackdaw revert'],
  ['a recreated topic', 'jackdaw topics --delete --topic t && jackdaw topics create t -p 1'],
  [
    'a reset with another writer first',
    // The writer is paused, so that the other one is certain to get the first producer ID.
    `kill -STOP $writer && jackdaw reset --yes && ${startLine} && jackdaw topics create seed &&
      jackdaw produce seed v && jackdaw topics create t -p 1 && kill -CONT $writer`,
  ],
] as const

const commands = new Map<string, Available<Command>>()
beforeAll(() => {
  for (const client of clients)
    if (names.includes(client.name)) commands.set(client.name, client.prepare())
}, 900_000)

test.for(names.flatMap((name) => changes.map(([change, line]) => ({ name, change, line }))))(
  '$name keeps writing after $change',
  { timeout: 120_000 },
  async ({ name, line }, context) => {
    const client = commands.get(name)!
    if (!client.ok) return context.skip(client.reason)
    const session = newSession()
    context.onTestFinished(() => session.end())
    const setUp = `${startLine} && jackdaw topics create t -p 1 && jackdaw checkpoint`
    expect(await session.sh(setUp)).toMatchObject({ code: 0 })
    const writer = otherProgram(client.value, 'writer')
    const args = [...writer.args, (await session.status()).brokers[0]!.address, 't']
    const running = start({ ...writer, args }, { keepStdinOpen: true })
    context.onTestFinished(async () => void (await end(running, 'SIGKILL')))
    const countAcked = () => running.stdout().toString().split('acked').length
    const awaitRecords = async () => {
      const before = countAcked()
      await until(() => expect(countAcked(), String(running.stderr())).toBeGreaterThan(before + 20))
    }
    await awaitRecords()
    expect(await session.sh(`writer=${running.child.pid}; ${line}`)).toMatchObject({ code: 0 })
    await awaitRecords()
  },
)
