/** NODE_OPTIONS for a process that runs in another directory than the one that it was set for. */
import { win32 } from 'node:path'

/** Spaces separate the words, except within double quotes, where a backslash escapes. */
const word = /(?:[^ "]|"(?:\\.|[^"\\])*")+/gs
/** Node.js takes underscores for dashes. The group is the value after an equals sign. */
const preloadOption = /^(?:-r|--(?:require|import|(?:experimental[-_])?loader)(?:=(.*))?)$/s
/** The replacement that Node.js suggests for `--loader` is a data: URL with this call. */
const currentDirectoryUrl = /pathToFileURL\((?:\W|%2[27])*\./

/** Windows' rule for paths also covers those of POSIX. */
const worksAnywhere = (specifier: string): boolean =>
  win32.isAbsolute(specifier) ||
  /^(?:file:\/|node:)/i.test(specifier) ||
  (/^data:/i.test(specifier) && !currentDirectoryUrl.test(specifier))

const unquote = (text: string): string => text.replaceAll('"', '')

/**
 * Removes the preloads that Node.js looks for from the working directory: relative paths and
 * packages. Absolute ones stay, because Yarn's Plug'n'Play loads Jackdaw's dependencies with them.
 */
export function dropLocalPreloads(options: string): string {
  const words: string[] = options.match(word) ?? []
  const kept: string[] = []
  while (words.length > 0) {
    const match = preloadOption.exec(unquote(words[0]!))
    const option = words.splice(0, match !== null && match[1] === undefined ? 2 : 1)
    if (match === null || worksAnywhere(match[1] ?? unquote(option[1] ?? ''))) kept.push(...option)
  }
  return kept.join(' ')
}
