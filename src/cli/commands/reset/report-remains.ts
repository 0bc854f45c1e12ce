/** Tells the user what a reset has left. */
import { relative, sep } from 'node:path'
import { joinSome } from '../../../base/format.ts'
import { terminalText } from '../../../base/terminal-text.ts'
import { describeKeptRecords } from '../../../cluster/own-files.ts'
import type { Remains } from '../../../cluster/remove-cluster.ts'
import { warnAboutData } from '../../output/data-warning.ts'
import { printProblem } from '../../output/messages.ts'
import type { Context } from '../../run/context.ts'

const command = 'jackdaw reset'

export function reportRemains(
  { machine, home }: Context,
  { records, closed, links, left, obstacles }: Remains,
): void {
  const tell = (text: string) => printProblem(machine, command, terminalText(text))
  const list = (paths: readonly string[]) =>
    joinSome(
      paths.map((path) => (path.startsWith(home.root + sep) ? relative(home.root, path) : path)),
    )
  if (left.length > 0) tell(`kept what it can't identify as the cluster's: ${list(left)}`)
  for (const { path, target } of links)
    tell(`removed only the link ${list([path])}, so its files remain in ${target}`)
  if (records.length > 0) warnAboutData(machine, command, ...describeKeptRecords(records))
  if (closed.length > 0)
    warnAboutData(
      machine,
      command,
      describeKeptRecords(closed)[0],
      'Delete them as a user who may.',
    )
  if (obstacles.length > 0)
    tell(`before you start another cluster in ${home.root}, move ${list(obstacles)} away`)
}
