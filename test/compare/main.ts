/** `npm run compare`: plays random situations with Apache Kafka and with Jackdaw. */
import { parseArgs } from 'node:util'
import { SeededRandom } from '../sim/random.ts'
import { startApacheKafka } from '../support/apache-cluster.ts'
import { startJackdaw } from '../support/jackdaw-cluster.ts'
import { connect } from '../support/one-broker.ts'
import { administering } from './administering.ts'
import { consuming, prepareTopics } from './consuming.ts'
import { failing } from './failing.ts'
import { producing } from './producing.ts'
import type { Situation, Stage, Stages } from './situation.ts'

const usage = `npm run compare -- [options]

Each seed is a random use of the tools. Apache's tools with Apache's broker and Jackdaw's tools with
Jackdaw's broker must print and deliver the same.

  --seeds N        how many seeds (300)
  --first N        the first one (1)
  --seed N         only this one
  --minutes N      begin no further one after this time
  --jobs N         how many at once (3)
  --broker NAME    "apache" or "jackdaw": one broker for both tools
  --only KIND      producing, consuming, administering or failing
  --verbose        also print the commands of seeds that pass`

const kinds = { producing, consuming, administering, failing }
type Kind = keyof typeof kinds

const usual: readonly Kind[] = ['producing', 'consuming', 'administering']
/** A failing one takes as long as ten others. */
const failingEvery = 15

export async function main(argv: readonly string[]): Promise<number> {
  const { values } = parseArgs({
    args: [...argv],
    options: {
      seeds: { type: 'string', default: '300' },
      first: { type: 'string', default: '1' },
      seed: { type: 'string' },
      minutes: { type: 'string', default: 'Infinity' },
      jobs: { type: 'string', default: '3' },
      broker: { type: 'string' },
      only: { type: 'string' },
      verbose: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) {
    console.log(usage)
    return 0
  }
  const only = values.only as Kind | undefined
  const first = Number(values.seed ?? values.first)
  const end = first + (values.seed === undefined ? Number(values.seeds) : 1)
  const began = performance.now()
  const brokers = await startBrokers(values.broker)
  const seconds = () => Math.round((performance.now() - began) / 1000)
  let [next, passed, failed] = [first, 0, 0]
  const playSeed = async (seed: number) => {
    const situation = situationOf(seed, `seed-${seed}`, only)
    const faults = await play(situation, brokers.stages)
    const report = (verdict: string) => {
      const lines = [...situation.commands, ...faults].map((line) => `\n  ${line}`)
      console.log(`${verdict}: seed ${seed}${lines.join('')}`)
    }
    if (faults.length === 0) {
      passed++
      if (values.verbose) report('passed')
      return
    }
    failed++
    report('FAILED')
    const chosen = `${only ? ` --only ${only}` : ''}${values.broker ? ` --broker ${values.broker}` : ''}`
    console.log(`  To repeat it: npm run compare -- --seed ${seed}${chosen}`)
  }
  // The brokers' start may use up the time, and a run without a seed would prove nothing.
  const hasTime = () => next === first || seconds() < Number(values.minutes) * 60
  const work = async () => {
    while (next < end && hasTime()) await playSeed(next++)
  }
  try {
    await Promise.all(Array.from({ length: Number(values.jobs) }, work))
  } finally {
    await brokers.stop()
  }
  console.log(`seeds ${first} to ${next - 1} took ${seconds()} s`)
  console.log(`${passed} passed, ${failed} failed`)
  return failed === 0 ? 0 : 1
}

/** `name` is that of its topic and its group. */
function situationOf(seed: number, name: string, only?: Kind): Situation {
  const kind = seed % failingEvery === 0 ? 'failing' : usual[seed % usual.length]!
  return kinds[only ?? kind](name, new SeededRandom(seed))
}

const play = (situation: Situation, stages: Stages): Promise<string[]> =>
  situation.play(stages).catch((error) => [String(error.stack)])

async function startBrokers(only: string | undefined) {
  const starts = {
    apache: () => startApacheKafka({ config: { 'offsets.topic.num.partitions': 4 } }),
    jackdaw: () => startJackdaw(),
  }
  const begin = async (maker: keyof typeof starts) => {
    const cluster = await starts[maker]()
    const connection = await connect(cluster.bootstrap)
    const stage: Stage = { address: cluster.bootstrap, connection }
    await prepareTopics(stage)
    const stop = () => {
      connection.close()
      return cluster.stop()
    }
    return { stage, stop }
  }
  if (only === 'apache' || only === 'jackdaw') {
    const { stage, stop } = await begin(only)
    return { stages: { apache: stage, jackdaw: stage }, stop }
  }
  const [apache, jackdaw] = await Promise.all([begin('apache'), begin('jackdaw')])
  return {
    stages: { apache: apache.stage, jackdaw: jackdaw.stage },
    stop: () => Promise.all([apache.stop(), jackdaw.stop()]),
  }
}
