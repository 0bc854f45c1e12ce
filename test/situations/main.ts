/** `npm run situations`: builds situations with real clients and judges `jackdaw why` on them. */
import { parseArgs } from 'node:util'
import { parseBootstrap } from '../../src/client/bootstrap.ts'
import { Cluster } from '../../src/client/cluster.ts'
import { diagnose } from '../../src/inspect/why/diagnose.ts'
import type { Facts } from '../../src/inspect/why/facts.ts'
import { readFacts } from '../../src/inspect/why/read-facts.ts'
import { run } from '../support/processes.ts'
import { type Situation, situations } from './catalogue.ts'
import { type BrokerKind, describeFinding, judge, runsOn, saveRecording } from './judge.ts'
import { prepareActor, Stage } from './stage.ts'
import { type OpenVenue, openApache, openJackdaw, startSharedApache } from './venues.ts'

const healthyLooks = 10
const lookEverySeconds = 1.3

type Result = {
  readonly situation: Situation
  readonly isRight: boolean
  readonly hasFalseCause: boolean
  /** How long the command took. Null on Apache Kafka, where it watches for a fixed time. */
  readonly tookMs: number | null
}

type Settings = { readonly broker: BrokerKind; readonly record: boolean; readonly verbose: boolean }

export async function main(args: string[]): Promise<number> {
  const { values, positionals: names } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      broker: { type: 'string', default: 'jackdaw' },
      parallel: { type: 'string', default: '8' },
      record: { type: 'boolean', default: false },
      verbose: { type: 'boolean', default: false },
    },
  })
  const broker: BrokerKind = values.broker === 'apache' ? 'apache' : 'jackdaw'
  const unknown = names.filter((name) => !situations.some((situation) => situation.name === name))
  if (unknown.length > 0) throw new Error(`no situation is named ${unknown.join(', ')}`)
  const queue = situations.filter(
    (situation) =>
      runsOn(situation, broker) && (names.length === 0 || names.includes(situation.name)),
  )
  const total = queue.length
  for (const { library } of queue) prepareActor(library)
  prepareActor('librdkafka')
  const shared = broker === 'apache' ? await startSharedApache() : null
  const results: Result[] = []
  async function work(): Promise<void> {
    for (let situation = queue.shift(); situation !== undefined; situation = queue.shift()) {
      try {
        const venue = await (shared === null
          ? openJackdaw(situation)
          : openApache(situation, shared))
        results.push(
          await play(situation, venue, { ...values, broker } as Settings).finally(venue.close),
        )
      } catch (error) {
        console.log(`ERROR   ${situation.name}: ${error}`)
      }
    }
  }
  try {
    await Promise.all(Array.from({ length: Number(values.parallel) }, work))
  } finally {
    await shared?.stop()
  }
  printFigures(results)
  const isGood = ({ isRight, hasFalseCause }: Result) =>
    !hasFalseCause && (isRight || broker === 'apache')
  return results.length === total && results.every(isGood) ? 0 : 1
}

async function play(situation: Situation, venue: OpenVenue, settings: Settings): Promise<Result> {
  const { name, library, asks, cause } = situation
  const { broker } = settings
  const stage = new Stage(name, library, venue)
  try {
    await situation.build(stage)
    // Apache Kafka is shared, so the whole cluster includes other situations.
    const asked =
      asks === 'topic'
        ? stage.topic
        : asks === 'cluster' && broker === 'jackdaw'
          ? null
          : stage.group
    const looks = await Promise.all(
      Array.from({ length: cause === null ? healthyLooks : 1 }, async (_, index) => {
        await stage.wait(index * lookEverySeconds)
        const facts = await observe(venue, asked)
        const diagnosis = diagnose(facts)
        return { facts, diagnosis, ...judge(situation, diagnosis, broker) }
      }),
    )
    const command = broker === 'jackdaw' ? await runCommand(stage, asked) : null
    const worst =
      looks.find(({ falseCauses }) => falseCauses.length > 0) ??
      looks.find(({ isRight }) => !isRight) ??
      looks.at(-1)!
    const hasFalseCause =
      worst.falseCauses.length > 0 || (command?.causes.some((kind) => kind !== cause) ?? false)
    const isRight = worst.isRight && (command === null || (command.causes[0] ?? null) === cause)
    if (settings.record) saveRecording(name, broker, worst.facts)
    const { causes, notes } = worst.diagnosis
    const found = [...causes.map(({ kind }) => kind), ...notes.map(({ kind }) => `(${kind})`)].join(
      ' ',
    )
    const outcome = hasFalseCause ? 'FALSE' : isRight ? 'ok' : 'missed'
    console.log(
      `${outcome.padEnd(7)} ${name.padEnd(36)} ${command === null ? '' : `${command.tookMs} ms  `}${found}`,
    )
    if (settings.verbose || hasFalseCause || (!isRight && broker === 'jackdaw')) {
      for (const finding of [...causes, ...notes])
        console.log(describeFinding(finding).replace(/^/gm, '        '))
      if (command !== null)
        console.log(`        The command then found: ${command.causes.join(' ') || 'nothing'}`)
    }
    return { situation, isRight, hasFalseCause, tookMs: command?.tookMs ?? null }
  } finally {
    await stage.close()
  }
}

async function observe({ adminBootstrap }: OpenVenue, asked: string | null): Promise<Facts> {
  const cluster = new Cluster({ bootstrap: parseBootstrap(adminBootstrap), warn: () => {} })
  try {
    return await readFacts(cluster, asked, { watchMs: 12_000 })
  } finally {
    cluster.close()
  }
}

async function runCommand(stage: Stage, asked: string | null) {
  const startedAt = performance.now()
  const { stdout, stderr } = await run(
    stage.buildTool('why', ...(asked === null ? [] : [asked]), '--json'),
  )
  if (stdout.length === 0) throw new Error(String(stderr))
  const { causes } = JSON.parse(String(stdout)) as { causes: { cause: string }[] }
  return {
    causes: causes.map(({ cause }) => cause),
    tookMs: Math.round(performance.now() - startedAt),
  }
}

function printFigures(results: readonly Result[]): void {
  const count = (some: readonly Result[]) =>
    `${some.filter(({ isRight }) => isRight).length} of ${some.length}`
  const broken = results.filter(({ situation }) => situation.cause !== null)
  const healthy = results.filter(({ situation }) => situation.cause === null)
  const times = results.flatMap(({ tookMs }) => tookMs ?? []).sort((a, b) => a - b)
  console.log(
    `\nSituations with a false cause: ${results.filter(({ hasFalseCause }) => hasFalseCause).length} of ${results.length}`,
  )
  console.log(
    `Healthy situations without a cause, ${healthyLooks} times out of ${healthyLooks}: ${count(healthy)}`,
  )
  console.log(`Broken situations with the true cause first: ${count(broken)}`)
  if (times.length > 0) {
    const quick = times.filter((ms) => ms <= 2000).length
    console.log(
      `Time of the command: median ${times[times.length >> 1]} ms, longest ${times.at(-1)} ms, ${quick} of ${times.length} within 2 s`,
    )
  }
}
