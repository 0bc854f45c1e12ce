/** The cluster that a command addresses: its brokers, route, credentials and schema registry. */

import type { ConnectOptions } from '../../inspect/connect-options.ts'
import type { ToolOption } from '../option-names.ts'
import type { Options } from '../options/options.ts'
import type { Machine } from '../run/machine.ts'
import { findServer, type Server } from './server.ts'

/** Everything on a command line that selects a cluster or its registry. */
export interface TargetOptions extends ConnectOptions {
  readonly registry?: string
  readonly commandProperties?: readonly string[]
  /** The properties of a reader or formatter, which can name the registry. */
  readonly properties?: ReadonlyMap<string, string>
}

export interface Target {
  /** The brokers, with the route, the credentials and the read-only flag of their profile. */
  readonly server: Server
  /** `find-registry.ts` opens the registry from these, if the command turns out to need it. */
  readonly options: TargetOptions
}

export async function findTarget(options: Options, machine: Machine): Promise<Target> {
  return { server: await findServer(options, machine), options: readTargetOptions(options) }
}

const configOptions = [
  'command-config',
  'consumer.config',
  'producer.config',
  'consumer-config',
] as const
const propertyOptions = ['command-property', 'consumer-property', 'producer-property'] as const

/** A repeated option is an error, which the tool reports in the same order as Kafka's. */
export function readTargetOptions(options: Options): TargetOptions {
  const readFirst = (...names: readonly ToolOption[]) =>
    names.flatMap((name) => options.all(name))[0]
  const texts = {
    home: readFirst('home'),
    cluster: readFirst('profile', 'cluster'),
    bootstrapServer: readFirst('bootstrap-server'),
    bootstrapController: readFirst('bootstrap-controller'),
    commandConfig: readFirst(...configOptions),
    registry: options.text('registry'),
  }
  return {
    ...Object.fromEntries(Object.entries(texts).filter(([, text]) => text !== undefined)),
    allowWrites: options.has('allow-writes'),
    commandProperties: propertyOptions.flatMap((name) => options.all(name)),
  }
}
