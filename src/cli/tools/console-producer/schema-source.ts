/** Finds or registers the schemas of `--schema` and `--key-schema`, and encodes the input. */

import { assert } from '../../../base/assert.ts'
import { int32At } from '../../../base/bytes.ts'
import { Slabs } from '../../../base/slabs.ts'
import { refused, ToolError } from '../../../compat/tool-error.ts'
import { LookAhead, replayChunks } from '../../../host/look-ahead.ts'
import type { Input } from '../../../host/stdio.ts'
import { type Slices, spanWidth } from '../../../protocol/batch/spans.ts'
import { topicNameFault } from '../../../protocol/names.ts'
import {
  createEncodingAdvice,
  createParser,
  type ParserSetup,
} from '../../../record-input/parser.ts'
import { type Side, writePrefix } from '../../../registry/client/frames.ts'
import { planTargets, type Targets } from '../../../registry/client/targets.ts'
import { findRegistryForWrites } from '../../connect/registry-owner.ts'
import type { Invocation } from '../../run/invocation.ts'
import type { ConsoleProducerOption } from './declaration.ts'
import type { FirstWait } from './first-wait.ts'
import { pacedHeadBytes } from './head.ts'
import { checkRecords, holdRecords } from './held-records.ts'
import type { ProducePlan } from './plan.ts'
import { createSchemaSteps } from './schema-steps.ts'
import type { Source } from './source.ts'

export interface Encoding {
  /** If there is a `register`, these records lack their schema IDs and can only be checked. */
  readonly source: Source
  /** Registers the new schemas, and returns the records to send. */
  readonly register?: () => Promise<Source>
}

/**
 * Nothing is registered or sent before the whole input fits, except from a terminal and with
 * --sync or --rate, which send the records as they come. --rate checks those that have arrived.
 */
export async function encodeSource(
  given: Input,
  setup: ParserSetup,
  job: {
    plan: ProducePlan
    invocation: Invocation<ConsoleProducerOption>
    wait: FirstWait
    recordBytesMax: number
  },
): Promise<Encoding> {
  const { options, machine, target, presentation } = job.invocation
  const { wait, recordBytesMax } = job
  const { topic, input: request, isTyped, isSync, rate } = job.plan
  const value = { schema: options.text('schema'), message: options.text('message') }
  const key = { schema: options.text('key-schema'), message: options.text('key-message') }
  const registry = await findRegistryForWrites(wait.cluster, target.options, machine, {
    readBrokers: () => wait.readMetadata([]),
  })
  if (registry === null) {
    const option = options.has('schema') ? '--schema' : '--key-schema'
    throw refused(`${option} requires a schema registry: add --registry URL`)
  }
  const nameFault = topicNameFault(topic)
  if (nameFault !== null) throw new ToolError(nameFault)
  const isSingle = request.origin !== 'stream'
  const plan = await planTargets(
    registry,
    topic,
    { key, value },
    { needsHistory: !isSingle, warn: presentation.warn },
  )
  const encode = async (input: Input, targets: Targets, { onDoubt } = setup) => {
    // A format replaces the schema that the topic's subject would imply.
    const choose = (side: Side) =>
      request[`${side}Format`] === undefined
        ? targets[side]
        : { ...targets[side], schema: undefined }
    const schema = createSchemaSteps(
      { key: choose('key'), value: choose('value') },
      onDoubt,
      createEncodingAdvice(setup),
    )
    const source: Source = { ...(await createParser({ ...setup, onDoubt, schema })), input }
    return { source, encoder: schema.encoder }
  }
  if ((isTyped || isSync || rate !== undefined) && !isSingle) {
    if (plan.isNew && !isTyped && rate !== undefined && given instanceof LookAhead) {
      const { source } = await encode(given, plan.draft, { ...setup, onDoubt() {} })
      checkRecords(source, await given.holdArrived(pacedHeadBytes))
    }
    return { source: (await encode(given, await plan.register())).source }
  }
  const encodeAll = async (input: Input, targets: Targets) =>
    holdRecords((await encode(input, targets)).source, recordBytesMax)
  if (!plan.isNew) return { source: await encodeAll(given, plan.draft) }
  const { input, replay } = recordInput(given)
  const draft = await encode(input, plan.draft)
  const source = await holdRecords(draft.source, recordBytesMax)
  return {
    source,
    async register() {
      const targets = await plan.register()
      if (draft.encoder.needsRegistration) return encodeAll(replay(), targets)
      for (const side of ['key', 'value'] as const) {
        if (plan.draft[side].claimedIds === undefined) continue
        for (const { slices } of source.held!) setSchemaId(slices, side, targets[side].schema!.id)
      }
      return source
    },
  }
}

function setSchemaId({ source, spans, count }: Slices, side: Side, id: number): void {
  for (let i = 0; i < count; i++) {
    const start = spans[i * spanWidth + (side === 'key' ? 0 : 2)]!
    if (start < 0) continue
    assert(source[start] === 0 && int32At(source, start + 1) === 0, 'the part has no draft ID')
    writePrefix(source, start, id)
  }
}

/** Keeps a copy of the input, so that it can be read a second time. */
function recordInput(source: Input): { input: Input; replay: () => Input } {
  const chunks: Uint8Array[] = []
  const slabs = new Slabs()
  let ending: Error | undefined
  const input: Input = {
    isTerminal: false,
    start: ({ chunk, end }) =>
      source.start({
        chunk(bytes) {
          chunks.push(slabs.copy(bytes))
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
