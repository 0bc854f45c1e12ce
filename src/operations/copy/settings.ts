/** Plans the copy of what a cluster has beside topics and offsets. */

import { KafkaError } from '../../protocol/errors.ts'
import {
  aclChange,
  aclCount,
  configChange,
  differences,
  missingLogins,
  quotaChange,
  quotaText,
  readAcls,
  readBrokerConfigs,
  readGroupConfigs,
  readLogins,
  readQuotas,
  type SettingChange,
  withoutUsual,
} from '../cluster-settings.ts'
import type { Side, Sides } from './sides.ts'

export type SettingsPlan = {
  readonly changes: readonly SettingChange[]
  /** What cannot be copied, and why. Not yet safe for a terminal. */
  readonly leftOut: readonly string[]
}

export type SettingsOptions = {
  /** The groups whose configurations are copied. Null: all. */
  readonly groups: readonly string[] | null
  readonly quotas: boolean
  readonly acls: boolean
  /** Whether to name the passwords and the configurations of brokers, which stay behind. */
  readonly notesRest: boolean
}

/** ACLs come last, because they may take rights from the user who copies. */
export async function planSettings(sides: Sides, options: SettingsOptions): Promise<SettingsPlan> {
  const planner = new Planner(sides)
  await planner.addGroups(options.groups)
  if (options.quotas) await planner.addQuotas()
  if (options.acls) await planner.addAcls()
  if (options.notesRest) {
    await planner.noteBrokers()
    await planner.notePasswords()
  }
  return planner
}

class Planner implements SettingsPlan {
  readonly changes: SettingChange[] = []
  readonly leftOut: string[] = []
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
    const now = await this.#ask(what, this.#target, readGroupConfigs(cluster, [...all.keys()]))
    if (now === undefined) return
    for (const [name, wanted] of all) {
      const change = configChange(
        cluster,
        { type: 'group', name },
        { wanted, present: now.get(name) },
      )
      await this.#add(`the configs of group ${name}`, change)
    }
  }

  async addQuotas(): Promise<void> {
    const { cluster } = this.#target
    const all = await this.#ask('the quotas', this.#source, readQuotas(this.#source.cluster))
    if (!all?.length) return
    const present = await this.#ask('the quotas', this.#target, readQuotas(cluster))
    if (present === undefined) return
    for (const wanted of all)
      await this.#add(quotaText(wanted), quotaChange(cluster, { wanted, present }))
  }

  async addAcls(): Promise<void> {
    const { cluster, name } = this.#target
    const wanted = await this.#ask('the ACLs', this.#source, readAcls(this.#source.cluster))
    if (!wanted?.length) return
    const present = await this.#ask(aclCount(wanted), this.#target, readAcls(cluster))
    if (present === null) this.leftOut.push(`${aclCount(wanted)}: ${name} has no authorizer`)
    const change = present && aclChange(cluster, { wanted, present })
    if (change) this.changes.push(change)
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
    const { cluster, option } = this.#target
    const wanted = await this.#ask('all passwords', this.#source, readLogins(this.#source.cluster))
    const configs = `jackdaw configs${option}`
    for (const { user, command } of await missingLogins(cluster, {
      wanted: wanted ?? [],
      configs,
    })) {
      this.leftOut.push(`the password of ${user}, which cannot be read. To set one: ${command}`)
    }
  }

  async #add(what: string, planned: Promise<SettingChange | null>): Promise<void> {
    const change = await this.#ask(what, this.#target, planned)
    if (change) this.changes.push(change)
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
