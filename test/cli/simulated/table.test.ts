import { expect, onTestFinished, test } from 'vitest'
import { SimulatedCluster } from './cluster.ts'
import { Shell } from './shell.ts'
import { describeBadRow, parseTable, playRows, recordRows } from './table.ts'
import { updateLines } from './update-lines.ts'

/** Prints each word of a command on a line, and fails at the word `boom`. */
async function echo(command: string) {
  if (command.includes('boom')) throw new Error('no such command')
  return command.split(' ')
}

const play = (text: string, run = echo) => playRows(parseTable(text)[0]!.rows, run)

test.for([
  ['after a semicolon', '$ a;\n  b  # why\n', 'a; b'],
  ['after a pipe', '$ a |\n  b\n', 'a | b'],
  ['after a backslash', '$ a \\\n  b\n', 'a b'],
  ['after a reason', '$ a;  # why\n  b;\n  c  # a reason may end with;\n', 'a; b; c'],
  ['unless the next line is merely indented output', '$ a\n  b\n', 'a'],
])('a row continues %s', async ([, row, command]) => {
  const commands: string[] = []
  await play(`== s\n${row}`, async (line) => [`${commands.push(line)}`])
  expect(commands).toEqual([command])
})

test.for([
  ['a continuation that is not indented', '== s\n$ a;\nb\n', 'line 3 must be indented'],
  ['a continuation at the end of the file', '== s\n$ a;', 'line 3 must be indented'],
  ['a command without a dollar sign', '== s\na\n', 'line 2 must begin with'],
  ['a row outside a session', '# about\n$ a\n', 'line 2 must begin with'],
] as const)('a table is refused for %s', ([, text, message]) => {
  expect(() => parseTable(text)).toThrow(message)
})

test('a session reports each of its bad rows with its line', async () => {
  const badRows = await play('== s\n$ a  # first\nx\n$ b\nb\n$ c d\nc\n')
  expect(badRows.map((badRow) => describeBadRow('t.txt', badRow))).toEqual([
    't.txt:2\n$ a  # first\n  - x\n  + a\n',
    't.txt:6\n$ c d\n  (1 lines as expected)\n  + d\n',
  ])
})

test('a row that throws ends its session, and the earlier bad rows are still reported', async () => {
  const badRows = await play('== s\n$ a\nx\n$ boom\n$ b\nx\n')
  expect(badRows.map(({ row, output }) => [row.line, output])).toEqual([
    [2, ['a']],
    [4, null],
  ])
})

test('a mistyped command has no output to record', async () => {
  const shell = new Shell(await SimulatedCluster.start(1, {}))
  expect(await play('== s\n$ jackdw topics list\n', (line) => shell.run(line))).toMatchObject([
    { output: null, difference: expect.stringContaining('there is no command jackdw') },
  ])
})

test('recording changes only the output of bad rows, which then pass', async () => {
  const text = '# about\n\n== s\n$ 1 a  # why\n<n>\nx\ny\n$ 2\n<n>\n$ b;\n  c\n\n== t\n$ d\nx\n'
  const recorded = recordRows(text, await play(text))
  expect(recorded).toBe(
    '# about\n\n== s\n$ 1 a  # why\n<n>\na\n$ 2\n<n>\n$ b;\n  c\nb;\nc\n\n== t\n$ d\nx\n',
  )
  expect(await play(recorded)).toEqual([])
})

test.for([
  ['keeps a line that has moved', ['at <n>'], ['new', 'at 5'], ['new', 'at <n>']],
  ['drops a line that is gone', ['a', 'b <n>', 'c'], ['b 1'], ['b <n>']],
  ['keeps a placeholder beside a new column', ['t  7  <n>s'], ['t  0  7  3s'], ['t  0  7  <n>s']],
  [
    'keeps a placeholder beside a new field',
    ['{"a":<n>,"at":"08:01.<n>Z"}'],
    ['{"new":2,"a":1,"at":"08:01.500Z"}'],
    ['{"new":2,"a":<n>,"at":"08:01.<n>Z"}'],
  ],
  ['takes no placeholder from an unrelated line', ['took <n> ms'], ['lag 4'], ['lag 4']],
  ['hides no new word behind <any>', ['a b c <any> d'], ['a b c x e'], ['a b c x e']],
  ['spells out a named placeholder with two values', ['<n:a>', '<n:a>'], ['1', '2'], ['1', '2']],
  ['escapes text that has a meaning', [], ['<n> \\ \x1b[1m'], ['\\<n> \\\\ \\x1b[1m']],
  ['escapes the start of a row or session', [], ['$ a', '== b'], ['\\x24 a', '\\x3d= b']],
] as const)('recording %s', ([, expected, output, recorded]) => {
  expect(updateLines(expected, output)).toEqual(recorded)
})

test('a cluster whose test ends in the middle of a command stops waiting for it', async () => {
  let waiting = Promise.resolve(false)
  onTestFinished(() => expect(waiting).rejects.toThrow('the test has ended'))
  const cluster = await SimulatedCluster.start(1, {})
  // The client stays busy for longer than this test, as when --bail cancels one.
  const spin = (turns: number): unknown => turns > 0 && setImmediate(spin, turns - 1)
  spin(100)
  cluster.hasClientRun = true
  waiting = cluster.until(() => false)
  waiting.catch(() => {})
  await new Promise((resolve) => setImmediate(resolve))
})
