import { durationText } from '../../../base/duration.ts'
import { listLeaderless } from '../../../client/unavailable.ts'
import { within } from '../../../client/within.ts'
import { isException } from '../../../compat/exceptions.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import type { Cancel } from '../../../host/clock.ts'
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
import type { Load } from './load.ts'
import { type ConsumePlan, planConsume } from './plan.ts'
import { loadPrinting, open, prepare, type Read, reports } from './prepare.ts'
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
  const { machine, presentation } = invocation
  const { read, cancelDeadline } = await prepareInTime(plan, { guard, load }, invocation)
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
  // Always wait for the read to end: until then, the position may be past what stdout has accepted.
  const fault = await read
    .run()
    .finally(cancelDeadline)
    .then((ending) => verdict.judgeEnding(ending))
    .then(
      () => null,
      (error: unknown) => ({ error }),
    )
  // The records before a fault are loaded and committed too.
  const failure = (await load?.finish(read.consumer, read.consumption.writtenCount)) ?? null
  await read.close()
  if (failure === null) verdict.judgeCommits()
  read.summarize()
  if (fault !== null && !isOwnCommand(machine)) throw fault.error

  // Each step overrides the code of the one before. The runner would report a fault after the
  // closing line, which has to come last.
  let code =
    fault === null ? verdict.exitCode : reportError(fault.error, { tool: consumeTool, machine })
  if (failure !== null) code = failure.code
  if (signal !== null) code = exitCodeOf[signal]
  if (failure !== null) presentation.warn(failure.text)
  else if (code !== 0) verdict.reportCommitted()
  return code
}

/** `--timeout` limits the preparation, and what is left of it stops the read. */
async function prepareInTime(
  plan: ConsumePlan,
  parts: { guard: PatternGuard | null; load: Load | null },
  invocation: Invocation<ConsoleConsumerOption>,
): Promise<{ read: Read; cancelDeadline: Cancel }> {
  const printing = await asUncaught(() => loadPrinting(plan, invocation))
  const opened = await open(plan, invocation)
  const { clock } = invocation.machine
  const { deadlineMs } = plan
  const beganAt = clock.monotonic()
  const preparing = prepare(plan, { ...printing, ...opened, ...parts }, invocation)
  if (deadlineMs === undefined) return { read: await preparing, cancelDeadline: () => {} }
  if (!(await within(clock, deadlineMs, preparing)).ended) {
    const text = `timed out after ${durationText(deadlineMs)}, before the read could begin`
    const [cause] = listLeaderless(opened.consumer.cluster.cache)
    throw new ToolError(cause === undefined ? text : `${text}: ${cause.message}`)
  }
  const read = await preparing
  const leftMs = Math.max(0, beganAt + deadlineMs - clock.monotonic())
  return { read, cancelDeadline: clock.schedule(leftMs, () => read.stop('deadline')) }
}

/** Kafka's tool doesn't catch errors before its consumer exists, so Java prints the exception. */
async function asUncaught<T>(work: () => Promise<T>): Promise<T> {
  try {
    return await work()
  } catch (error) {
    throw isException(error) ? uncaught(error) : error
  }
}
