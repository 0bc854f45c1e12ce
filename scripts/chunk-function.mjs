// Rewrites one of esbuild's ES module chunks as the body of a function. No rewrite moves any code
// that stays, so the chunk's source map remains valid.
import { basename } from 'node:path'
import { transform } from 'esbuild'

const staticImport = /\bimport\s*(?:\{([^}]*)\}\s*from\s*)?"(\.\/[^"]+)"/g
const lazyImport = /\bimport\("(\.\/[^"]+)"\)/g

/**
 * Returns the chunk's code without its imports of other chunks, which `linkChunk` supplies. `cache`
 * holds the results of the previous build, and collects those of this one.
 */
export async function compileChunk({ name, text, map }, options, cache) {
  const imports = []
  const lazyPaths = new Set()
  const body = text
    .replaceAll(staticImport, (statement, bindings, path) => {
      imports.push({ bindings: bindings?.replaceAll(/\s+as\s+/g, ':'), path })
      return statement.replaceAll(/./g, ' ')
    })
    .replaceAll(lazyImport, (_, path) => {
      lazyPaths.add(path)
      return `__lazy("${path}")`
    })
    .replace(
      /\bexport\s*\{([^}]*)\};?\s*$/,
      (_, names) =>
        `Object.assign(__exports,{${names.replaceAll(/([\w$]+)\s+as\s+([\w$]+)/g, '$2:$1')}});`,
    )
  const key = body + map
  const result = cache.previous.get(key) ?? (await toCommonJs({ name, body, map }, options))
  cache.current.set(key, result)
  return { ...result, imports, lazyPaths }
}

async function toCommonJs({ name, body, map: inputMap }, options) {
  const url = `data:application/json;base64,${Buffer.from(inputMap).toString('base64')}`
  const { code, map } = await transform(`${body}\n//# sourceMappingURL=${url}`, {
    ...options,
    format: 'cjs',
    // load.cjs offers only `require`.
    supported: { 'dynamic-import': false },
    define: { 'import.meta.url': '__url' },
    sourcemap: 'external',
    sourcesContent: false,
  })
  const missed = code.match(/require\("\.\/[^"]+\.js"\)/)
  if (missed !== null) throw new Error(`${name} has an import that is not rewritten: ${missed[0]}`)
  return { code, map, lines: code.split('\n').length }
}

/**
 * The line that precedes a chunk's code in `file`. Imports become constants instead of getters,
 * which every call would have to pass: the writer of batches may be in another chunk than the loop
 * that calls it. This is possible because no module reassigns an export after it has run, and
 * because chunks don't import each other in circles.
 */
export function linkChunk({ imports, lazyPaths }, file, fileOf) {
  const load = (path) => {
    const name = basename(path, '.js')
    const from = fileOf.get(name)
    return from === file ? `__chunk("${name}")` : `__load("${from}")("${name}")`
  }
  const statements = imports.map(({ bindings, path }) =>
    bindings === undefined ? `${load(path)};` : `const{${bindings}}=${load(path)};`,
  )
  if (lazyPaths.size > 0) {
    const cases = [...lazyPaths].map((path) => `case"${path}":return ${load(path)};`)
    statements.push(
      `const __lazy=path=>Promise.resolve().then(()=>{switch(path){${cases.join('')}}});`,
    )
  }
  return statements.join('')
}
