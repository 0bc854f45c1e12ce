/** What a seed of `--disasters` plays. Some take a known way to lose data, and most are random. */
import type { Disaster } from './disasters.ts'
import type { ElectionsWorld } from './elections-world.ts'

export type Outage = 'stop' | 'kill' | 'power failure'

/** Stops the followers of a partition one by one, and writes more. Returns its last leader. */
async function leaveLeaderAlone(world: ElectionsWorld) {
  const leader = world.findLeader(0)
  for (const id of world.assignments[0]!.replicas) {
    if (id === leader?.id) continue
    await world.stop(world.brokers[id - 1])
    await world.write()
  }
  return leader
}

/** The last things that happen before the outage. */
export const endings = {
  'more records': (world) => world.write(),
  'lone leader': async (world) => void (await leaveLeaderAlone(world)),
  'stale follower': async (world) => {
    await world.stop(world.pick(world.brokers))
    await world.write()
  },
  'new topic': (world) => world.recreateTopic(),
  'missed rollback': async (world) => {
    await world.takeCheckpoint()
    await world.write()
    await world.run(600)
    await world.stop(world.brokers[world.pick(world.assignments[0]!.replicas) - 1])
    await world.rollBack()
  },
  'stale leader': async (world) => {
    await world.takeCheckpoint()
    const leader = await leaveLeaderAlone(world)
    await world.stop(leader)
    await world.startBrokers(world.brokers.filter((other) => other !== leader))
    await world.electUncleanly()
  },
  /** A leader's old tail is committed while another replica has a later epoch (Raft, Figure 8). */
  'old tail': async (world) => {
    const leader = await leaveLeaderAlone(world)
    await world.stop(leader)
    const { elr } = world.assignments[0]!
    const rival = world.brokers.find(({ id }) => id !== leader?.id && elr.includes(id))
    if (rival === undefined) return
    await world.startBrokers([rival])
    await world.run(300)
    await world.write(1)
    await world.run(50)
    await world.stop(rival)
    await world.startBrokers(world.brokers.filter((broker) => broker !== rival))
    await world.run(1000)
  },
} satisfies Record<string, (world: ElectionsWorld) => Promise<void>>

export type Ending = keyof typeof endings

/** Something that most clusters never meet. */
export type Twist = 'unclean elections' | 'full disk' | 'forced twice'

export interface Plot {
  readonly voters: number
  /** Three by default. */
  readonly replicas?: number
  readonly minInSync: number
  readonly hasDamage: boolean
  readonly hasElr?: boolean
  readonly twist?: Twist | undefined
  readonly ending?: Ending
  readonly outage?: Outage
  readonly disaster?: Disaster
  /** `one` in-sync replica, or a `majority` of the brokers. By default, all in-sync replicas. */
  readonly victims?: 'one' | 'majority'
}

const damaged = { voters: 3, minInSync: 1, hasDamage: true }
const undamaged = { ...damaged, hasDamage: false }

const known: readonly Plot[] = [
  { ...damaged, ending: 'lone leader', outage: 'kill', disaster: 'log directory removed' },
  { ...damaged, ending: 'stale follower', outage: 'power failure', disaster: 'partition cut' },
  { ...damaged, ending: 'more records', disaster: 'quorum-state removed', victims: 'majority' },
  {
    ...damaged,
    ending: 'more records',
    disaster: 'all but the hidden files restored',
    victims: 'majority',
  },
  {
    ...damaged,
    ending: 'more records',
    outage: 'kill',
    disaster: 'first segment removed',
    victims: 'one',
  },
  { ...damaged, ending: 'new topic', outage: 'stop', disaster: 'partition restored' },
  { ...damaged, ending: 'more records', hasElr: false, disaster: 'partition removed' },
  { ...undamaged, ending: 'stale follower', outage: 'kill' },
  { ...undamaged, ending: 'stale leader', outage: 'stop' },
  { ...undamaged, ending: 'missed rollback', outage: 'stop' },
  { ...undamaged, voters: 5, minInSync: 2, ending: 'old tail', outage: 'kill' },
  { ...undamaged, voters: 5, minInSync: 2, ending: 'old tail', outage: 'stop' },
]

const twisted: readonly Plot[] = [
  { ...undamaged, twist: 'unclean elections', ending: 'more records', outage: 'stop' },
  { ...undamaged, twist: 'full disk', ending: 'more records', outage: 'stop' },
  { ...undamaged, twist: 'forced twice', ending: 'more records', outage: 'stop' },
]

const twists: Record<number, Twist> = { 2: 'full disk', 3: 'unclean elections', 4: 'forced twice' }

/** The first 45 of each 200 seeds are the known ones. Of the others, every fourth has no damage. */
export function findPlot(seed: number): Plot {
  const index = (seed - 1) % 200
  if (index < 3 * known.length) return known[index % known.length]!
  if (index < 3 * (known.length + twisted.length)) return twisted[index % twisted.length]!
  const hasDamage = seed % 4 !== 0
  const twist = twists[seed % 7]
  return {
    twist: twist === 'forced twice' && hasDamage ? undefined : twist,
    voters: seed % 3 === 0 ? 5 : 3,
    replicas: seed % 9 === 0 ? 5 : 3,
    minInSync: seed % 5 < 2 ? 2 : 1,
    hasDamage,
    hasElr: seed % 11 !== 0,
  }
}
