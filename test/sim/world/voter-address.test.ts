/** A voter restarts with another address, and asks the leader to write it into the log. */
import { expect, test } from 'vitest'
import { hostOf, quorumPort } from './broker.ts'
import { levels, upgradeTo } from './old-metadata.ts'
import { soonMs, threeBrokers } from './three.ts'

const newPort = 9094

test.each([
  { what: 'follows a voter to its new port', listensOn: newPort, warnings: 0 },
  {
    what: 'keeps the port of a voter that advertises a wrong one',
    listensOn: quorumPort,
    warnings: 1,
  },
])('the quorum $what', async ({ listensOn, warnings }) => {
  const world = await threeBrokers({ seed: 1 })
  const { brokers, client } = world
  await world.run(5000)
  await world.settle('the upgrade', upgradeTo(client, levels.latest, { 'kraft.version': 1 }))
  const isDynamic = () => brokers.every(({ node }) => node!.quorum.kraftVersion === 1)
  await world.until(soonMs, 'the voters are in the log', isDynamic)
  const leader = brokers.find(({ node }) => node!.quorum.isActive)!
  const [moved, other] = brokers.filter((broker) => broker !== leader)
  const host = hostOf(moved!.id)
  moved!.kill()
  const { overrides } = moved!
  overrides.listeners = `PLAINTEXT://${host}:9092,CONTROLLER://${host}:${listensOn}`
  overrides['advertised.listeners'] = `PLAINTEXT://${host}:9092,CONTROLLER://${host}:${newPort}`
  moved!.start()
  await world.until(soonMs, 'the voter is back', () => moved!.isReady)
  await world.run(10_000)
  expect(other!.node!.quorum.addresses.of(moved!.id)).toEqual({ host, port: listensOn })
  expect(leader.warnings.filter((text) => text.includes('advertised.listeners'))).toHaveLength(
    warnings,
  )
})
