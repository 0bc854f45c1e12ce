/**
 * Several raft cores in one simulated world: virtual time, clocks that run at different speeds, a
 * bad network, disks that lose what was not flushed, and crashes in the middle of a step. One seed
 * gives one history. The invariants are checked after every step.
 */
import type { RaftEffect, RaftEvent } from '../../src/raft/messages.ts'
import type { Timing } from '../../src/raft/node.ts'
import { newNode, step } from '../../src/raft/raft.ts'
import {
  type Disk,
  type Entry,
  emptyDisk,
  endOf,
  entriesIn,
  installSnapshot,
  loseUnflushed,
  newestSnapshot,
  readRecords,
  snapshotBytes,
  snapshotName,
  truncate,
  viewOf,
  votersOn,
} from './raft-disk.ts'
import { ensure, Invariants } from './raft-invariants.ts'
import type { Machine } from './raft-machine.ts'
import { Network } from './raft-network.ts'
import { Trouble } from './raft-trouble.ts'
import { isLively, voterOf } from './raft-voters.ts'
import { SeededRandom } from './random.ts'
import { Trace } from './trace.ts'
import { WorldTime } from './world/time.ts'

export interface WorldOptions {
  readonly seed: number
  readonly voters: number
  readonly observers?: number
  readonly lossRate?: number
  readonly crashRate?: number
  readonly cutRate?: number
  readonly pauseRate?: number
  readonly snapshotRate?: number
  readonly clockSkew?: number
  /** How often the voters change. Without it they are static. */
  readonly changeRate?: number
}

const timing: Timing = {
  electionTimeoutMs: 300,
  electionBackoffMaxMs: 100,
  fetchTimeoutMs: 600,
  retryBackoffMs: 20,
  fetchWaitMs: 200,
}
const snapshotPartBytes = 173

export class World {
  readonly options: Required<WorldOptions>
  readonly trace: Trace
  readonly time = new WorldTime()
  readonly random: () => number
  readonly machines: Machine[] = []
  readonly network: Network
  readonly invariants = new Invariants()
  readonly #trouble: Trouble
  /** How many values were proposed: `v1`, `v2`, … */
  proposals = 0
  #isCalm = false
  #lostDisks = 0

