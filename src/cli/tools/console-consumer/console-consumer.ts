import { isException } from '../../../compat/exceptions.ts'
import { systemRandom } from '../../../host/random.ts'
import type { ToolDeclaration } from '../../options/declare.ts'
import { defineTool, joptSimple } from '../../run/define-tool.ts'
import type { Invocation, LazyInvocation } from '../../run/invocation.ts'
import { exitCodeOf, type Signal } from '../../run/machine.ts'
import { uncaught, withHelp } from '../../run/reports.ts'
import type { Tool } from '../../run/tool.ts'
import { consoleConsumerDeclaration } from './declaration.ts'
import { type ConsumePlan, planConsume } from './plan.ts'
import { loadPrinting, prepare, reports } from './prepare.ts'
import { Verdict } from './verdict.ts'

export const tool = consumerWith(consoleConsumerDeclaration)

/** The console consumer with another name and other defaults. */
export function consumerWith(declaration: ToolDeclaration): Tool {
  const { failure } = reports
  return defineTool(declaration, {
    parser: joptSimple(withHelp),
    run,
    failure,
    endsWithReader: true,
  })
}

async function run({ machine, resolve }: LazyInvocation): Promise<number> {
  const now = machine.clock.now()
  const { invocation, plan } = await asUncaught(async () => {
    const invocation = await resolve()
    return {
      invocation,
      plan: planConsume(invocation, { now, random: () => systemRandom.number() }),
    }
  })
  return consume(plan, invocation)
}

/** Returns 0 only if every requested record was printed and, for a group, committed. */
async function consume(plan: ConsumePlan, invocation: Invocation): Promise<number> {
  const printing = await asUncaught(() => loadPrinting(plan, invocation))
  const read = await prepare(plan, printing, invocation)
  const verdict = new Verdict(read, plan, invocation)
  let signal = null as Signal | null
  invocation.machine.onSignal((received) => {
    signal = received
    read.stop()
  })
  try {
    // Always wait for the read to end: until then, the position may be past what stdout has
    // accepted.
    await verdict.judgeEnding(await read.run())
  } finally {
    await read.close()
    verdict.judgeCommits()
    read.summarize()
  }
  return signal === null ? verdict.exitCode : exitCodeOf[signal]
}

/** Kafka's tool doesn't catch errors before its consumer exists, so Java prints the exception. */
async function asUncaught<T>(work: () => Promise<T>): Promise<T> {
  try {
    return await work()
  } catch (error) {
    throw isException(error) ? uncaught(error) : error
  }
}
