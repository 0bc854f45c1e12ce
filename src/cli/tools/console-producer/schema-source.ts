/** Finds or registers the schemas of `--schema` and `--key-schema`, and encodes the input. */

import { assert } from '../../../base/assert.ts'
import { int32At } from '../../../base/bytes.ts'
import { refused, ToolError } from '../../../compat/tool-error.ts'
import { type Slices, spanWidth } from '../../../protocol/batch/spans.ts'
import { topicNameFault } from '../../../protocol/names.ts'
import type { HeldGroup } from '../../../record-input/groups.ts'
import {
  createEncodingAdvice,
  createParser,
  type Parser,
  type ParserSetup,
} from '../../../record-input/parser.ts'
import { type Side, writePrefix } from '../../../registry/client/frames.ts'
import { planTargets, type Targets } from '../../../registry/client/targets.ts'
import { findRegistryForWrites } from '../../connect/registry-owner.ts'
import type { Invocation } from '../../run/invocation.ts'
import type { ConsoleProducerOption } from './declaration.ts'
import type { FirstWait } from './first-wait.ts'
import type { ProducePlan } from './plan.ts'
import { createSchemaSteps } from './schema-steps.ts'

/** Schemas that aren't registered yet. Their records lack an ID, and can only be checked. */
export interface Draft {
  /** Whether a record so far lacks more than the ID, so that it has to be encoded again. */
  needsRegistration(): boolean
  /** Gives these records their IDs. The parser encodes all later ones completely. */
  register(held: readonly HeldGroup[]): Promise<void>
}

/** Changes nothing in the registry. */
export async function createSchemaParser(
  setup: ParserSetup,
  job: {
    plan: ProducePlan
    invocation: Invocation<ConsoleProducerOption>
    wait: FirstWait
  },
): Promise<{ parser: Parser; draft?: Draft }> {
  const { options, machine, target, presentation } = job.invocation
  const { wait } = job
  const { topic, input: request } = job.plan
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
  const plan = await planTargets(
    registry,
    topic,
    { key, value },
    { needsHistory: request.origin === 'stream', warn: presentation.warn },
  )
  // A format replaces the schema that the topic's subject would imply.
  const applyFormats = ({ key, value }: Targets): Targets => ({
    key: request.keyFormat === undefined ? key : { ...key, schema: undefined },
    value: request.valueFormat === undefined ? value : { ...value, schema: undefined },
  })
  const advice = createEncodingAdvice(setup)
  const schema = createSchemaSteps(applyFormats(plan.draft), setup.onDoubt, advice)
  const parser = await createParser({ ...setup, schema })
  if (!plan.isNew) return { parser }
  const draft: Draft = {
    needsRegistration: () => schema.encoder.needsRegistration,
    async register(held) {
      const targets = await plan.register()
      schema.encoder.retarget(applyFormats(targets))
      for (const side of ['key', 'value'] as const) {
        if (plan.draft[side].claimedIds === undefined) continue
        for (const { slices } of held) setSchemaId(slices, side, targets[side].schema!.id)
      }
    },
  }
  return { parser, draft }
}

function setSchemaId({ source, spans, count }: Slices, side: Side, id: number): void {
  for (let i = 0; i < count; i++) {
    const start = spans[i * spanWidth + (side === 'key' ? 0 : 2)]!
    if (start < 0) continue
    assert(source[start] === 0 && int32At(source, start + 1) === 0, 'the part has no draft ID')
    writePrefix(source, start, id)
  }
}
