/**
 * Faults that last just longer than one of the broker's timeouts. Most begin at a request of a
 * randomly chosen API, because the first write after a cut is the one that matters.
 */
import type { SimBroker } from './broker.ts'
import type { Machine } from './machine.ts'
import type { Trouble } from './trouble.ts'
import type { ClusterWorld } from './world.ts'

/** With how often each is chosen. The last one is ten times as long as the others. */
const timeouts = [
  ['offsets.commit.timeout.ms', 8],
  ['share.coordinator.write.timeout.ms', 2],
  ['replica.lag.time.max.ms', 4],
  ['broker.session.timeout.ms', 3],
  ['group.consumer.session.timeout.ms', 1],
  ['controller.quorum.fetch.timeout.ms', 1],
  ['request.timeout.ms', 1],
] as const
const weightedTimeouts = timeouts.flatMap(([name, weight]) => Array<typeof name>(weight).fill(name))

const forms = [
  'cut off',
  'cut off',
  'cut off',
  "can't send",
  "can't receive",
  'loses a peer',
  'loses the quorum',
  'loses the quorum',
  'pause',
  'down',
] as const

const excessMsMax = 2500
const restMsMax = 2500
/** An API that hasn't been used in this time is replaced. */
const aimMs = 1500

export class LongFaults {
  readonly #world: ClusterWorld
  readonly #trouble: Trouble
  readonly #apis = { clients: new Set<string>(), brokers: new Set<string>() }
  #aim: { readonly api: string; readonly cancel: () => void } | null = null
  #isOver = false
  isActive = false

  constructor(world: ClusterWorld, trouble: Trouble) {
    this.#world = world
    this.#trouble = trouble
  }

  /** With `firstApi`, the first fault begins at the next request of that API. */
  begin(firstApi: string | null): void {
    const { net } = this.#world
    net.onRequest = ({ api, from, to }) => {
      const brokers = this.#world.brokers
      const isBroker = brokers.some(({ machine }) => machine === from)
      this.#apis[isBroker ? 'brokers' : 'clients'].add(api)
      const target = brokers.find(({ machine }) => machine === to)
      if (api !== this.#aim?.api || target === undefined) return
      this.#aim.cancel()
      this.#aim = null
      this.#strike(target, api)
    }
    if (firstApi === null) this.#rest()
    else this.#aimAt(firstApi)
  }

  /** Starts no more faults. One that has begun lasts its time. */
  end(): void {
    this.#isOver = true
    this.#world.net.onRequest = null
  }

  #rest(): void {
    const { time, random } = this.#world
    time.after(random.number() * restMsMax, () => this.#takeAim())
  }

  #takeAim(): void {
    if (this.#isOver) return
    const { random, brokers, aimedApis } = this.#world
    const seen = [...this.#apis[random.chance(0.8) ? 'clients' : 'brokers']]
    const apis = aimedApis.length > 0 && random.chance(0.5) ? aimedApis : seen
    if (apis.length === 0 || random.chance(0.15))
      return this.#strike(random.pick(brokers), 'nothing')
    this.#aimAt(random.pick(apis))
  }

  #aimAt(api: string): void {
    const cancel = this.#world.time.after(aimMs, () => {
      this.#aim = null
      this.#takeAim()
    })
    this.#aim = { api, cancel }
  }

  #strike(target: SimBroker, api: string): void {
    const { random, brokers, trace, time } = this.#world
    const settings = brokers.find(({ isReady }) => isReady)?.node?.settings
    if (settings === undefined || !this.#trouble.mayFence()) return this.#rest()
    const name = random.pick(weightedTimeouts)
    // A leader only sends its request to shrink the ISR once a follower has lagged for so long.
    const delayMs = name === 'request.timeout.ms' ? settings.get('replica.lag.time.max.ms') : 0
    const timeoutMs = random.pick([
      Number(delayMs) + Number(settings.get(name)),
      ...this.#world.clientTimeoutsMs,
    ])
    const lastingMs = timeoutMs + 100 + random.number() * excessMsMax
    const form = random.pick(forms)
    const others = brokers.filter((broker) => broker !== target)
    const victim = form === 'loses a peer' ? random.pick(others) : target
    trace.add('trouble', target.machine.name, form, 'for', Math.round(lastingMs), 'ms, at', api)
    const cure = this.#inflict(victim, form)
    this.isActive = true
    time.after(lastingMs, () => {
      cure()
      this.isActive = false
      this.#rest()
    })
  }

  #inflict(victim: SimBroker, form: (typeof forms)[number]): () => void {
    if (form === 'pause') return this.#trouble.pause(victim)
    if (form === 'down') {
      // The request's sender may be a broker, which is in the middle of a step.
      this.#world.time.after(0, () => victim.isUp && victim.kill())
      return () => victim.start()
    }
    const machines = this.#world.brokers.map(({ machine }) => machine)
    // Without a quorum, nobody replaces a leader or shrinks its in-sync replicas.
    const isCut = (from: Machine, to: Machine) =>
      form === 'loses the quorum' ||
      (from === victim.machine && form !== "can't receive") ||
      (to === victim.machine && form !== "can't send")
    return this.#trouble.cut(
      machines.flatMap((from) =>
        machines.flatMap((to) => (from !== to && isCut(from, to) ? `${from.name} ${to.name}` : [])),
      ),
    )
  }
}
