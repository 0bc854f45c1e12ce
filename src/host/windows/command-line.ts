/**
 * Finds programs as cmd.exe does. libuv only tries .com and .exe (search_path in
 * src/win/process.c), and Node.js refuses to spawn batch files such as npm.cmd (CVE-2024-27980).
 */
import { win32 } from 'node:path'
import { isFile } from '../files.ts'
import { systemProgram } from './profile.ts'

type Environment = { readonly [name: string]: string | undefined }

export interface CommandLine {
  readonly file: string
  readonly args: readonly string[]
  readonly windowsVerbatimArguments: boolean
}

const runnable = ['.com', '.exe', '.bat', '.cmd']

export function resolveCommand(
  command: { readonly file: string; readonly args: readonly string[]; readonly env: Environment },
  exists: (path: string) => boolean = isFile,
): CommandLine {
  const { args, env } = command
  const file = findCandidates(command.file, env).find(exists)
  if (file === undefined || !/\.(bat|cmd)$/i.test(file)) {
    return { file: file ?? command.file, args, windowsVerbatimArguments: false }
  }
  const line = [`"${escapePercent(file)}"`, ...args.map(quoteForBatchFile)].join(' ')
  return {
    file: systemProgram('cmd.exe'),
    args: ['/d', '/e:on', '/v:off', '/s', '/c', `"${line}"`],
    windowsVerbatimArguments: true,
  }
}

function findCandidates(file: string, env: Environment): string[] {
  const hasExtension = runnable.includes(win32.extname(file).toLowerCase())
  const names = hasExtension ? [file] : runnable.map((extension) => file + extension)
  const path = Object.entries(env).find(([name]) => name.toUpperCase() === 'PATH')?.[1] ?? ''
  const directories = /[\\/:]/.test(file) ? [] : path.replaceAll('"', '').split(';')
  return ['.', ...directories.filter((directory) => directory !== '')].flatMap((directory) =>
    names.map((name) => win32.resolve(directory, name)),
  )
}

/** Quotes an argument so that it survives cmd.exe, and then the program that gets it as `%*`. */
function quoteForBatchFile(argument: string): string {
  if (/[\r\n]/.test(argument)) throw new Error("a batch file's arguments can't contain line breaks")
  if (/^[\w#$*+\-./:?@\\]+$/.test(argument)) return argument
  const escaped = argument.replaceAll(/(\\*)"/g, '$1$1""').replace(/(\\+)$/, '$1$1')
  return `"${escapePercent(escaped)}"`
}

/**
 * A command line has no escape for `%`. An empty substring of %cd% after each one keeps cmd.exe
 * from seeing a variable's name, as in Rust's standard library.
 */
const escapePercent = (text: string): string => text.replaceAll('%', '%%cd:~,%')
