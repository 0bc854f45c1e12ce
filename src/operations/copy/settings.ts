/** Plans the copy of what a cluster has beside topics and offsets. */

import { formatCommand } from '../../inspect/connect-options.ts'
import { clusterResource } from '../../protocol/acls.ts'
import { KafkaError } from '../../protocol/errors.ts'
import {
  configChange,
  differences,
  missingLogins,
  quotaChange,
  quotaText,
  readBrokerConfigs,
  readGroupConfigs,
  readLogins,
  readQuotas,
  type SettingChange,
  withoutUsual,
} from '../cluster-settings.ts'
import type { Need } from './access-rules.ts'
import type { Side, Sides } from './sides.ts'

export type SettingsPlan = {
  readonly changes: readonly SettingChange[]
  /** The permissions that the changes require in the target. */
  readonly needs: readonly Need[]
  /** What cannot be copied, and why. Not yet safe for a terminal. */
  readonly leftOut: readonly string[]
  /** The part of `leftOut` that the source has and the target refuses, which fails the copy. */
  readonly refused: readonly string[]
}

export type SettingsOptions = {
  /** The groups whose configurations are copied. Null: all. */
  readonly groups: readonly string[] | null
  readonly quotas: boolean
  /** Whether to name the passwords and the configurations of brokers, which stay behind. */
  readonly notesRest: boolean
}

export async function planSettings(sides: Sides, options: SettingsOptions): Promise<SettingsPlan> {
  const planner = new Planner(sides)
  await planner.addGroups(options.groups)
  if (options.quotas) await planner.addQuotas()
  if (options.notesRest) {
    await planner.noteBrokers()
    await planner.notePasswords()
  }
  return planner
}

class Planner implements SettingsPlan {
  readonly changes: SettingChange[] = []
  readonly needs: Need[] = []
  readonly leftOut: string[] = []
  readonly refused: string[] = []
  readonly #source: Side
  readonly #target: Side

  constructor({ source, target }: Sides) {
    this.#source = source
    this.#target = target
  }

  async addGroups(groups: SettingsOptions['groups']): Promise<void> {
    const what = 'the group configs'
    const { cluster } = this.#target
    const all = await this.#ask(what, this.#source, readGroupConfigs(this.#source.cluster, groups))
    if (!all?.size) return
    const now = await this.#askTarget(what, readGroupConfigs(cluster, [...all.keys()]))
    if (now === undefined) return
    for (const [name, wanted] of all) {
      const change = configChange(
        cluster,
        { type: 'group', name },
        { wanted, present: now.get(name) },
      )
      await this.#add(`the configs of group ${name}`, change, { type: 'GROUP', name })
    }
  }

  async addQuotas(): Promise<void> {
    const { cluster } = this.#target
    const all = await this.#ask('the quotas', this.#source, readQuotas(this.#source.cluster))
    if (!all?.length) return
    const present = await this.#askTarget('the quotas', readQuotas(cluster))
    if (present === undefined) return
    for (const wanted of all)
      await this.#add(quotaText(wanted), quotaChange(cluster, { wanted, present }), {
        type: 'CLUSTER',
        name: clusterResource,
      })
  }

  /** They would also change the target's own topics and clients. */
  async noteBrokers(): Promise<void> {
    const what = 'the cluster-wide broker configs'
    const all = await this.#ask(what, this.#source, readBrokerConfigs(this.#source.cluster))
    const wanted = withoutUsual(all ?? new Map())
    if (wanted.size === 0) return
    const present = await this.#ask(what, this.#target, readBrokerConfigs(this.#target.cluster))
    const { text } = differences(wanted, present ?? wanted)
    if (text !== '') this.leftOut.push(`${what}: ${text}`)
  }

  async notePasswords(): Promise<void> {
    const { cluster, connect } = this.#target
    const wanted = await this.#ask('all passwords', this.#source, readLogins(this.#source.cluster))
    const suggest = (words: readonly string[]) => formatCommand(words, connect)
    for (const { user, command } of await missingLogins(cluster, {
      wanted: wanted ?? [],
      suggest,
    })) {
      this.leftOut.push(`the password of ${user}, which cannot be read. To set one: ${command}`)
    }
  }

  async #add(
    what: string,
    planned: Promise<SettingChange | null>,
    resource: Omit<Need, 'operation'>,
  ): Promise<void> {
    const change = await this.#askTarget(what, planned)
    if (!change) return
    this.changes.push(change)
    this.needs.push({ ...resource, operation: 'ALTER_CONFIGS' })
  }

  /** Asks the target about something that can't be copied without its answer. */
  async #askTarget<T>(what: string, answer: Promise<T>): Promise<T | undefined> {
    const value = await this.#ask(what, this.#target, answer)
    if (value === undefined) this.refused.push(this.leftOut.at(-1)!)
    return value
  }

  /** Undefined if the cluster refuses. The rest is copied all the same. */
  async #ask<T>(what: string, { name }: Side, answer: Promise<T>): Promise<T | undefined> {
    try {
      return await answer
    } catch (error) {
      if (!(error instanceof KafkaError) || error.fate !== 'final') throw error
      this.leftOut.push(`${what}: ${name} returned an error: ${error.message}`)
      return undefined
    }
  }
}
