/** Kills `consume --exec` or its program at random times, and runs it again until it succeeds. */
import { expect, test } from 'vitest'
import { SeededRandom } from '../../sim/random.ts'
import { SimulatedCluster } from './cluster.ts'
import { Process } from './process.ts'
import { Shell } from './shell.ts'

const partitions = [0, 1, 2]
const recordsPerWrite = 5
const roundCount = 12

test.for([
  ['classic', 1],
  ['consumer', 2],
] as const)('a %s group never commits ahead of a load that is killed', async ([protocol, seed]) => {
  const cluster = await SimulatedCluster.start(1, {})
  const shell = new Shell(cluster)
  const random = new SeededRandom(seed)
  await shell.run(`jackdaw topics create t -p ${partitions.length}`)
  const written: string[] = []
  const loaded = new Set<string>()
  const killedPhases = new Set<string>()

  /** Returns whether the run has succeeded. */
  async function runOnce(): Promise<boolean> {
    const words = [
      ...['jackdaw', 'consume', 't', '-g', 'g', '-f', '%p:%o ', '--rate', '50'],
      ...['--command-property', `group.protocol=${protocol}`],
      ...['--command-property', 'auto.commit.interval.ms=10', '--exec', 'load', '300ms'],
    ]
    const consume = new Process(cluster, { words })
    const hasEnded = () => consume.code !== null && consume.child?.code !== null
    // Waiting for a phase first spreads the kills evenly, however long the group takes to form.
    const phases = [() => true, () => consume.child !== null, () => consume.child?.code === 0]
    const phase = random.below(phases.length + 1)
    if (phase < phases.length) {
      await cluster.until(() => phases[phase]!() || hasEnded())
      await cluster.until(hasEnded, random.number() * [600, 300, 3][phase]!)
      const victim = random.pick([consume, consume.child ?? consume])
      // This program answers SIGTERM with 0, which only `consume` can see through.
      const signal = victim === consume ? random.pick(['SIGKILL', 'SIGTERM'] as const) : 'SIGKILL'
      if (victim.code === null) killedPhases.add(`${victim === consume} ${phase}`)
      victim.signal(signal)
    }
    expect(await cluster.until(hasEnded)).toBe(true)
    expect(consume.failure).toBeNull()
    for (const id of `${consume.child?.read('stdout') ?? ''}`.match(/\S+/g) ?? []) loaded.add(id)
    // A killed member stays until its session ends.
    if (consume.code === 137) await cluster.sleep(50_000)
    return consume.code === 0
  }

  async function listCommitted(): Promise<string[]> {
    const unread = await shell.run(
      "jackdaw consume t -g g -e -q -f '%p:%o\\n' --command-property enable.auto.commit=false",
    )
    return written.filter((id) => !unread.includes(id))
  }

  for (let round = 0; round < roundCount; round++) {
    for (const partition of partitions) {
      await shell.run(`feed ${recordsPerWrite}*'x\\n' | jackdaw produce t -p ${partition}`)
      for (let index = 0; index < recordsPerWrite; index++)
        written.push(`${partition}:${round * recordsPerWrite + index}`)
    }
    while (!(await runOnce()))
      expect((await listCommitted()).filter((id) => !loaded.has(id))).toEqual([])
    expect([...loaded].sort()).toEqual(written.toSorted())
    expect(await listCommitted()).toEqual(written)
  }
  expect([...killedPhases]).toEqual(
    expect.arrayContaining(['true 0', 'true 1', 'false 1', 'true 2']),
  )
})
