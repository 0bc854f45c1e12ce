import { configError } from '../../../compat/exceptions.ts'
import type { commonClientConfigs } from '../../../protocol/configs/client.ts'
import {
  type Config,
  type Configs,
  type ConfigValue,
  parseConfig,
  type ValueOfConfig,
} from '../../../protocol/configs.ts'
import { isLibrdkafkaName, relaxLibrdkafkaTuning } from './librdkafka-settings.ts'

/** The configurations that all clients share. */
export type CommonConfigs = typeof commonClientConfigs & {
  readonly 'client.id': {
    readonly name: string
  } & (typeof commonClientConfigs)['client.dns.lookup']
}

/**
 * The configurations of a client. The constructor parses and validates the known ones, with Kafka's
 * error messages. Like Kafka's clients, it ignores unknown ones.
 */
export class ClientConfigs<C extends Configs> {
  readonly properties: ReadonlyMap<string, string>
  readonly #table: C
  readonly #values = new Map<string, ConfigValue>()

  constructor(table: C, properties: ReadonlyMap<string, string>) {
    this.#table = table
    this.properties = relaxLibrdkafkaTuning(properties)
    for (const config of Object.values(table)) {
      const text = this.properties.get(config.name)
      if (text === undefined) continue
      const parsed = parseConfig<ConfigValue>(config, text)
      if (!parsed.ok) throw configError(parsed.message)
      ensureKnownClass(config, parsed.value)
      this.#values.set(config.name, parsed.value)
    }
  }

  /** The given value, or the default. */
  get<N extends keyof C & string>(name: N): ValueOfConfig<C[N]> {
    const given = this.#values.get(name)
    return (given === undefined ? this.#table[name]!.default : given) as ValueOfConfig<C[N]>
  }

  has(name: keyof C & string): boolean {
    return this.#values.has(name)
  }

  /**
   * Unknown names. Names under `config.providers.` are chosen by the user, and serializers have
   * settings for their schema registry, so both are not reported. Nor are librdkafka's.
   */
  unknown(): string[] {
    return [...this.properties.keys()].filter(
      (name) =>
        !Object.hasOwn(this.#table, name) &&
        !/^(config\.providers|schema\.registry|(basic|bearer)\.auth)\./.test(name) &&
        !isLibrdkafkaName(name),
    )
  }

  /**
   * The names in the table whose configured value has no effect. Defaults and values that match how
   * these tools behave are left out.
   */
  withoutEffect(names: { readonly [name: string]: string | null }): string[] {
    return Object.entries(names)
      .filter(([name, alike]) => {
        const config = this.#table[name]
        const value = this.#values.get(name)
        if (config === undefined || value === undefined) return false
        return value !== config.default && String(value ?? '') !== alike
      })
      .map(([name]) => name)
  }
}

/** The login code implements the classes of these packages, or refuses them with a way out. */
const knownClasses =
  /^(org\.apache\.kafka|software\.amazon\.msk|io\.strimzi\.kafka|com\.google\.cloud\.hosted)\./

/**
 * Jackdaw cannot load Java classes. It reports the error of a Java client that does not find the
 * class.
 */
function ensureKnownClass({ name, type }: Config, value: ConfigValue): void {
  const isOfSecurity = type === 'class' && /^s(as|s)l\./.test(name)
  if (!isOfSecurity || value === null || knownClasses.test(String(value))) return
  const wayOut =
    name === 'sasl.login.callback.handler.class'
      ? ' Jackdaw can\'t load Java classes: remove this setting, and get the token with "jackdaw clusters add --token-command COMMAND".'
      : ''
  throw configError(
    `Invalid value ${value} for configuration ${name}: Class ${value} could not be found.${wayOut}`,
  )
}
