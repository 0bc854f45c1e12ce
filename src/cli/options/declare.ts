/**
 * Declares an option as data. The parser, `--help`, shell completion and the pages in
 * docs/reference/cli use the declaration. Names, types and defaults are those of Apache Kafka 4.4.
 * The descriptions are our own.
 */
export type OptionDeclaration = {
  /** Without dashes. */
  readonly name: string
  readonly description: string
  /** A single letter, for one dash. Only tools with commands have them. */
  readonly short?: string
  /** Absent for a flag. */
  readonly argument?: ArgumentDeclaration
  readonly default?: string
  /** Required for every action. */
  readonly required?: true
  /** The option to use instead, or true if there is none. */
  readonly deprecated?: string | true
  /** The option requires one of these options. */
  readonly availableIf?: readonly string[]
  /**
   * The actions or commands, such as `create`, that use the option. Each option of a tool with
   * several must name them, so that `ineffective.ts` can report it with any other.
   */
  readonly actions?: readonly string[] | 'all'
  /** Kafka's tool refuses the option with other actions, and so does `refuseMisplaced`. */
  readonly isRefusedElsewhere?: true
  /** Actions that would change more than the user asked for if they ignored the option. */
  readonly unsafeWith?: readonly string[]
  /** Actions that the user expects it to narrow, or to keep a copy for. Short forms refuse it. */
  readonly mistakenWith?: readonly string[]
  /** Options that leave this one without effect, if the action uses them. */
  readonly overriddenBy?: readonly string[]
  /** Options that `refuseMisplaced` rejects together with this one. */
  readonly conflicts?: readonly string[]
  /** True for an option that Apache Kafka's tool does not have. */
  readonly ours?: true
}

export type ArgumentDeclaration = {
  readonly type: 'String' | 'Integer' | 'Long' | 'Double'
  /** The name in Kafka's help. Absent if the help only shows the type. */
  readonly name?: string
  /** The option may stand without its argument, as `--state` does. */
  readonly optional?: true
  /** The argument has all words up to the next option. */
  readonly many?: true
  /** The argument is a program, and all later words are its own. Only a shorthand splits them off. */
  readonly takesRest?: true
  /** Only for tools with commands: the option may be repeated, and each value counts. */
  readonly collects?: true
  /** The value is a comma-separated list. */
  readonly isList?: true
  /** What shell completion offers. */
  readonly completes?: 'topic' | 'group' | 'cluster' | 'file'
  readonly oneOf?: readonly string[]
}

export type Declarations = readonly OptionDeclaration[]

export type ToolDeclaration = {
  /** The name of the command, as in bin/. */
  readonly name: string
  /** The name of the script in Apache Kafka, without its ending. */
  readonly kafkaName: string
  /** The tool is Confluent's, and not in Apache Kafka. */
  readonly isConfluents?: true
  /** The name that Kafka's tool uses for itself in messages, if that is not kafkaName. */
  readonly program?: string
  /** One sentence, printed before the help if the command line is empty. */
  readonly summary: string
  /** Printed instead of the summary if the user asks for help. */
  readonly helpSummary?: string
  /** The options that select what a tool without commands does, if it has several. */
  readonly actions?: readonly string[]
  readonly options: Declarations
  /** The name of the words that belong to no option, if a tool without commands takes them. */
  readonly operands?: string
  /** Only for tools with commands, which are parsed as by argparse4j. */
  readonly commands?: readonly CommandDeclaration[]
  readonly alternatives?: readonly Alternatives[]
  /** The options of `jackdaw TOOL -h`, each with one short line. Without it, `-h` is `--help`. */
  readonly main?: { readonly [option: string]: string }
  readonly examples: readonly Example[]
}

export type CommandDeclaration = {
  readonly name: string
  readonly summary: string
  readonly options: Declarations
  readonly alternatives?: readonly Alternatives[]
}

/** Options that exclude each other. */
export type Alternatives = { readonly names: readonly string[]; readonly required: boolean }

export type Example = { readonly does: string; readonly command: string }

type CommandOptions<Tool> = Tool extends { commands: readonly { options: infer Options }[] }
  ? Options
  : never

/** The names of the options that a tool and its commands declare. */
export type OptionName<Tool extends ToolDeclaration> = Extract<
  Tool['options'] | CommandOptions<Tool>,
  Declarations
>[number]['name']

/** Picks options of another tool by their names, in the order of the names. */
export const optionsOf =
  <Tool extends ToolDeclaration>({ options }: Tool) =>
  <Name extends OptionName<Tool>>(...names: readonly Name[]) =>
    names.map(
      (name) =>
        options.find((option) => option.name === name) as OptionDeclaration & { name: Name },
    )

export const isUsedBy = ({ actions = 'all' }: OptionDeclaration, action: string): boolean =>
  actions === 'all' || actions.includes(action)
