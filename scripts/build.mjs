// Builds dist/ once. See dev.mjs for the watch mode. Node.js 12 must get as far as the version check,
// so this file has no top-level await, and imports the rest later.
import describeOldNode from '../bin/node-version.js'

const oldNode = describeOldNode()
if (oldNode === null) build()
else fail(oldNode)

async function build() {
  const { writeBuild } = await import('./dist.mjs')
  const { createBundler } = await import('./bundle.mjs').catch((error) => {
    if (error.code !== 'ERR_MODULE_NOT_FOUND') throw error
    fail('jackdaw cannot be built: its dependencies are missing. Run this first:  npm ci')
  })
  const bundler = await createBundler()
  try {
    await writeBuild(bundler)
  } finally {
    await bundler.dispose()
  }
}

function fail(message) {
  console.error(message)
  process.exit(1)
}
