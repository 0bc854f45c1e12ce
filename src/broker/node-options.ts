/** What a broker gets from the process or the simulation that runs it. */

import type { Clock } from '../host/clock.ts'
import type { Disk } from '../host/disk.ts'
import type { Net } from '../host/net.ts'
import type { Random } from '../host/random.ts'
import type { Properties } from '../protocol/configs/effective.ts'
import type { SizedConfigs } from './configs/sized-configs.ts'
import type { Loggers } from './loggers.ts'

export interface Names {
  /** Empty for a name that doesn't resolve. */
  lookUp(name: string): Promise<string[]>
  ownAddresses(): string[] | null
}

export interface Host {
  readonly clock: Clock
  readonly random: Random
  readonly disk: Disk
  readonly net: Net
  /** Absent: every name is an address of its own. */
  readonly loadNames?: () => Promise<Names>
  /** Whether another node is suspended. Absent: the machine does not tell. */
  readonly isPaused?: ((nodeId: number) => boolean) | undefined
}

export interface NodeOptions {
  readonly host: Host
  readonly loggers: Loggers
  /** The properties file with the overrides of the command line. */
  readonly properties: Properties
  /** Absent: the coordinators' topics are created as `properties` says. */
  readonly sizedConfigs?: SizedConfigs | undefined
  /** How many files the logs may keep open. */
  readonly logFilesMax?: number
  /** Whether a file holds disk space back for the metadata log. */
  readonly keepsReserve?: boolean
}
