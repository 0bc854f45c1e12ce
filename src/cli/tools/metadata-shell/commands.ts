/** The commands of the shell. Like Kafka's, they print their errors to standard output. */
import type { Node } from './nodes.ts'
import { type Found, findNodes, namesIn } from './paths.ts'

export type Shell = {
  readonly root: Node
  directory: readonly string[]
  /** The lines that were typed. Null without a prompt. */
  history: string[] | null
  hasFailed: boolean
  print(line: string): void
  /** The width of the terminal, or 0. */
  columns(): number
}

type Command = {
  /** The arguments, as in a usage line: `[x]` may be absent, `...` may be repeated. */
  readonly takes: string
  readonly does: string
  readonly needsPrompt?: true
  run(shell: Shell, words: readonly string[]): void
}

export const commands: { readonly [name: string]: Command } = {
  cat: { takes: 'PATH...', does: 'Print files.', run: cat },
  cd: { takes: '[PATH]', does: 'Go to a folder.', needsPrompt: true, run: cd },
  exit: { takes: '', does: 'Leave the shell.', needsPrompt: true, run() {} },
  find: { takes: '[PATH...]', does: 'List all paths below folders.', run: find },
  help: { takes: '', does: 'List the commands.', needsPrompt: true, run: help },
  history: { takes: '[COUNT]', does: 'Print the last commands.', needsPrompt: true, run: history },
  ls: { takes: '[PATH...]', does: 'List folders.', run: ls },
  man: { takes: 'COMMAND', does: 'Explain a command.', needsPrompt: true, run: man },
  pwd: {
    takes: '',
    does: 'Print the current folder.',
    needsPrompt: true,
    run: (shell) => shell.print(`/${shell.directory.join('/')}`),
  },
  tree: { takes: 'PATH...', does: 'Print folders with all their files.', run: tree },
}

export function runCommand(shell: Shell, [name = '', ...words]: readonly string[]): void {
  const known = Object.keys(commands).filter(
    (each) => shell.history !== null || !commands[each]!.needsPrompt,
  )
  if (!known.includes(name)) {
    const choices = known.map((each) => `'${each}'`).join(', ')
    return fail(shell, `invalid choice: '${name}' (choose from ${choices})`)
  }
  const { takes, run } = commands[name]!
  if (words.length === 0 && /^\w/.test(takes)) return fail(shell, 'too few arguments')
  const surplus = takes.includes('...') ? [] : words.slice(takes === '' ? 0 : 1)
  if (surplus.length > 0) return fail(shell, `unrecognized arguments: '${surplus.join(' ')}'`)
  run(shell, words)
}

function fail(shell: Shell, line: string): void {
  shell.hasFailed = true
  shell.print(line)
}

/** Prints `missing` if the path names nothing. */
function lookUp(shell: Shell, path: string, missing: string): Found[] {
  const found = findNodes(shell.root, shell.directory, path)
  if (found.length === 0) fail(shell, missing)
  return found
}

const orHere = (paths: readonly string[]) => (paths.length === 0 ? ['.'] : paths)

function cat(shell: Shell, paths: readonly string[]): void {
  for (const path of paths) {
    for (const { node } of lookUp(shell, path, `cat: ${path}: No such file or directory.`)) {
      if (typeof node === 'string') shell.print(node)
      else fail(shell, `cat: ${path}: Is a directory`)
    }
  }
}

function cd(shell: Shell, [path = '/']: readonly string[]): void {
  for (const found of lookUp(shell, path, `cd: ${path}: no such directory.`)) {
    if (typeof found.node === 'string') fail(shell, `cd: ${path}: not a directory.`)
    else shell.directory = found.path
  }
}

function find(shell: Shell, paths: readonly string[]): void {
  const visit = (path: string, node: Node): void => {
    shell.print(path)
    if (typeof node === 'string') return
    for (const name of namesIn(node))
      visit(`${path === '/' ? '' : path}/${name}`, node.get(name)!())
  }
  for (const path of orHere(paths)) {
    const found = lookUp(shell, path, `find: ${path}: no such file or directory.`)
    for (const { node } of found) visit(path, node)
  }
}

function tree(shell: Shell, paths: readonly string[]): void {
  const visit = (indent: string, node: Node): void => {
    if (typeof node === 'string') return shell.print(`${indent}${node}`)
    for (const name of namesIn(node)) {
      shell.print(`${indent}${name}:`)
      visit(`${indent}  `, node.get(name)!())
    }
  }
  for (const path of paths) {
    const found = lookUp(shell, path, `tree: ${path}: No such file or directory.`)
    for (const { node } of found) visit('', node)
  }
}

function ls(shell: Shell, paths: readonly string[]): void {
  const found = orHere(paths).flatMap((path) =>
    lookUp(shell, path, `ls: ${path}: no such file or directory.`),
  )
  const nameOf = ({ path }: Found) => path.at(-1) ?? '/'
  const files = found.filter(({ node }) => typeof node === 'string')
  printInColumns(shell, files.map(nameOf))
  let isFirst = files.length === 0
  for (const each of found) {
    if (typeof each.node === 'string') continue
    if (found.length > 1 && each.node.size > 0) {
      if (!isFirst) shell.print('')
      shell.print(`${nameOf(each)}:`)
    }
    isFirst = false
    printInColumns(shell, namesIn(each.node))
  }
}

function printInColumns(shell: Shell, names: readonly string[]): void {
  const width = names.reduce((widest, name) => Math.max(widest, name.length), 0) + 2
  const rows = Math.ceil(names.length / Math.max(1, Math.floor(shell.columns() / width)))
  for (let row = 0; row < rows; row++) {
    let line = ''
    for (let index = row; index < names.length; index += rows) {
      line += index + rows < names.length ? names[index]!.padEnd(width) : names[index]
    }
    shell.print(line)
  }
}

const usageOf = (name: string) =>
  `${name} ${commands[name]!.takes}`.padEnd(18) + commands[name]!.does

function help(shell: Shell): void {
  for (const name of Object.keys(commands)) shell.print(usageOf(name))
  shell.print('A path may contain *, ?, [a-c] and {a,b}.')
}

function man(shell: Shell, [name = '']: readonly string[]): void {
  if (Object.hasOwn(commands, name)) shell.print(usageOf(name))
  else fail(shell, `man: unknown command ${name}. Type help to get a list of commands.`)
}

function history(shell: Shell, [count]: readonly string[]): void {
  if (count !== undefined && !/^\d+$/.test(count)) {
    return fail(shell, `history: ${count} is not a number`)
  }
  const lines = shell.history!
  for (const [index, line] of lines.entries()) {
    if (count !== undefined && index < lines.length - Number(count)) continue
    shell.print(`${String(index).padStart(5)}  ${line}`)
  }
}
