/** Quotes a word for a shell. */
export const shellWord = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`

/** Quotes a word only if a shell needs the quotes. */
export const plainWord = (text: string): string =>
  /^[\w@%+=:,./-]+$/.test(text) ? text : shellWord(text)

/**
 * Quotes the last argument of a command. A word that begins with "-" would be taken for an option.
 */
export const lastWord = (text: string): string =>
  text.startsWith('-') ? `-- ${plainWord(text)}` : plainWord(text)

/** The command that started this process, independent of the PATH. */
export const thisCommand = (): string[] => [process.execPath, process.argv[1] ?? 'jackdaw']
