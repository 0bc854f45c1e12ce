// Lets `node` import the project's TypeScript, also in versions that cannot do so themselves:
//
//   await import('./ts.mjs'); await import('../test/support/….ts')
import { readFile } from 'node:fs/promises'
import { register } from 'node:module'
import { fileURLToPath } from 'node:url'
import { isMainThread } from 'node:worker_threads'

// Node.js 25 strips types without a warning, and 26 warns that `register` is deprecated.
const stripsTypes = process.features.typescript && Number.parseInt(process.versions.node, 10) >= 25

if (isMainThread && !stripsTypes) register(import.meta.url)

export async function load(url, context, nextLoad) {
  if (!url.startsWith('file:') || !url.endsWith('.ts')) return nextLoad(url, context)
  const { transform } = await import('esbuild')
  const source = await readFile(fileURLToPath(url), 'utf8')
  const { code } = await transform(source, {
    loader: 'ts',
    format: 'esm',
    target: 'node20',
    sourcemap: 'inline',
    sourcefile: fileURLToPath(url),
  })
  return { format: 'module', source: code, shortCircuit: true }
}
