// npm run package: writes an archive for each platform into the current folder, with Jackdaw and
// the Node that runs it. `npm run package -- linux-x64` writes only this one.
import { writeFileSync } from 'node:fs'
import { promisify } from 'node:util'
import { gzip } from 'node:zlib'
import { platforms, version, withContents } from './package/contents.mjs'

const { tarOf } = await import('./package/tar.ts')
const { createZip } = await import('./package/zip.ts')

const wanted = process.argv.slice(2)
for (const name of wanted) {
  if (Object.hasOwn(platforms, name)) continue
  console.error(`There is no archive for ${name}, only for ${Object.keys(platforms).join(', ')}.`)
  process.exit(1)
}

await withContents(wanted.length > 0 ? wanted : Object.keys(platforms), async (name, files) => {
  const folder = `jackdaw-${version}-${name}`
  const entries = files.map((file) => ({ ...file, path: `${folder}/${file.path}` }))
  const isZip = name === 'win-x64'
  const archive = `${folder}.${isZip ? 'zip' : 'tar.gz'}`
  const bytes = isZip ? createZip(entries) : await promisify(gzip)(tarOf(entries))
  writeFileSync(archive, bytes)
  console.log(`${archive}  ${(bytes.length / 1e6).toFixed(1)} MB`)
})
