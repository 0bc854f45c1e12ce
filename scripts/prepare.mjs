// npm runs this after `npm install` in a checkout, also in the one that it makes to install Jackdaw
// from a git URL. Nothing else builds dist/ there. `npm ci` leaves the build to `npm run build`,
// and before `npm pack` the script `prepack` has built. Node.js 12 must be able to parse this file.
import { existsSync, readFileSync } from 'node:fs'
import describeOldNode from '../bin/node-version.js'

const builtByOthers = ['ci', 'pack', 'publish']

if (!builtByOthers.includes(process.env.npm_command)) {
  // The build refuses an old Node.js, on which `isInstalled` can't tell.
  if (describeOldNode() !== null || isInstalled('esbuild')) import('./build.mjs')
  else if (!existsSync(new URL('../dist/jackdaw.cjs', import.meta.url))) refuse()
}

/** For `--global git+URL`, npm 10 and 11 would report success, and link to a deleted clone. */
function refuse() {
  const manifest = readFileSync(new URL('../package.json', import.meta.url), 'utf8')
  const { name, version, repository } = JSON.parse(manifest)
  const { url = 'git+URL' } = repository || {}
  const tarball = `${name.replace('@', '').replace('/', '-')}-${version}.tgz`
  console.error(`Jackdaw can't be built, because npm hasn't installed its dev dependencies. Use one of these:
  From Git:    npm pack --allow-git=all ${url} && npm install --global ./${tarball}
  In a clone:  npm ci && npm run build && npm install --global .`)
  if (repository) console.error(`  From npm:    npm install --global ${name}`)
  process.exitCode = 1
}

function isInstalled(name) {
  try {
    import.meta.resolve(name)
    return true
  } catch {
    return false
  }
}
