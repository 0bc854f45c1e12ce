/** The files that a broker keeps beside `jackdaw.history.file`. */

const suffixed =
  (suffix: string) =>
  (path: string): string =>
    path + suffix

/** The older part of a file that is rotated. */
export const olderOf = suffixed('.1')

export const givenUpPath = suffixed('.given-up')
export const deletionsPath = suffixed('.deleted')
export const incidentsPath = suffixed('.incidents')
export const dismissedPath = suffixed('.incidents.dismissed')
export const orderPath = suffixed('.quorum')
export const bootPath = suffixed('.boot')
export const lastRunPath = suffixed('.last-run')
export const logEndsPath = suffixed('.log-ends')
export const logDirectoriesPath = suffixed('.log-dirs')

/** With the history file itself. `jackdaw reset` deletes only what is listed here. */
export function listHistoryFiles(path: string): string[] {
  const rotated = [path, givenUpPath(path), deletionsPath(path)]
  const others = [
    ...[incidentsPath, dismissedPath, orderPath, bootPath],
    ...[lastRunPath, logEndsPath, logDirectoriesPath],
  ]
  return [...rotated, ...rotated.map(olderOf), ...others.map((findPath) => findPath(path))]
}
