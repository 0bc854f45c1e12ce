/**
 * The names of commands in hints, examples and help. They have the same form as the command that
 * the user typed.
 */
export interface CommandNames {
  /** The name of this tool as the user typed it: `topics`, `jackdaw topics`, `kafka-topics.sh`. */
  readonly own: string
  /** The name of another tool in the same form. */
  of(tool: string): string
}

/**
 * Tools whose short names would conflict with other commands in the PATH. For example, every Unix
 * has a command `groups`. They are started as `jackdaw groups`.
 */
export const generalNames = ['groups', 'cluster', 'configs', 'features', 'transactions']

const verb = (tool: string) => `jackdaw ${tool}`

const forms: readonly CommandNames['of'][] = [
  verb,
  (tool) => `jackdaw-${tool}`,
  (tool) => `kafka-${tool}`,
  (tool) => `kafka-${tool}.sh`,
  (tool) => `kafka-${tool}.bat`,
  (tool) => (generalNames.includes(tool) ? verb(tool) : tool),
]

/**
 * `called` is the command that the user typed for `tool`. An unknown name, such as an alias, is
 * replaced by `jackdaw TOOL`.
 */
export function commandNames(called: string, tool: string): CommandNames {
  const of = forms.find((form) => form(tool) === called) ?? verb
  return { own: called.startsWith('jackdaw ') ? called : of(tool), of }
}
