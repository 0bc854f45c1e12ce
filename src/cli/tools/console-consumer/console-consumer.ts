import { durationText } from '../../../base/duration.ts'
import { listLeaderless } from '../../../client/unavailable.ts'
import { within } from '../../../client/within.ts'
import { isException } from '../../../compat/exceptions.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { systemRandom } from '../../../host/random.ts'
import { filterNames, filterTraits } from '../../../inspect/messages/filter-options.ts'
import type { PatternGuard } from '../../../inspect/messages/pattern-guard.ts'
import type { ToolDeclaration } from '../../options/declare.ts'
import { isOwnCommand } from '../../run/audience.ts'
import { defineTool, joptSimple } from '../../run/define-tool.ts'
import type { Invocation, LazyInvocation } from '../../run/invocation.ts'
import { exitCodeOf, type Signal } from '../../run/machine.ts'
import { reportError } from '../../run/report-error.ts'
import { uncaught, withHelp } from '../../run/reports.ts'
import type { Tool } from '../../run/tool.ts'
import {
  type ConsoleConsumerOption,
  consoleConsumerDeclaration,
  consumeDeclaration,
} from './declaration.ts'
import type { Load, LoadFailure } from './load.ts'
import { type ConsumePlan, planConsume } from './plan.ts'
import { loadPrinting, open, prepare, reports } from './prepare.ts'
import { Verdict } from './verdict.ts'

export const tool = consumerWith(consoleConsumerDeclaration)
export const consumeTool = consumerWith(consumeDeclaration)

/** The console consumer with another name and other defaults, and with some of its options. */
export function consumerWith(declaration: ToolDeclaration): Tool {
  return defineTool(declaration as typeof consumeDeclaration, {
    parser: joptSimple(withHelp),
    plan: (invocation) => asUncaught(() => makePlan(invocation)),
    joinsGroup: ({ plan }) => plan.group !== undefined && !plan.isReadOnly,
    async run(_, { plan, guard, invocation }) {
      if (plan.program === null) return consume(plan, { guard, load: null }, invocation)
      const load = new (await import('./load.ts')).Load(plan.program, invocation)
      const machine = { ...invocation.machine, stdout: load.file }
      return consume(plan, { guard, load }, { ...invocation, machine }).finally(() =>
        load.file.close(),
      )
    },
    failure: reports.failure,
    endsWithReader: true,
  })
}

async function makePlan({ options, machine, resolve }: LazyInvocation<ConsoleConsumerOption>) {
  const now = machine.clock.now()
  const mayHavePattern = filterNames.some((name) =>
    options.all(name).some(filterTraits[name].mayHavePattern),
  )
  const guard = mayHavePattern
    ? new (await import('../../../inspect/messages/pattern-guard.ts')).PatternGuard(machine.clock)
    : null
  const invocation = await resolve()
  let hasNoticedZone = false
  const given = {
    now,
    random: () => systemRandom.number(),
    guardPattern: guard?.guardPattern,
    onLocalTime(notice: string) {
      if (!hasNoticedZone) invocation.presentation.warn(notice)
      hasNoticedZone = true
    },
  }
  return { invocation, guard, plan: planConsume(invocation, given) }
}

/** Returns 0 only if every requested record was printed and, for a group, committed. */
async function consume(
  plan: ConsumePlan,
  { guard, load }: { guard: PatternGuard | null; load: Load | null },
  invocation: Invocation<ConsoleConsumerOption>,
): Promise<number> {
  const printing = await asUncaught(() => loadPrinting(plan, invocation))
  const opened = await open(plan, invocation)
  const { machine, presentation } = invocation
  const { clock } = machine
  const { deadlineMs } = plan
  const beganAt = clock.monotonic()
  const preparing = prepare(plan, { ...printing, ...opened, guard, load }, invocation)
  if (deadlineMs !== undefined && !(await within(clock, deadlineMs, preparing)).ended) {
    const text = `timed out after ${durationText(deadlineMs)}, before the read could begin`
    const [cause] = listLeaderless(opened.consumer.cluster.cache)
    throw new ToolError(cause === undefined ? text : `${text}: ${cause.message}`)
  }
  const read = await preparing
  const cancelDeadline =
    deadlineMs === undefined
      ? () => {}
      : clock.schedule(Math.max(0, beganAt + deadlineMs - clock.monotonic()), () =>
          read.stop('deadline'),
        )
  const verdict = new Verdict(read, plan, invocation)
  let signal = null as Signal | null
  machine.onSignal(
    (received) => {
      signal = received
      read.stop('stopped')
      load?.stop(received)
    },
    () => {
      load?.reportAbandoned()
      verdict.reportCommitted()
    },
  )
  let thrown: unknown
  let failure: LoadFailure | null = null
  try {
    // Always wait for the read to end: until then, the position may be past what stdout has
    // accepted.
    await verdict.judgeEnding(await read.run().finally(cancelDeadline))
  } catch (error) {
    if (!isOwnCommand(machine)) throw error
    thrown = error
  } finally {
    failure = (await load?.finish(read.consumer, read.consumption.writtenCount)) ?? null
    await read.close()
    if (failure === null) verdict.judgeCommits()
    read.summarize()
  }
  // The runner would report it after the closing line, which has to come last.
  const readCode =
    thrown === undefined ? verdict.exitCode : reportError(thrown, { tool: consumeTool, machine })
  const code = signal === null ? (failure?.code ?? readCode) : exitCodeOf[signal]
  if (failure !== null) presentation.warn(failure.text)
  else if (code !== 0) verdict.reportCommitted()
  return code
}

/** Kafka's tool doesn't catch errors before its consumer exists, so Java prints the exception. */
async function asUncaught<T>(work: () => Promise<T>): Promise<T> {
  try {
    return await work()
  } catch (error) {
    throw isException(error) ? uncaught(error) : error
  }
}
