// @module-tag slow-file
/** `broker remove` beside a stopped, paused or cut-off broker, and what a removal can leave behind. */
import { expect, onTestFinished, test } from 'vitest'
import { end } from '../../../support/processes.ts'
import { splitSlow } from '../../../support/slow.ts'
import { asOverrides, createCoordinatorTopics, type Home, openHome } from './support.ts'

const slow = { tags: 'slow' }
const small = asOverrides([
  'offsets.topic.num.partitions=2',
  'transaction.state.log.num.partitions=2',
])

const absences = [
  { leave: 'kill 1', back: 'start 1', waits: "isn't running" },
  { leave: 'pause 1', back: 'resume 1', waits: "isn't running" },
  { leave: 'fail --cut-off 1', back: 'fail --end', waits: 'is cut off' },
]

async function listVoters({ run }: Home): Promise<number[]> {
  const text = await run('jackdaw metadata-quorum describe --replication')
  return [...text.matchAll(/^(\d+)\s.*(Leader|Follower)\s*$/gm)].map(([, id]) => Number(id)).sort()
}

const awaitHealth = ({ until }: Home) =>
  until('jackdaw status && echo passed', (text) => text.includes('passed'))

/** What follows a cluster's size. */
async function describeSize(home: Home) {
  await awaitHealth(home)
  const { brokers } = await home.status()
  const sized = /^(offsets|transaction|controller\.quorum\.(fetch|election)|broker\.session).*/gm
  return {
    voters: (await listVoters(home)).length,
    files: brokers.map(({ id }) => home.read(`broker-${id}.properties`).match(sized)?.sort()),
    notes: await home.run('ls home/history | grep -E "voters|addition" || true'),
  }
}

/** The commands in the quotes of a message. */
const findCommands = (text: string) => text.match(/(?<=")jackdaw [^"]*/g)!.join('\n')

test('a running broker of three is removed beside a stopped, a paused and a cut-off one', async () => {
  const undisturbed = openHome()
  await undisturbed.run('jackdaw start --brokers 2')
  const wanted = await describeSize(undisturbed)
  await undisturbed.stop()
  const home = openHome()
  await home.run('jackdaw start --brokers 3')
  for (const [index, { leave, back }] of absences.entries()) {
    if (index > 0) await home.run('jackdaw broker add')
    await home.run(`jackdaw topics create before-${index} --replica-assignment 3
      jackdaw ${leave}; jackdaw broker remove 3; jackdaw topics create after-${index}`)
    expect(await listVoters(home), leave).toEqual([2])
    await home.run(`jackdaw ${back}`)
    expect(await describeSize(home), leave).toEqual(wanted)
  }
})

for (const { rows, tags } of splitSlow(absences, ({ waits }) => waits !== 'is cut off')) {
  for (const { leave, back, waits } of rows) {
    test(`after "${leave}", a removal names the remedy for its moves`, { tags }, async () => {
      const home = openHome()
      const { run, start, describeOwnTopics } = home
      await run(`jackdaw start --brokers 3 ${small}; ${createCoordinatorTopics}
        jackdaw topics create orders --replica-assignment 2; jackdaw produce orders one
        console-consumer --topic orders --group billing --from-beginning --max-messages 1
        jackdaw ${leave}`)
      // While the absent broker still counts as in sync, no move has to wait for it.
      await home.until(
        'topics --describe --topic __consumer_offsets --bootstrap-server $PWD/home/run/2.sock',
        (text) => text.includes('Isr: ') && !/Isr: [\d,]*1/.test(text),
      )
      const removal = start('exec jackdaw broker remove 3')
      onTestFinished(async () => void (await end(removal, 'SIGKILL')))
      const said = () => String(removal.stderr())
      await expect
        .poll(said, { timeout: 120_000 })
        .toContain(`for broker 1, which ${waits}\nRun "jackdaw ${back}".`)
      await run(`jackdaw ${back}`)
      expect((await removal.finished).code, said()).toBe(0)
      expect(await describeSize(home)).toMatchObject({ voters: 1, notes: '' })
      expect(Object.values(await describeOwnTopics())).toEqual(['2/1', '2/1'])
      expect(await run('jackdaw consumer-groups --describe --group billing')).toMatch(
        /orders +0 +1 +1 +0/,
      )
    })
  }
}

