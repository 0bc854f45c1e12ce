/** Derives the type of a command's parsed values from its declaration, as commander names them. */

type CamelCase<Text> = Text extends `${infer Head}-${infer Rest}`
  ? `${Head}${Capitalize<CamelCase<Rest>>}`
  : Text

type ArgumentKey<Argument> = Argument extends { key: infer Key extends string }
  ? Key
  : Argument extends { syntax: `${'<' | '['}${infer Name}${'>' | ']'}` }
    ? Name extends `${infer Bare}...`
      ? Bare
      : Name
    : never

type ArgumentValue<Argument> = Argument extends { syntax: `${string}...${string}` }
  ? string[]
  : string

type LongName<Flags> = Flags extends `${string}--${infer Rest}`
  ? Rest extends `${infer Name} ${string}`
    ? Name
    : Rest
  : never

type OptionKey<Option> = Option extends { flags: infer Flags }
  ? CamelCase<LongName<Flags> extends `no-${infer Name}` ? Name : LongName<Flags>>
  : never

type OptionValue<Option> = Option extends { repeatable: true } | { flags: `${string}...>` }
  ? string[]
  : Option extends { flags: `${string}>` }
    ? string
    : Option extends { flags: `${string}]` }
      ? string | true
      : boolean

type OptionalArgument = { syntax: `[${string}` }
type Variadic = { syntax: `${string}...${string}` }

export type CommandValues<Argument, Option> = {
  readonly [Each in
    | Exclude<Argument, OptionalArgument>
    | Extract<Argument, Variadic> as ArgumentKey<Each>]: ArgumentValue<Each>
} & {
  readonly [Each in Extract<Argument, OptionalArgument> as ArgumentKey<Each>]?: ArgumentValue<Each>
} & {
  readonly [Each in Extract<Option, { required: true }> as OptionKey<Each>]: OptionValue<Each>
} & { readonly [Each in Option as OptionKey<Each>]?: OptionValue<Each> }
