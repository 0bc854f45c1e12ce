import { expect, test } from 'vitest'
import { createBatchFile } from '../../src/host/launcher-scripts.ts'
import { resolveCommand } from '../../src/host/windows/command-line.ts'
import { parseListener } from '../../src/host/windows/ports.ts'

const env = { Path: 'C:\\Tools;"C:\\Program Files\\nodejs"' }
const files = ['npm', 'npm.cmd', 'node.exe'].map((name) => `C:\\Program Files\\nodejs\\${name}`)
const resolve = (file: string, ...args: string[]) =>
  resolveCommand({ file, args, env }, (path) => files.includes(path))

test('a program runs without cmd.exe', () => {
  expect(resolve('node', 'a&b')).toEqual({
    file: files[2],
    args: ['a&b'],
    windowsVerbatimArguments: false,
  })
})

test.each([
  { argument: '--watch', quoted: '--watch', reason: 'batch files compare %1 with plain words' },
  { argument: '', quoted: '""', reason: 'an empty argument would vanish' },
  { argument: 'a&b', quoted: '"a&b"', reason: '& would start another command' },
  { argument: 'a"&b', quoted: '"a""&b"', reason: 'a single quote would end the quoting' },
  { argument: 'C:\\a b\\', quoted: '"C:\\a b\\\\"', reason: 'a backslash would escape the quote' },
  { argument: '%OS%', quoted: '"%%cd:~,%OS%%cd:~,%"', reason: 'cmd.exe expands variables' },
])('a batch file gets $argument as $quoted, because $reason', ({ argument, quoted }) => {
  expect(resolve('npm', argument).args.at(-1)).toBe(`""${files[1]}" ${quoted}"`)
})

test('a batch file with a non-ASCII path switches to UTF-8 without reading its input', () => {
  expect(createBatchFile('produce', ['C:\\Users\\Zoë\\100%\\node.exe'], {})).toEqual({
    fileName: 'produce.cmd',
    text: '@chcp 65001 >nul <nul\r\n@setlocal\r\n@"C:\\Users\\Zoë\\100%%\\node.exe" %*\r\n',
  })
})

test('a line break in the argument of a batch file is rejected', () => {
  expect(() => resolve('npm', 'a\nb')).toThrow(/line breaks/)
})

test.each([
  { port: 9092, pid: 4711, reason: 'it listens, in any language' },
  { port: 8081, pid: 12, reason: 'it listens on IPv6' },
  { port: 50123, pid: null, reason: 'it is a client' },
  { port: 9093, pid: null, reason: 'it uses UDP' },
])('netstat names process $pid for port $port, because $reason', ({ port, pid }) => {
  const output = [
    '  TCP    127.0.0.1:50123        127.0.0.1:9092         HERGESTELLT     99',
    '  TCP    0.0.0.0:9092           0.0.0.0:0              ABHÖREN         4711',
    '  TCP    [::]:8081              [::]:0                 LISTENING       12',
    '  UDP    127.0.0.1:9093         *:*                                    7',
  ]
  expect(parseListener(output.join('\r\n'), port)).toBe(pid)
})
