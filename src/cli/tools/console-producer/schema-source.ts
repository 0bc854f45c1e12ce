/** Encodes the keys and values of the input with the schemas of `--schema` and `--key-schema`. */
import { refused, ToolError } from '../../../compat/tool-error.ts'
import { topicNameFault } from '../../../protocol/names.ts'
import { JsonCutter } from '../../../record-input/json-cutter.ts'
import type { Cutter } from '../../../record-input/parts.ts'
import { RecordEncoder } from '../../../registry/client/encode-record.ts'
import { planTargets, type Targets } from '../../../registry/client/targets.ts'
import { findRegistryOfRecords } from '../../connect/find-registry.ts'
import { recordsOptions } from '../../connect/records-options.ts'
import type { Options } from '../../options/options.ts'
import type { Machine } from '../../run/machine.ts'
import { checkedInput } from './checked-input.ts'
import type { Source } from './input.ts'
import { replayChunks } from './look-ahead.ts'
import { SchemaCutter } from './reader/schema-cutter.ts'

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
  options: Options,
  {
    isSingle,
    recordBytesMax,
    machine,
  }: { isSingle: boolean; recordBytesMax: number; machine: Machine },
): Promise<Encoding> {
  const value = { schema: options.text('schema'), message: options.text('message') }
  const key = { schema: options.text('key-schema'), message: options.text('key-message') }
  const registry = await findRegistryOfRecords(recordsOptions(options), machine)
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
  if (given.input.isTerminal || (options.has('sync') && !isSingle)) {
    const targets = await plan.register()
    return { draft: { ...given, makeCutter: () => createCutter(targets) } }
  }
  if (!plan.isNew) return { draft: await encodeAll(given.input, createCutter(plan.draft)) }
  const chunks: Uint8Array[] = []
  return {
    draft: await encodeAll(given.input, copyChunks(createCutter(plan.draft), chunks)),
    register: async () => encodeAll(replayChunks(chunks), createCutter(await plan.register())),
  }
}

async function encodeAll(input: Source['input'], cutter: Cutter): Promise<Source> {
  return {
    input: await checkedInput(input, cutter),
    makeCutter: () => new JsonCutter(),
    isJson: true,
  }
}

function copyChunks(cutter: Cutter, copies: Uint8Array[]): Cutter {
  return {
    push(chunk) {
      copies.push(Buffer.from(chunk))
      return cutter.push(chunk)
    },
    finish: () => cutter.finish(),
  }
}
