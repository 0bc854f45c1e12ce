import { javaError } from '../../compat/exceptions.ts'
import { isJavaInteger, isJavaLong } from '../../compat/java/numbers.ts'
import type { ToolOption } from '../option-names.ts'
import type { Declarations, OptionDeclaration } from './declare.ts'

export type Occurrence = { readonly name: string; readonly value?: string }

/**
 * The options of a command line. Like Kafka's parser, the methods convert a value when it is read,
 * and throw if it is invalid. A tool can read only the names that it declares, and shared code only
 * names that some tool declares.
 */
export class Options<Name extends ToolOption = ToolOption> {
  readonly #given: ReadonlyMap<string, readonly string[]>
  readonly #declarations: Map<string, OptionDeclaration>
  readonly #order: readonly Occurrence[]
  /** Words that belong to no option. Kafka's tools ignore them, the verbs of `jackdaw` use them. */
  readonly operands: readonly string[]

  constructor(
    given: ReadonlyMap<string, readonly string[]>,
    declarations: Declarations,
    {
      order = [],
      operands = [],
    }: { order?: readonly Occurrence[]; operands?: readonly string[] } = {},
  ) {
    this.#given = given
    this.#order = order
    this.operands = operands
    this.#declarations = new Map(declarations.map((each) => [each.name, each]))
  }

  /** Whether the command line has the option, with or without a value. */
  has(name: Name): boolean {
    return this.#given.has(name)
  }

  /** Whether the tool has the option at all. */
  declares(name: ToolOption): boolean {
    return this.#declarations.has(name)
  }

  /** The options on the command line that Apache Kafka's tool doesn't have. */
  get ours(): string[] {
    return [...this.#given.keys()].filter((name) => this.#declarations.get(name)?.ours)
  }

  /** All values of the option, in order, without the default. */
  all(name: Name): readonly string[] {
    return this.#given.get(name) ?? []
  }

  /** The names of all options on the command line, in order. */
  get given(): readonly string[] {
    return this.#order.map(({ name }) => name)
  }

  /** The deprecated options on the command line that `name` replaces. */
  findFormerNames(name: Name): ToolOption[] {
    return ([...this.#given.keys()] as ToolOption[]).filter(
      (given) => this.#declarations.get(given)?.deprecated === name,
    )
  }

  /** These options as they occur on the command line. */
  inOrder(...names: readonly Name[]): readonly Occurrence[] {
    return this.#order.filter(({ name }) => names.includes(name as Name))
  }

  /** The value or the default. Undefined if there is neither. */
  text(name: Name): string | undefined {
    return this.#one(name, this.#texts(name))
  }

  integer(name: Name): number | undefined {
    return this.#one(name, this.#convert(name, isJavaInteger, Number))
  }

  long(name: Name): bigint | undefined {
    return this.#one(name, this.longs(name))
  }

  /** All values in order, or the default. */
  longs(name: Name): bigint[] {
    return this.#convert(name, isJavaLong, (text) => BigInt(text.replace('+', '')))
  }

  #texts(name: string): readonly string[] {
    const given = this.#given.get(name) ?? []
    const preset = this.#declarations.get(name)?.default
    return given.length > 0 || preset === undefined ? given : [preset]
  }

  /** Kafka's parser converts all values before it checks that there is only one. */
  #convert<T>(name: string, isRight: (text: string) => boolean, convert: (text: string) => T) {
    return this.#texts(name).map((text) => {
      if (isRight(text)) return convert(text)
      throw javaError(
        'joptsimple.OptionArgumentConversionException',
        `Cannot parse argument '${text}' of option ${name}`,
      )
    })
  }

  #one<T>(name: string, values: readonly T[]): T | undefined {
    if (values.length > 1) {
      throw javaError(
        'joptsimple.MultipleArgumentsForOptionException',
        `Found multiple arguments for option ${name}, but you asked for only one`,
      )
    }
    return values[0]
  }
}
