/**
 * Plays one seed: the voters of a local cluster crash and are partitioned during elections and
 * commits, from the cluster's first start on. No file is damaged, so `jackdaw start` must never
 * hold a voter back or force the quorum, and no broker may report lost metadata.
 */
import { alterClientQuotas } from '../../../src/protocol/apis/alter-client-quotas.ts'
import type { Trace } from '../trace.ts'
import type { SimBroker } from './broker.ts'
import { ElectionsWorld, findHeldBack, localProperties } from './elections-world.ts'
import { ensure } from './history.ts'
import { faultOf } from './play.ts'

const electionMsMax = 4000

function isQuorumLeader({ id, node }: SimBroker): boolean {
  try {
    return node?.quorum.leaderId === id
  } catch {
    // A starting broker has no quorum yet.
    return false
  }
}

class UnstableQuorumWorld extends ElectionsWorld {
  /** The users whose quota the controller has acknowledged. */
  readonly #acknowledged: string[] = []
  /** A broker isn't up until it has opened its files, but its process exists. */
  readonly #startedIds = new Set<number>()
  #changes = 0

  async tell(): Promise<void> {
    this.format()
    await this.#start(this.brokers)
    if (this.random.chance(0.7)) await this.run(1500)
    for (let steps = 15 + this.random.below(15); steps > 0; steps--) {
      await this.#act()
      await this.run(this.pick([0, 1, 5, 50, 500]))
      if (this.running.length === this.brokers.length) await this.recoverQuorum()
      this.#checkCrash()
    }
    for (const broker of this.brokers) this.#crash(broker)
    await this.awaitProcesses()
    this.net.cuts.clear()
    await this.startBrokers(this.brokers)
    await this.run(600)
    for (const { id, node } of this.brokers) {
      const reports = node!.incidents.all().map(({ text }) => text)
      ensure(reports.length === 0, `broker ${id} reports: ${reports}`)
      const quotas = JSON.stringify([...node!.image.clientQuotas])
      const lost = this.#acknowledged.filter((user) => !quotas.includes(user))
      ensure(lost.length === 0, `broker ${id} lacks the quotas of ${lost}`)
    }
  }

  async #act(): Promise<void> {
    const broker = this.pick(this.brokers)
    const others = this.brokers.filter((other) => other !== broker)
    const actions = {
      'change metadata': () => this.#changeMetadata(),
      'change more metadata': () => this.#changeMetadata(),
      crash: () => this.#crash(broker),
      'crash the controller': () => this.#crash(this.#findController()),
      'crash during an election': () => this.#crashDuringElection(),
      'swap a follower for a stopped broker': () => this.#swapFollower(),
      start: () => this.#start([broker]),
      'start all': () => this.#start(this.brokers),
      isolate: () => {
        for (const { machine } of others) this.net.cut(broker.machine, machine)
      },
      'cut a link': () => this.net.cut(broker.machine, this.pick(others).machine),
      heal: () => this.net.cuts.clear(),
    }
    const [name, act] = this.pick(Object.entries(actions))
    this.trace.add('world', name, broker.id)
    await act()
  }

  #findController(): SimBroker | undefined {
    return this.brokers.find(isQuorumLeader)
  }

  async #start(brokers: readonly SimBroker[]): Promise<void> {
    await this.awaitProcesses()
    const stopped = brokers.filter(({ id }) => !this.#startedIds.has(id))
    this.checkVoters()
    for (const broker of stopped) {
      this.#startedIds.add(broker.id)
      broker.start()
    }
    await this.awaitProcesses()
  }

  #crash(broker: SimBroker | undefined): void {
    if (broker === undefined || !this.#startedIds.delete(broker.id)) return
    if (this.random.chance(0.2)) broker.cutPower()
    else broker.kill()
  }

  async #changeMetadata(): Promise<void> {
    for (let count = 1 + this.random.below(5); count > 0; count--) {
      const user = `user-${this.#changes++}-`
      const entity = [{ entityType: 'user', entityName: user }]
      const ops = [{ key: 'producer_byte_rate', value: 1000, remove: false }]
      const request = { entries: [{ entity, ops }], validateOnly: false }
      this.#findController()
        ?.node?.quorum.forward(alterClientQuotas, request)
        .then(
          ({ entries }) => entries[0]!.errorCode === 0 && this.#acknowledged.push(user),
          () => {},
        )
      await this.run(this.pick([1, 10]))
    }
  }

  /** The next majority then has a voter that missed the last commits. */
  async #swapFollower(): Promise<void> {
    const controller = this.#findController()
    const stopped = this.shuffle().find(({ isUp }) => !isUp)
    this.#crash(this.shuffle().find((broker) => broker.isUp && broker !== controller))
    if (this.random.chance(0.7)) await this.run(2500)
    if (stopped !== undefined) await this.#start([stopped])
    await this.#crashDuringElection()
  }

  /** Some brokers crash just after the next election, before they have fetched from its winner. */
  async #crashDuringElection(): Promise<void> {
    const findEpoch = () => this.#findController()?.node?.quorum.leaderEpoch ?? 0
    const [epoch, deadline] = [findEpoch(), this.time.now + electionMsMax]
    while (findEpoch() <= epoch && this.time.now < deadline) await this.run(1)
    const winner = this.#findController()
    for (const broker of this.brokers)
      if (broker !== winner && this.random.chance(0.6)) this.#crash(broker)
  }

  /** What `jackdaw start` would decide if the machine crashed now. */
  #checkCrash(): void {
    const hasPower = this.random.chance(0.7)
    const copies = this.brokers.map(({ id, disk }) => ({
      id,
      disk: hasPower ? disk.afterKill() : disk.afterPowerCut(this.random),
      isUp: false,
    }))
    const heldBack = findHeldBack(copies)
    ensure(heldBack.length === 0, `after a crash, the undamaged [${heldBack}] would be held back`)
  }
}

/** Returns null if all went well, otherwise the failure and its time. */
export function playElectionsSeed(seed: number, trace?: Trace): Promise<string | null> {
  const voters = seed % 3 === 0 ? 5 : 3
  const properties = localProperties(voters)
  const world = new UnstableQuorumWorld({
    seed,
    voters,
    others: 0,
    troubleMs: 0,
    properties,
    trace,
  })
  return faultOf(seed, world, world.tell())
}
