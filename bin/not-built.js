/** Says why a command did not load: Node is too old, or the command is not built. Any other error is thrown again. */
module.exports = (error) => {
  if (error.code !== 'MODULE_NOT_FOUND') throw error
  process.stderr.write(`${require('./node-version.js')() || describeMissingBuild(error)}\n`)
  process.exitCode = 1
}

function describeMissingBuild(error) {
  const path = require('node:path')
  const folder = path.dirname(__dirname)
  const manifest = require('../package.json')
  const reinstall = manifest.private
    ? 'Install it again, with its dependencies and without --ignore-scripts.'
    : `Install it again:  npm install ${manifest.name}  (add --global outside a project)`
  const isCheckout = require('node:fs').existsSync(path.join(folder, 'scripts', 'build.mjs'))
  return (
    `jackdaw is not built yet (${error.message.split('\n')[0]}).\n` +
    (isCheckout ? `Run this once:  cd ${folder} && npm install && npm run build` : reinstall)
  )
}