  constructor(options: WorldOptions, trace = new Trace()) {
    this.trace = trace
    trace.clock = () => this.now
    this.options = {
      observers: 0,
      lossRate: 0.02,
      crashRate: 0.3,
      cutRate: 0.3,
      pauseRate: 0.1,
      snapshotRate: 0.2,
      clockSkew: 0.1,
      changeRate: 0,
      ...options,
    }
    const { seed, voters, observers, clockSkew, lossRate } = this.options
    const seeded = new SeededRandom((seed * 0x9e3779b1) | 0)
    this.random = () => seeded.number()
    const { machines, time, random } = this
    for (let id = 1; id <= voters + observers; id++) {
      machines.push({
        id,
        name: `node ${id}`,
        disk: this.#formattedDisk(id),
        speed: 1 + (random() * 2 - 1) * clockSkew,
        core: null,
        timers: new Map(),
        incoming: new Map(),
        paused: false,
        life: 0,
      })
    }
    const play = (machine: Machine, event: RaftEvent) => this.play(machine, event)
    this.network = new Network({ machines, time, random, lossRate, trace, play })
    for (const machine of machines) time.after(random() * 50, () => this.#start(machine))
    time.after(10, () => this.#client())
    this.#trouble = new Trouble(this)
  }

  get now(): number {
    return this.time.now
  }

  /** Only dynamic voters are named by the disk that they were formatted with. */
  #formattedDisk(id: number): Disk {
    const { voters: count, changeRate } = this.options
    const isDynamic = changeRate > 0
    const isNamed = !isDynamic || id <= count
    const voters = Array.from({ length: count }, (_, i) => voterOf(i + 1, `d${i + 1}`))
    const kraftVersion = isDynamic && isNamed ? 1 : 0
    return emptyDisk(`d${id}`, { offset: -1n, kraftVersion, voters: isNamed ? voters : [] })
  }

  run(durationMs: number): void {
    const until = this.now + durationMs
    let isMore = true
    while (isMore) isMore = this.time.step(until)
  }

  /** From now on everything works, and all nodes run. */
  heal(): void {
    this.trace.add('world', 'heals')
    this.#isCalm = true
    this.network.isCalm = true
    this.network.mend()
    this.#trouble.end()
    for (const machine of this.machines) {
      machine.paused = false
      if (machine.core === null) this.#start(machine)
    }
  }

  /** There is a leader, and all nodes have the same log and have committed all of it. */
  get settled(): boolean {
    const leaders = this.machines.filter(({ core }) => core?.role === 'leader')
    const newest = Math.max(...this.machines.map(({ core }) => core?.epoch ?? 0))
    const leader = leaders.find(({ core }) => core!.epoch === newest)
    if (leader === undefined) return false
    const end = BigInt(endOf(leader.disk))
    return this.machines.every(
      ({ core, disk }) => core?.highWatermark === end && BigInt(endOf(disk)) === end,
    )
  }

  /** A majority would be left. */
  get canLoseLeader(): boolean {
    const leader = this.machines.find(({ core }) => core?.role === 'leader')
    return isLively(
      this.machines.filter((each) => each !== leader),
      this.machines,
    )
  }

  /** One of the nodes that lead now, or believe that they do. */
  anyLeader(): Machine | undefined {
    const leaders = this.machines.filter(({ core, paused }) => core?.role === 'leader' && !paused)
    return leaders[Math.floor(this.random() * leaders.length)]
  }

  /** Crashes the leader for good. */
  killLeader(): number | null {
    const leader = this.machines.find(({ core }) => core?.role === 'leader')
    if (leader !== undefined) this.#crash(leader)
    return leader?.id ?? null
  }

  restart(machine: Machine): void {
    this.#crash(machine)
    this.time.after(this.#downtimeMs(), () => this.#start(machine))
  }

  pause(machine: Machine, durationMs: number): void {
    const { life } = machine
    machine.paused = true
    this.trace.add(machine.name, 'is paused')
    this.time.after(durationMs, () => {
      if (machine.life !== life) return
      machine.paused = false
      this.trace.add(machine.name, 'goes on')
    })
  }

  /** The node comes back with an empty disk. */
  replaceDisk(machine: Machine): void {
    this.#crash(machine)
    const directoryId = `d${machine.id}-${++this.#lostDisks}`
    machine.disk = emptyDisk(directoryId, { offset: -1n, kraftVersion: 0, voters: [] })
    this.trace.add(machine.name, 'has lost its disk')
    this.invariants.forget(machine)
    this.time.after(this.#downtimeMs(), () => this.#start(machine))
  }

  play(machine: Machine, event: RaftEvent): void {
    const { core } = machine
    if (core === null) return
    if (machine.paused) {
      this.time.after(20, () => this.play(machine, event))
      return
    }
    const was = core.role
    const effects = [...step(core, event, this.now * machine.speed)]
    if (!this.#isCalm && this.random() < 0.002) return this.#crashInStep(machine, effects)
    for (const effect of effects) effects.push(...this.#write(machine, effect))
    if (core.role !== was) this.trace.add(machine.name, core.role, 'in epoch', core.epoch)
    if (core.role === 'leader' && was !== 'leader') this.invariants.elected(machine)
    this.invariants.voted(machine, event, effects)
    for (const effect of effects) if (machine.core === core) this.#carryOut(machine, effect)
    this.invariants.check(machine)
  }

  #start(machine: Machine): void {
    if (machine.core !== null) return
    const { disk } = machine
    const snapshot = newestSnapshot(disk)
    this.trace.add(machine.name, 'starts with', disk.startOffset, 'to', endOf(disk))
    machine.core = newNode({
      key: { id: machine.id, directoryId: disk.directoryId },
      voterSets: votersOn(disk),
      bootstrap: this.machines.map(({ id }) => id).filter((id) => id !== machine.id),
      timing,
      log: viewOf(disk),
      state: disk.state,
      highWatermark: snapshot?.endOffset ?? -1n,
      seed: Math.floor(this.random() * 2 ** 31) + 1,
    })
    this.play(machine, { kind: 'started' })
  }

  #crash(machine: Machine): void {
    if (machine.core === null) return
    machine.core = null
    machine.life++
    machine.timers.clear()
    machine.incoming.clear()
    machine.paused = false
    loseUnflushed(machine.disk, this.random)
    this.trace.add(machine.name, 'crashes, and its log ends at', endOf(machine.disk))
    for (const other of this.machines) {
      if (other !== machine && this.random() < 0.5) {
        this.time.after(this.random() * 20, () =>
          this.play(other, { kind: 'peer-disconnected', id: machine.id }),
        )
      }
    }
  }

  /** Half of the nodes come back at once, as with a supervisor. */
  #downtimeMs(): number {
    return this.random() < 0.5 ? this.random() * 40 : this.random() * 1500
  }

  /** Some of the writes of the step are on disk, and none of its messages was sent. */
  #crashInStep(machine: Machine, effects: RaftEffect[]): void {
    const before = machine.disk.flushed
    for (const effect of effects) {
      if (this.random() < 0.3) break
      effects.push(...this.#write(machine, effect))
      if (effect.kind === 'append') machine.disk.flushed = Math.min(before, machine.disk.flushed)
    }
    this.restart(machine)
  }

  /** Returns the effects of the events that the core gets for a write at once. */
  #write(machine: Machine, effect: RaftEffect): RaftEffect[] {
    const { disk, core } = machine
    const now = this.now * machine.speed
    switch (effect.kind) {
      case 'append-voters': {
        const { epoch, kraftVersion, voters } = effect
        const value = `voters ${voters.map(({ id, directoryId }) => `${id}/${directoryId}`)}`
        const voterSet = { offset: BigInt(endOf(disk)), kraftVersion, voters }
        this.#append(machine, [{ epoch, value, voters }])
        this.#flush(machine)
        return step(
          core!,
          { kind: 'voters-appended', voterSet, endOffset: BigInt(endOf(disk)) },
          now,
        )
      }
      case 'persist': {
        const { state } = effect
        const old = disk.state
        ensure(old === null || state.leaderEpoch >= old.leaderEpoch, 'an epoch went back on disk')
        disk.state = state
        return []
      }
      case 'append-leader-change': {
        const { epoch, voterSet } = effect
        this.#append(machine, [{ epoch, value: `leader ${machine.id}` }])
        if (voterSet !== null) {
          const { kraftVersion, voters } = voterSet
          this.#append(machine, [{ epoch, value: 'kraft.version', kraftVersion, joined: true }])
          this.#append(machine, [{ epoch, value: 'first voters', voters, joined: true }])
        }
        this.#flush(machine)
        return []
      }
      case 'append':
        ensure(Number(effect.records.baseOffset) === endOf(disk), 'a follower appends at its end')
        this.#append(machine, entriesIn(effect.records.bytes))
        disk.flushed = endOf(disk)
        return []
      case 'truncate':
        this.trace.add(machine.name, 'truncates its log to', effect.offset)
        truncate(disk, Number(effect.offset))
        return []
      case 'write-snapshot': {
        const name = snapshotName(effect.snapshotId)
        const old = (machine.incoming.get(name) ?? new Uint8Array(0)).subarray(0, effect.position)
        machine.incoming.set(name, Buffer.concat([old, effect.bytes]))
        return []
      }
      case 'install-snapshot': {
        const { snapshotId } = effect
        this.trace.add(machine.name, 'installs a snapshot:', snapshotId)
        installSnapshot(disk, snapshotId, machine.incoming.get(snapshotName(snapshotId))!)
        return step(core!, { kind: 'snapshot-installed', voterSet: votersOn(disk).at(-1)! }, now)
      }
    }
    return []
  }

  #append(machine: Machine, entries: readonly Entry[]): void {
    const { disk } = machine
    for (const entry of entries) {
      this.trace.add(machine.name, 'writes', entry.value, 'at', endOf(disk))
      this.invariants.appended(endOf(disk), entry)
      disk.entries.push(entry)
    }
  }

