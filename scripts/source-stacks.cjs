// Makes stack traces name source files and lines instead of positions in dist/. Node's own support
// for source maps doesn't cover code that load.cjs runs as a vm.Script.
const { readFileSync } = require('node:fs')
const { SourceMap } = require('node:module')
const { basename, dirname, join } = require('node:path')

const dist = join(__dirname, '..', 'dist')
const maps = new Map()

Error.prepareStackTrace = (error, frames) =>
  [Error.prototype.toString.call(error), ...frames.map(formatFrame)].join('\n    at ')

function formatFrame(frame) {
  const [file, line, column] = [frame.getFileName(), frame.getLineNumber(), frame.getColumnNumber()]
  const origin = file && dirname(file) === dist && readMap(file)?.findEntry(line - 1, column - 1)
  // The lines that link the chunks have no source.
  if (!origin?.originalSource || origin.generatedLine !== line - 1) return `${frame}`
  const source = `${join(dist, origin.originalSource)}:${origin.originalLine + 1}:${origin.originalColumn + 1}`
  return `${frame}`.replace(`${file}:${line}:${column}`, () => source)
}

function readMap(file) {
  if (!maps.has(file)) {
    try {
      const path = join(dist, '..', '.cache', 'source-maps', `${basename(file)}.map`)
      maps.set(file, new SourceMap(JSON.parse(readFileSync(path, 'utf8'))))
    } catch {
      // A later build has removed the map. The frame keeps its position in dist/.
      maps.set(file, undefined)
    }
  }
  return maps.get(file)
}
