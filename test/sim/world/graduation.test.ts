/**
 * The partitions move to brokers that behave like Apache Kafka's, with the steps of `jackdaw
 * graduate`, while machines and the network fail. `JACKDAW_WORLDS` sets the number of seeds,
 * `JACKDAW_SEED` the first one.
 */
import { expect, test } from 'vitest'
import { pause } from '../../../src/host/clock.ts'
import { handOver, readClusterState, reassign } from '../../../src/operations/graduate/requests.ts'
import { nextStep } from '../../../src/operations/graduate/steps.ts'
import { KafkaError } from '../../../src/protocol/errors.ts'
import { clusterId } from './broker.ts'
import { withTraceOnFailure } from './three.ts'
import { ClusterWorld } from './world.ts'

const seeds = Number(process.env.JACKDAW_WORLDS ?? 2)
const first = Number(process.env.JACKDAW_SEED ?? 1)

/** The voters of these worlds are static, so they stay. One of them is like Apache Kafka's. */
const goal = { brokers: [4, 5, 6], controllers: [1, 2, 3], voterCount: 3, isAgreed: true }

class MovingWorld extends ClusterWorld {
  hasMoved = false

  protected override begin(): void {
    super.begin()
    this.#move().catch((error) => {
      this.fault = String(error)
    })
  }

  async #move(): Promise<void> {
    const { admin, machine } = this.client
    while (!this.hasMoved) {
      try {
        const seen = await readClusterState(admin, clusterId, (topics) => topics.map(() => 3))
        const step = nextStep(seen, goal)
        this.trace.add('graduate', step.kind)
        if (step.kind === 'lead') await handOver(admin, step.moves)
        else if ('moves' in step) await reassign(admin, step.moves)
        this.hasMoved = step.kind === 'leave'
      } catch (error) {
        if (!(error instanceof KafkaError) || error.fate === 'final') throw error
      }
      await pause(machine, 200)
    }
  }
}

test.each(Array.from({ length: seeds }, (_, i) => first + i))(
  'a move to brokers like those of Apache Kafka loses and doubles nothing (seed %i)',
  async (seed) => {
    const world = withTraceOnFailure(
      new MovingWorld({ seed, voters: 3, others: 3, likeApache: [3, 4, 5, 6], troubleMs: 8000 }),
    )
    await world.play()
    await world.until(120_000, 'the move is complete', () => world.hasMoved)
    await world.run(2000)
    const holding = world.brokers.filter(({ node }) => [...node!.replicas.all()].length > 0)
    expect(holding.map(({ id }) => id)).toEqual(goal.brokers)
  },
)
