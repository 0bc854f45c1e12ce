// @module-tag slow-file
/** A copy of a cluster directory runs beside its original, and never reaches it. */
import { appendFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { portsOfItsOwn } from '../../support/jackdaw-cluster.ts'
import { newSession } from '../session.ts'

function openSession() {
  const session = newSession()
  onTestFinished(async () => {
    await session.sh('jackdaw stop --home copy')
    await session.end()
  })
  const run = async (line: string) => {
    const said = await session.sh(line, 200_000)
    expect(said, line).toMatchObject({ code: 0 })
    return said
  }
  return { ...session, run, port: Number(portsOfItsOwn(session.folder).JACKDAW_FIRST_PORT) }
}

const read = 'jackdaw consume t --to end --output plain'

test("a running cluster's copy neither replicates from it nor sends clients to it", async () => {
  const { run, sh, port } = openSession()
  await run(`jackdaw start --brokers 3 && jackdaw topics create t --replica-assignment 3:1:2 &&
    jackdaw topics create u --replica-assignment 3 && jackdaw produce t before`)
  await run('cp -r "$JACKDAW_HOME" copy; jackdaw produce t original')
  // The write has to fail, because only the copy's broker 3 could take it.
  const { stdout } = await sh(`jackdaw start 1 2 --port ${port} --home copy > /dev/null &&
    { jackdaw cluster list-endpoints -b localhost:${port} &
      echo stray | console-producer --topic u --home copy --max-block-ms 1000 \\
        --command-property delivery.timeout.ms=1000 --request-timeout-ms 500 --timeout 0; wait; }`)
  expect(stdout.match(/^\d+/gm)).toEqual(['1', '2'])
  await run('jackdaw start --home copy && jackdaw produce t copy --home copy')
  expect((await run(`${read} --home copy`)).stdout).toBe('before\ncopy\n')

  await run('jackdaw produce t later')
  expect((await run(read)).stdout).toBe('before\noriginal\nlater\n')
  expect((await run('jackdaw consume u --to end --output plain')).stdout).toBe('')
  expect((await run('topics --describe --under-replicated-partitions')).stdout).toBe('')
})

test.each([
  { state: 'running', copy: 'cp -r "$JACKDAW_HOME" copy' },
  { state: 'killed', copy: 'jackdaw kill --hard 1; cp -r "$JACKDAW_HOME" copy; jackdaw start' },
  { state: 'stopped', copy: 'jackdaw stop; cp -r "$JACKDAW_HOME" copy' },
])('start --port gives the copy of a secured, $state cluster its own ports', async ({ copy }) => {
  const { run, sh, port, home } = openSession()
  await run(`jackdaw start --secure && echo '"string"' > s.avsc &&
    jackdaw schemas register s.avsc --subject t-value`)
  await sh(copy)
  const { stderr } = await run(`jackdaw start --port ${port} --home copy`)
  const moved = [
    ...stderr.matchAll(/moved (.*) to port \d+, because \d+ belongs to the cluster in (.*)/g),
  ]
  expect(moved.map(([, what, keeper]) => [what, keeper])).toEqual([
    ['listener SECURE of broker 1', home],
    ['the schema registry', home],
  ])
  await run('JACKDAW_HOME=copy jackdaw schemas delete t-value')
  expect((await run('jackdaw start')).stderr).toBe('')
  expect((await run('jackdaw schemas')).stdout).toContain('t-value')
  expect((await run('JACKDAW_HOME=copy jackdaw schemas')).stdout).not.toContain('t-value')
  // Each directory now keeps its ports.
  const again = await run(`jackdaw stop --home copy; jackdaw start --port ${port + 1} --home copy`)
  expect(again.stderr).toBe('')
})

test("a copy follows its own log directories, and doesn't advertise the original's port", async () => {
  const { run, port, home, status } = openSession()
  await run('jackdaw start && jackdaw stop && mv "$JACKDAW_HOME/data/1" "$JACKDAW_HOME/kafka-logs"')
  const { address } = (await status()).brokers[0]!
  appendFileSync(
    join(home, 'broker-1.properties'),
    `log.dirs=${home}/kafka-logs\nadvertised.listeners=PLAINTEXT://${address}\n`,
  )
  await run(`jackdaw produce t before && jackdaw stop && cp -r "$JACKDAW_HOME" copy &&
    jackdaw start --port ${port} --home copy && jackdaw start && jackdaw produce t copy -b localhost:${port}`)
  expect((await run(read)).stdout).toBe('before\n')
  expect((await run(`${read} --home copy`)).stdout).toBe('before\ncopy\n')
})

test("stopping a copy leaves the original's broker, to whose data it has a link", async () => {
  const { run, status } = openSession()
  await run(`jackdaw start && jackdaw stop && mv "$JACKDAW_HOME/data/1" disk &&
    ln -s "$PWD/disk" "$JACKDAW_HOME/data/1" && cp -R "$JACKDAW_HOME" copy && jackdaw start`)
  await run('jackdaw stop --home copy')
  expect((await status()).brokers).toMatchObject([{ state: 'running' }])
})

test("resetting a copy leaves the original's logs, to which it has a link", async () => {
  const { run } = openSession()
  const { stderr } =
    await run(`mkdir disk "$JACKDAW_HOME" && ln -s "$PWD/disk" "$JACKDAW_HOME/logs" &&
    jackdaw start && jackdaw stop && cp -R "$JACKDAW_HOME" copy && jackdaw reset --yes --home copy`)
  expect(stderr).toContain('removed only the link logs')
  expect((await run('ls copy disk')).stdout).toBe('copy:\n\ndisk:\nbroker-1.log\n')
  // Once no other cluster has it, the link is the user's, and only the log goes.
  await run('jackdaw reset --yes')
  expect((await run('ls disk; ls "$JACKDAW_HOME"')).stdout).toBe('logs\n')
})

test("a start doesn't advise --port for a further listener's port, which that can't move", async () => {
  const { run, sh, port, home } = openSession()
  await run('jackdaw start && jackdaw stop')
  appendFileSync(
    join(home, 'broker-1.properties'),
    `listeners=PLAINTEXT://127.0.0.1:${port},MORE://127.0.0.1:${port + 1}\nlistener.security.protocol.map=PLAINTEXT:PLAINTEXT,MORE:PLAINTEXT,CONTROLLER:PLAINTEXT\n`,
  )
  await run('cp -R "$JACKDAW_HOME" copy && jackdaw start --home copy')
  expect(await sh(`jackdaw start --port ${port + 2}`)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('or set another port in listeners'),
  })
})