test('refusals name the absent brokers, change nothing, and their remedies work', async () => {
  const home = openHome()
  const { run, sh, until } = home
  const refuse = async (command: string) => {
    const { code, stdout, stderr } = await sh(`jackdaw ${command}`)
    expect(code, `${command}\n${stderr}`).toBe(1)
    return stdout + stderr
  }
  await run(`jackdaw start --brokers 3; jackdaw topics create orders --replica-assignment 1:3
    echo 'topics: {orders: {replicas: 3}}' > topics.yaml; jackdaw kill 2`)
  for (const command of ['broker remove 3', 'topics alter orders -r 3', 'apply topics.yaml']) {
    const said = await refuse(command)
    expect(said).toContain('broker 2 is stopped')
    expect(findCommands(said), said).toBe('jackdaw start 2')
  }
  expect(await refuse('topics create wide -r 4')).toContain(
    'run "jackdaw start 2", and add 1 broker with "jackdaw broker add".',
  )

  await run('jackdaw fail --cut-off 3')
  const cause = 'because broker 2 is stopped and broker 3 is cut off'
  expect(await refuse('broker add')).toContain(`no broker was added, ${cause}`)
  const said = await refuse('broker remove 3')
  expect(said).toContain(`broker 3 wasn't removed, ${cause}`)
  await run(findCommands(said))
  expect(await describeSize(home)).toMatchObject({ voters: 3, notes: '' })
  await until('topics --describe --topic orders', (text) => text.includes('Replicas: 1,3\t'))

  await run(`jackdaw fail --cut-off 3; jackdaw fail --slow 1ms --broker 2
    jackdaw broker remove 3`)
  const status = await awaitHealth(home)
  expect(status).not.toContain('cut off')
  expect(status, 'other faults stay').toContain('traffic from broker 2 is delayed')
})

test('after an interrupted removal, start restores the voters, and a repetition finishes it', async () => {
  const home = openHome()
  const { run, sh, interrupt } = home
  await run(`jackdaw start --brokers 3; jackdaw topics create orders --replica-assignment 1:3,1:2
    jackdaw checkpoint`)
  expect(await sh('jackdaw rollback')).toMatchObject({ code: 0, stderr: '' })
  await interrupt('broker remove 3', 'the stop')
  expect(await run('jackdaw stop 3; jackdaw start')).toContain('now has 3 voters')
  await interrupt('broker remove 3', 'one voter fewer')
  await run('jackdaw broker remove 3')
  expect(await describeSize(home)).toMatchObject({ voters: 1, notes: '' })

  const said = await run('jackdaw rollback')
  expect(said).toContain('left 1 partition of orders with fewer replicas than the checkpoint had')
  await run(`${findCommands(said)}; jackdaw checkpoint`)
  expect(await sh('jackdaw rollback')).toMatchObject({ code: 0, stderr: '' })
  expect((await run('topics --describe --topic orders')).match(/Replicas: \d,\d/g)).toHaveLength(2)
})

test('a cut-off observer becomes a voter once it is back', slow, async () => {
  const home = openHome()
  const said = await home.run(
    'jackdaw start --brokers 4; jackdaw fail --cut-off 4; jackdaw broker remove 1',
  )
  await home.run(findCommands(said))
  expect(await listVoters(home)).toEqual([2, 3, 4])
})

test('of five brokers, the stopped one loses its vote, and no running one', slow, async () => {
  const home = openHome()
  await home.run('jackdaw start --brokers 5; jackdaw kill 1; jackdaw broker remove 3')
  expect(await listVoters(home)).toEqual([2, 4, 5])
  await home.run('jackdaw kill 4; jackdaw topics create orders; jackdaw stop; jackdaw start')
  expect(await describeSize(home)).toMatchObject({ voters: 3, notes: '' })
})

test('a stopped broker returns after every voter that it knew was removed', slow, async () => {
  const home = openHome()
  await home.run(`jackdaw start --brokers 3; jackdaw kill 3; jackdaw broker remove 1
    jackdaw broker add; jackdaw broker remove 2; jackdaw start`)
  expect(await describeSize(home)).toMatchObject({ voters: 1, notes: '' })
})

test("a new broker doesn't inherit the cut that a paused broker has kept", slow, async () => {
  const home = openHome()
  const said = await home.run(`jackdaw start --brokers 5; jackdaw fail --cut-off 5; jackdaw pause 4
    jackdaw broker remove 5`)
  expect(said).toContain('broker 4 keeps the cut of broker 5')
  await home.run('jackdaw resume 4; jackdaw broker add')
  expect(await describeSize(home)).toMatchObject({ voters: 5, notes: '' })
})
