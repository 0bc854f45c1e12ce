/** `jackdaw why GROUP --timeline`: prints what the brokers saw each member do. */
import { terminalText } from '../../../base/terminal-text.ts'
import { UserError } from '../../../base/user-error.ts'
import type { ConnectOptions } from '../../../inspect/connect-options.ts'
import { listLaneLines } from '../../../inspect/why/lane-lines.ts'
import { readLanes } from '../../../inspect/why/lanes.ts'
import { padToWidth, widthOf } from '../../output/characters.ts'
import { colours } from '../../output/colours.ts'
import { jsonLine } from '../../output/json.ts'
import { getWidth, wrapProse } from '../../output/prose.ts'
import { formatTime } from '../../output/times.ts'
import type { Context } from '../../run/context.ts'
import { withExaminedCluster } from './connect.ts'

/** With less room beside the names, each event starts on a line of its own. */
const textWidthMin = 30

/** Exits with 1 if there is nothing to show. */
export async function printTimeline(
  { machine }: Context,
  group: string | undefined,
  { json = false, ...options }: ConnectOptions & { readonly json?: boolean },
): Promise<number> {
  if (group === undefined)
    throw new UserError('--timeline requires a group: "jackdaw why GROUP --timeline"')
  const lanes = await withExaminedCluster(machine, options, (cluster) => readLanes(cluster, group))
  const exitCode = lanes.lanes.length === 0 ? 1 : 0
  if (json) {
    machine.stdout.write(jsonLine({ version: 1, group, ...lanes }))
    return exitCode
  }
  const colour = colours(machine)
  const lines = listLaneLines(lanes).map((line) => ({ ...line, who: terminalText(line.who) }))
  const width = lines.reduce((most, { who }) => Math.max(most, widthOf(who)), 0)
  for (const { at, who, kind, text } of lines) {
    const paint = kind === 'error' || kind === 'removed' ? colour.red : (plain: string) => plain
    const time = formatTime(at, machine, { hasMs: true })
    const lead = `${colour.dim(time)}  ${padToWidth(who, width)}`
    const leadWidth = time.length + 2 + width + 2
    const room = getWidth(machine.stdout) - leadWidth
    const isBeside = room >= textWidthMin
    const margin = ' '.repeat(isBeside ? leadWidth : 2)
    const parts = wrapProse(terminalText(text), getWidth(machine.stdout) - margin.length)
    const body = parts.map((part) => paint(part)).join(`\n${margin}`)
    machine.stdout.write(isBeside ? `${lead}  ${body}\n` : `${lead.trimEnd()}\n${margin}${body}\n`)
  }
  const isEmpty = lines.length === 0 && lanes.missing.length === 0
  const remarks = isEmpty
    ? [`The brokers have seen no client of a group named ${group}.`]
    : lanes.missing
  for (const remark of remarks) machine.stderr.write(`${terminalText(remark)}\n`)
  return exitCode
}
