import { expect, test } from 'vitest'
import { dropLocalPreloads } from '../../src/host/node-options.ts'

const register = `import { register } from 'node:module'; import { pathToFileURL } from 'node:url'; register('ts-node/esm', pathToFileURL('./'))`

test.each([
  ['a package', '--import tsx'],
  ['a path in a package', '-r dotenv/config'],
  ['a relative path', '--require=./setup.cjs'],
  ['a quoted path with spaces', '--require "./my setup.cjs"'],
  ['a quoted option', '"--import=./my setup.mjs"'],
  ['a path with an escaped quote', '-r "./a\\" --b.cjs"'],
  ['a relative Windows path', '-r .\\setup.cjs'],
  ['a loader', '--loader ts-node/esm'],
  ['a loader with an underscore', '--experimental_loader=ts-node/esm'],
  ["Node's replacement for a loader", `--import "data:text/javascript,${register}"`],
  ['several preloads', '-r a  -r ./b --import c'],
])('a background process gets the other flags without %s', (_, preload) => {
  expect(dropLocalPreloads(`--no-warnings ${preload} --max-old-space-size 512`)).toBe(
    '--no-warnings --max-old-space-size 512',
  )
})

test.each([
  ["Plug'n'Play", '--require /app/.pnp.cjs --experimental-loader file:///app/.pnp.loader.mjs'],
  ['a quoted path', '--require "/my app/ -r x/.pnp.cjs"'],
  ['a quoted value after an equals sign', '--require="/my app/a.cjs"'],
  ['a Windows path', '--require C:\\app\\.pnp.cjs -r C:/app/a.cjs'],
  ['a quoted Windows path', '--require "C:\\\\My App\\\\.pnp.cjs"'],
  ['a network path', '-r \\\\server\\share\\a.cjs'],
  ['a data: URL', '--import data:text/javascript,globalThis.a=1'],
  ['a built-in module', '--import node:process'],
  ['a flag that begins like a preload', '--require-module --report-dir ./reports'],
  ['a value that looks like a preload', '--title "a -r b"'],
])('a background process keeps %s', (_, options) => {
  expect(dropLocalPreloads(`--import tsx ${options}`)).toBe(options)
})
