import { isWindows } from './platform.ts'

/** How help texts spell the directory that `findUserFolder` chooses for data. */
export const defaultHomeText = isWindows
  ? '%LOCALAPPDATA%\\jackdaw\\data'
  : '~/.local/share/jackdaw'
