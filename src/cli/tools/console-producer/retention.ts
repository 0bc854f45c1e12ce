/**
 * Warns of records that are older than the topic's retention time. The broker accepts them, but
 * deletes them at one of its next checks.
 */

import { durationText } from '../../../base/duration.ts'
import { momentText } from '../../../base/moment.ts'
import { type ConfigEntry, describeConfigs } from '../../../client/admin/configs.ts'
import type { Cluster } from '../../../client/cluster.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { commandName, type Machine } from '../../run/machine.ts'

interface Written {
  readonly tool: string
  readonly cluster: Cluster
  /** The options that connect the suggested command to this cluster. */
  readonly clusterOptions: string
  readonly topic: string
  readonly machine: Machine
}

/** Prints the warning once. */
export class RetentionWarning {
  readonly #written: Written
  #oldest = Number.POSITIVE_INFINITY
  #retentionMs: Promise<number> | null = null
  #checked: Promise<void> = Promise.resolve()
  #isWarned = false

  constructor(written: Written) {
    this.#written = written
  }

  /** Notes the timestamps of records. A negative one means that the producer sets the time. */
  note(timestamps: Float64Array, count: number): void {
    let oldest = this.#oldest
    for (let i = 0; i < count; i++) {
      if (timestamps[i]! >= 0 && timestamps[i]! < oldest) oldest = timestamps[i]!
    }
    if (oldest === this.#oldest || this.#isWarned) return
    this.#oldest = oldest
    this.#retentionMs ??= readRetention(this.#written)
    this.#checked = this.#retentionMs.then((retentionMs) => this.#check(retentionMs))
  }

  /** Wait for this before the cluster is closed. */
  finish(): Promise<void> {
    return this.#checked
  }

  #check(retentionMs: number): void {
    const { tool, topic, clusterOptions, machine } = this.#written
    if (this.#isWarned || machine.clock.now() - this.#oldest <= retentionMs) return
    this.#isWarned = true
    machine.stderr.write(
      `${commandName(tool, machine)}: the topic ${topic} deletes records after ` +
        `${durationText(retentionMs)} (retention.ms), and some of these are from ` +
        `${momentText(this.#oldest)}. To keep them, run:\n` +
        `  ${machine.commands.of('configs')} ${clusterOptions}--alter --topic ${topic} ` +
        '--add-config retention.ms=-1\n',
    )
  }
}

/**
 * Infinity if the topic never deletes records because of their age, or if the broker does not
 * report it.
 */
async function readRetention({ cluster, topic }: Written): Promise<number> {
  const names = ['retention.ms', 'cleanup.policy', 'message.timestamp.type']
  const resource = { type: 'topic', name: topic } as const
  let entries: readonly ConfigEntry[]
  try {
    const result = (await describeConfigs(cluster, [resource], { names })).get(resource)
    entries = result?.ok ? result.value : []
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    entries = []
  }
  const configOf = (name: string) => entries.find((each) => each.name === name)?.value ?? ''
  const deletes = configOf('cleanup.policy').includes('delete')
  const retentionMs = Number(configOf('retention.ms') || -1)
  const isOwnTime = configOf('message.timestamp.type') !== 'LogAppendTime'
  return deletes && isOwnTime && retentionMs >= 0 ? retentionMs : Number.POSITIVE_INFINITY
}
