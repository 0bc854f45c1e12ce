/** Says why a command did not load: Node is too old, or the command is not built. Any other error is thrown again. */
module.exports = (error) => {
  const path = require('node:path')
  const folder = path.dirname(__dirname)
  const manifest = require('../package.json')
  const needed = /\d+\.\d+/.exec(manifest.engines.node)[0]
  if (isOlder(process.versions.node, needed)) {
    process.stderr.write(
      `jackdaw needs Node ${needed} or newer; this is Node ${process.versions.node}.\n`,
    )
  } else if (error.code !== 'MODULE_NOT_FOUND') {
    throw error
  } else {
    const reinstall = manifest.private
      ? 'Install it again, with its dependencies and without --ignore-scripts.\n'
      : `Install it again:  npm install ${manifest.name}  (add --global outside a project)\n`
    const isCheckout = require('node:fs').existsSync(path.join(folder, 'scripts', 'build.mjs'))
    process.stderr.write(
      `jackdaw is not built yet (${error.message.split('\n')[0]}).\n` +
        (isCheckout
          ? `Run this once:  cd ${folder} && npm install && npm run build\n`
          : reinstall),
    )
  }
  process.exitCode = 1
}

function isOlder(version, needed) {
  const [major, minor] = version.split('.').map(Number)
  const [neededMajor, neededMinor] = needed.split('.').map(Number)
  return major < neededMajor || (major === neededMajor && minor < neededMinor)
}
