/**
 * Security settings that remember which of them were read. Whatever nobody has read by the end is
 * refused, so a setting can't be ignored by accident.
 */
import { configError, illegalArgument } from '../../../../compat/exceptions.ts'
import { commonClientConfigs } from '../../../../protocol/configs/client.ts'
import type { ValueOfConfig } from '../../../../protocol/configs.ts'
import { KafkaError } from '../../../../protocol/errors.ts'
import { parseJaas } from '../../../../security/jaas.ts'
import { describeOption } from '../../../../security/jaas-options.ts'
import { ClientConfigs } from '../client-configs.ts'

type Table = typeof commonClientConfigs

/** Names and their values, such as the options of `sasl.jaas.config`. */
export class GivenOptions {
  readonly #values: ReadonlyMap<string, string>
  readonly #unread: Set<string>

  constructor(values: ReadonlyMap<string, string>) {
    this.#values = values
    this.#unread = new Set([...values.keys()].filter((name) => values.get(name) !== ''))
  }

  /** Doesn't count as reading. */
  peek(name: string): string | undefined {
    return this.#values.get(name)
  }

  take(name: string): string | undefined {
    this.#unread.delete(name)
    return this.#values.get(name)
  }

  takeAll(pattern: RegExp): Map<string, string> {
    const names = [...this.#values.keys()].filter((name) => pattern.test(name))
    return new Map(names.map((name) => [name, this.take(name)!]))
  }

  unread(): string[] {
    return [...this.#unread]
  }

  /** The unread JAAS options, as a message may name them. */
  describeUnread(): string[] {
    const names = [...this.#values.keys()]
    return this.unread().map((name) => describeOption(name, names.slice(0, names.indexOf(name))))
  }
}

export class GivenSettings extends GivenOptions {
  readonly #configs: ClientConfigs<Table>
  #jaas: { readonly module: string | null; readonly options: GivenOptions } | undefined

  constructor(properties: ReadonlyMap<string, string>) {
    super(properties)
    this.#configs = new ClientConfigs(commonClientConfigs, properties)
  }

  /** The parsed value of one of Kafka's settings, or its default. */
  get<N extends keyof Table>(name: N): ValueOfConfig<Table[N]> {
    this.take(name)
    return this.#configs.get(name)
  }

  /** Without `sasl.jaas.config`, the module is null and there are no options. */
  get jaas(): { readonly module: string | null; readonly options: GivenOptions } {
    if (this.#jaas !== undefined) return this.#jaas
    const text = this.get('sasl.jaas.config')
    const entry = text === null ? null : translateErrors(illegalArgument, () => parseJaas(text))
    const options = new GivenOptions(entry?.options ?? new Map())
    this.#jaas = { module: entry?.loginModule ?? null, options }
    return this.#jaas
  }

  /** Reads a class name only if it is one of these, whose behaviour the caller implements. */
  acceptClass(name: string, classes: RegExp): boolean {
    const isAccepted = classes.test(this.peek(name)?.trim() ?? '')
    if (isAccepted) this.take(name)
    return isAccepted
  }

  /** Throws for the unread settings that `isRelevant` selects, and for unread JAAS options. */
  refuseUnread(isRelevant: (name: string) => boolean, describe: (name: string) => string): void {
    const options = this.#jaas?.options.describeUnread() ?? []
    const names = [
      ...this.unread()
        .filter((name) => isRelevant(name) && !this.#isDefault(name))
        .map(describe),
      ...options.map((option) => `${option} in sasl.jaas.config`),
    ]
    if (names.length === 0) return
    const [is, it] = names.length === 1 ? ['is', 'it'] : ['are', 'them']
    throw configError(
      `${names.join(', ')} ${is} not supported together with the other security settings, and ignoring ${it} could change who you log in as or what is checked; remove ${it} to connect anyway`,
    )
  }

  #isDefault(name: string): boolean {
    if (!Object.hasOwn(commonClientConfigs, name)) return false
    const known = name as keyof Table
    return String(this.#configs.get(known)) === String(commonClientConfigs[known].default)
  }
}

/** Turns the error of a shared function into the exception that Kafka's clients throw. */
export function translateErrors<T>(exception: (message: string) => Error, run: () => T): T {
  try {
    return run()
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    throw exception(error.message)
  }
}
