/** The values that the tables of all kinds of groups have in common. */
import { exactText } from '../../../base/format.ts'
import { trimHost } from '../../../base/host-name.ts'
import { shows } from '../../output/display.ts'
import { type Cell, toned } from '../../output/sheet.ts'
import type { Machine } from '../../run/machine.ts'

export const toLagCell = (lag: bigint): Cell => toned(String(lag), lag === 0n ? 'good' : 'warning')

/** A number outside a table's `count` columns. Only a terminal gets its digits in groups. */
export const formatCount = (count: bigint, machine: Machine): string =>
  shows('layout', machine) ? exactText(count) : String(count)

/** Brokers write a host as Java does, `/127.0.0.1`. A pipe keeps the slash. */
export const formatHost = (host: string, machine: Machine): string =>
  shows('layout', machine) ? trimHost(host) : host
