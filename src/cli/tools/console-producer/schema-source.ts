/** Encodes the keys and values of the input with the schemas of `--schema` and `--key-schema`. */

import type { Cluster } from '../../../client/cluster.ts'
import { refused, ToolError } from '../../../compat/tool-error.ts'
import type { Input } from '../../../host/stdio.ts'
import { topicNameFault } from '../../../protocol/names.ts'
import { JsonCutter } from '../../../record-input/json-cutter.ts'
import type { Cutter } from '../../../record-input/parts.ts'
import { RecordEncoder } from '../../../registry/client/encode-record.ts'
import { planTargets, type Targets } from '../../../registry/client/targets.ts'
import { findRegistryForWrites } from '../../connect/registry-owner.ts'
import type { Invocation } from '../../run/invocation.ts'
import { checkedInput } from './checked-input.ts'
import type { Source } from './input.ts'
import { replayChunks } from './look-ahead.ts'
import { SchemaCutter } from './reader/schema-cutter.ts'

interface Sending {
  readonly cluster: Cluster
  /** Whether the record comes from the command line. */
  readonly isSingle: boolean
  readonly isHasty: boolean
  readonly recordBytesMax: number
}

export interface Encoding {
  /** If there is a `register`, these records lack their schema IDs and can only be checked. */
  readonly draft: Source
  /** Registers the new schemas, and returns the records to send. */
  readonly register?: () => Promise<Source>
}

/**
 * Nothing is registered or sent before the whole input fits, except from a terminal and with
 * --sync, which send each record at once.
 */
export async function encodeSource(
  given: Source,
  { options, machine, target }: Invocation,
  { cluster, isSingle, isHasty, recordBytesMax }: Sending,
): Promise<Encoding> {
  const value = { schema: options.text('schema'), message: options.text('message') }
  const key = { schema: options.text('key-schema'), message: options.text('key-message') }
  const registry = await findRegistryForWrites(cluster, target.options, machine)
  if (registry === null) {
    const option = options.has('schema') ? '--schema' : '--key-schema'
    throw refused(`${option} requires a schema registry: add --registry URL`)
  }
  const topic = options.text('topic')!
  const nameFault = topicNameFault(topic)
  if (nameFault !== null) throw new ToolError(nameFault)
  const plan = await planTargets(registry, topic, { key, value }, { needsHistory: !isSingle })
  const createCutter = (targets: Targets) =>
    new SchemaCutter(given.makeCutter(recordBytesMax), new RecordEncoder(targets))
  if (isHasty && !isSingle) {
    const targets = await plan.register()
    return { draft: { ...given, makeCutter: () => createCutter(targets) } }
  }
  if (!plan.isNew) return { draft: await encodeAll(given.input, createCutter(plan.draft)) }
  const { input, replay } = recordInput(given.input)
  return {
    draft: await encodeAll(input, createCutter(plan.draft)),
    register: async () => encodeAll(replay(), createCutter(await plan.register())),
  }
}

async function encodeAll(input: Source['input'], cutter: Cutter): Promise<Source> {
  return {
    input: await checkedInput(input, cutter),
    makeCutter: () => new JsonCutter(),
    isJson: true,
  }
}

/** Keeps a copy of the input, so that it can be read a second time. */
function recordInput(source: Input): { input: Input; replay: () => Input } {
  const chunks: Uint8Array[] = []
  let ending: Error | undefined
  const input: Input = {
    isTerminal: false,
    start: ({ chunk, end }) =>
      source.start({
        chunk(bytes) {
          chunks.push(Buffer.from(bytes))
          chunk(bytes)
        },
        end(cause) {
          ending = cause
          end(cause)
        },
      }),
    pause: () => source.pause(),
    resume: () => source.resume(),
  }
  return { input, replay: () => replayChunks(chunks, ending) }
}
