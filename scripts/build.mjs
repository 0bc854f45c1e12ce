// Builds dist/ once. See dev.mjs for the watch mode.
import { writeBuild } from './dist.mjs'

const { createBundler } = await import('./bundle.mjs').catch((error) => {
  if (error.code !== 'ERR_MODULE_NOT_FOUND') throw error
  console.error('jackdaw cannot be built: its dependencies are missing. Run this first:  npm ci')
  process.exit(1)
})

const bundler = await createBundler()
try {
  await writeBuild(bundler)
} finally {
  await bundler.dispose()
}