  #flush(machine: Machine): void {
    const { life, disk } = machine
    const end = endOf(disk)
    const epoch = machine.core?.epoch
    this.time.after(this.random() * 15, () => {
      if (machine.life !== life || machine.core === null) return
      // The log may have been truncated since.
      const safe = Math.min(end, endOf(disk))
      if (machine.core.epoch === epoch) disk.flushed = Math.max(disk.flushed, safe)
      this.play(machine, { kind: 'flushed', endOffset: BigInt(end) })
    })
  }

  #carryOut(machine: Machine, effect: RaftEffect): void {
    switch (effect.kind) {
      case 'send':
        return this.network.send(machine, effect.to, effect.request)
      case 'answer':
        return this.network.answer(machine, effect.requestId, effect.response)
      case 'answer-with-records': {
        const { requestId, fetchOffset, response } = effect
        const count = 1 + Math.floor(this.random() * 5)
        const records = readRecords(machine.disk, Number(fetchOffset), count)
        return this.network.answer(machine, requestId, { ...response, records })
      }
      case 'answer-with-snapshot':
        return this.#answerSnapshot(machine, effect)
      case 'arm':
        return this.#arm(machine, effect)
      case 'disarm':
        machine.timers.delete(effect.timer)
        return
      case 'answer-change':
        return this.#trouble.changeAnswered(effect)
      case 'high-watermark':
        return this.invariants.advanced(machine, Number(effect.offset))
      case 'lost-commits':
        throw new Error(`the leader lacks committed records from offset ${effect.offset} on`)
    }
  }

  #arm(machine: Machine, { timer, at }: Extract<RaftEffect, { kind: 'arm' }>): void {
    const { life } = machine
    const due = Math.max(at / machine.speed, this.now)
    machine.timers.set(timer, due)
    this.time.after(due - this.now, () => {
      if (machine.life !== life || machine.timers.get(timer) !== due) return
      machine.timers.delete(timer)
      this.trace.add(machine.name, 'timeout:', timer)
      this.play(machine, { kind: 'timeout', timer })
    })
  }

  #answerSnapshot(
    machine: Machine,
    { requestId, snapshotId, position }: Extract<RaftEffect, { kind: 'answer-with-snapshot' }>,
  ): void {
    const { epoch, leaderId } = machine.core!
    const whole = snapshotBytes(machine.disk, snapshotId)
    this.network.answer(machine, requestId, {
      kind: 'fetch-snapshot',
      error: whole === null ? 'SNAPSHOT_NOT_FOUND' : 'NONE',
      epoch,
      leaderId,
      snapshotId,
      size: whole?.length ?? 0,
      position,
      bytes: whole?.slice(position, position + snapshotPartBytes) ?? new Uint8Array(0),
    })
  }

  /** Proposes one value after the other to a leader. */
  #client(): void {
    const leader = this.anyLeader()
    if (leader !== undefined) this.#propose(leader)
    this.time.after(5 + this.random() * 40, () => this.#client())
  }

  #propose(leader: Machine): void {
    const value = `v${++this.proposals}`
    const offset = endOf(leader.disk)
    this.#append(leader, [{ epoch: leader.core!.epoch, value }])
    this.invariants.proposed(value, offset, leader)
    this.play(leader, { kind: 'appended', endOffset: BigInt(endOf(leader.disk)) })
    this.#flush(leader)
  }
}
