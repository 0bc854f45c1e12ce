import { expect, test } from 'vitest'
import { runCommand, type Shell } from '../../../../src/cli/tools/metadata-shell/commands.ts'
import type { Node } from '../../../../src/cli/tools/metadata-shell/nodes.ts'
import { completions } from '../../../../src/cli/tools/metadata-shell/prompt.ts'

const nodeOf = (tree: string | object): Node =>
  typeof tree === 'string'
    ? tree
    : new Map(Object.entries(tree).map(([name, child]) => [name, () => nodeOf(child)]))

function newShell(columns = 0) {
  const printed: string[] = []
  const shell: Shell = {
    root: nodeOf({ topics: { ab: 'A', ac: 'C', 'b.1': 'B', 'b*': 'star' }, empty: {}, file: 'F' }),
    directory: [],
    history: ['ls', 'pwd'],
    hasFailed: false,
    print: (line) => printed.push(line),
    columns: () => columns,
  }
  return { shell, printed }
}

test.each([
  ['* stands for any text', 'cat topics/a*', 'A|C'],
  ['? stands for one character', 'cat /t?pics/?c', 'C'],
  ['a class may be negated', 'cat topics/a[!b]', 'C'],
  ['braces hold alternatives, which may be globs', 'cat topics/{ab,b.?}', 'A|B'],
  ['a dot is no wildcard', 'cat topics/a.', 'cat: topics/a.: No such file or directory.'],
  ['a name wins over the glob that it is', 'cat topics/b*', 'star'],
  ['an open bracket is a character', 'ls topics/[', 'ls: topics/[: no such file or directory.'],
  ['.. ends at the root', 'cat ../../topics/../file', 'F'],
  ['cd changes what paths begin with', 'cd topics; cat ab; pwd; cd; pwd', 'A|/topics|/'],
  ['cd refuses a file', 'cd file; pwd', 'cd: file: not a directory.|/'],
  ['ls puts files before folders', 'ls topics empty file', 'file||topics:|ab|ac|b*|b.1'],
  [
    'tree indents',
    'tree /',
    'empty:|file:|  F|topics:|  ab:|    A|  ac:|    C|  b*:|    star|  b.1:|    B',
  ],
  ['history takes a count', 'history 1', '    1  pwd'],
  ['cat needs a path', 'cat', 'too few arguments'],
  ['cd takes one path', 'cd a b', "unrecognized arguments: 'b'"],
  [
    'a name of Object is no command',
    'man toString',
    'man: unknown command toString. Type help to get a list of commands.',
  ],
])('%s', (_, lines, expected) => {
  const { shell, printed } = newShell()
  for (const line of lines.split('; ')) runCommand(shell, line.split(' '))
  expect(printed.join('|')).toBe(expected)
})

test('ls fills the columns of a terminal from top to bottom', () => {
  const { shell, printed } = newShell(12)
  runCommand(shell, ['ls', 'topics'])
  expect(printed).toEqual(['ab   b*', 'ac   b.1'])
})

test.each([
  ['c', ['cat ', 'cd ']],
  ['ls to', ['topics/']],
  ['cat /topics/a', ['/topics/ab', '/topics/ac']],
  ['cat file/', []],
])('Tab after "%s" offers %j', (typed, expected) => {
  expect(completions(newShell().shell, typed)[0]).toEqual(expected)
})
