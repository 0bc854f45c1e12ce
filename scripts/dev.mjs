// Rebuilds dist/ whenever a file in src changes.
import { readdirSync, watch } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { createBundler } from './bundle.mjs'
import { isBuildStale, writeBuild } from './dist.mjs'

/** Editors save a file in several steps. */
const settleMs = 30
const src = fileURLToPath(new URL('../src', import.meta.url))

const bundler = await createBundler()
let watchers = []
let timer
let builds = rebuild()

function schedule() {
  clearTimeout(timer)
  timer = setTimeout(() => {
    builds = builds.then(() => isBuildStale() && rebuild())
  }, settleMs)
}

async function rebuild() {
  const startMs = performance.now()
  try {
    watchDirectories()
    await writeBuild(bundler)
    console.log(`built in ${Math.round(performance.now() - startMs)} ms; watching src`)
  } catch (error) {
    // esbuild has printed its own errors.
    if (error.errors === undefined) console.error(error)
    console.log('the build failed; watching src')
  }
}

/** On Linux, Node 20's recursive watcher loses a file that an editor replaces by renaming. */
function watchDirectories() {
  const directories = readdirSync(src, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map((entry) => join(entry.parentPath, entry.name))
  const previous = watchers
  watchers = [src, ...directories].map((directory) =>
    watch(directory, schedule).on('error', schedule),
  )
  for (const watcher of previous) watcher.close()
}
