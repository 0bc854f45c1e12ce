import { chosenForm, isScreen } from '../../output/form.ts'
import { plainLines } from '../../output/kafka-tables.ts'
import type { Run } from '../requests.ts'
import type { GroupTarget } from './scenarios.ts'

/** Kafka's table of new offsets. */
export function plainPlan(offsets: readonly GroupTarget[]): string {
  const lines = plainLines(offsets, [
    ['GROUP', { min: 15 }, ({ group }) => group],
    ['TOPIC', { min: 15 }, ({ topic }) => topic],
    ['PARTITION', 10, ({ partition }) => partition],
    ['NEW-OFFSET', 0, ({ offset }) => offset],
  ])
  return `\n${lines.join('\n')}\n`
}

/**
 * What a terminal shows instead, or null for any other reader. It reads the current offsets, so
 * call it before the commit, and print it afterwards.
 */
export async function preparePreview(
  plan: readonly GroupTarget[],
  run: Run,
  { isShared = false } = {},
): Promise<string | null> {
  const { options, admin, machine } = run
  if (options.has('export') || !isScreen(chosenForm(options, machine), machine)) return null
  const { formatPreview, measurePlan } = await import('./preview.ts')
  return formatPreview(await measurePlan(admin.cluster, plan, { isShared }), run)
}
