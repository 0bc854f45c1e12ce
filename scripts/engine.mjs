// Compiles the AssemblyScript in src/protocol/batch/engine to engine-bytes.ts and print-bytes.ts.
//   npm run engine              writes them
//   npm run engine -- --check   fails if they are out of date
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

const root = join(dirname(fileURLToPath(import.meta.url)), '..')
const folder = 'src/protocol/batch/engine'

// Brokers and producers don't print records, so they don't load that module.
for (const name of ['engine', 'print']) {
  const file = `${folder}/${name}-bytes.ts`
  const text = `// Made by scripts/engine.mjs of ${name}.as.ts.
export const ${name}Bytes =
  '${compiled(name).toString('base64')}'
`
  if (!process.argv.includes('--check')) writeFileSync(join(root, file), text)
  else if (readFileSync(join(root, file), 'utf8') !== text) {
    console.error(`${file} is not up to date: npm run engine`)
    process.exitCode = 1
  }
}

function compiled(name) {
  const out = mkdtempSync(join(tmpdir(), 'engine-'))
  try {
    const module = join(out, 'engine.wasm')
    const compiler = join(root, 'node_modules/assemblyscript/bin/asc.js')
    const how = ['-O3', '--runtime', 'stub', '--enable', 'simd', '--noAssert', '--importMemory']
    const args = [compiler, `${folder}/${name}.as.ts`, ...how, '--outFile', module]
    execFileSync(process.execPath, args, { cwd: root, stdio: 'inherit' })
    return readFileSync(module)
  } finally {
    rmSync(out, { recursive: true, force: true })
  }
}
