/** Packs the tarball that is published on npm. */
import { execFile } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'

const run = promisify(execFile)

/**
 * A Git URL needs the `prepare` script, but npm warns about it in a tarball. Packing twice removes
 * it without touching the checkout's package.json.
 */
export async function packTarball(root: string, destination: string): Promise<void> {
  const pack = (cwd: string, into: string) =>
    run('npm', ['pack', '--loglevel=error', '--pack-destination', into], { cwd })
  const scratch = mkdtempSync(join(tmpdir(), 'jackdaw-tarball-'))
  try {
    await pack(root, scratch)
    await run('tar', ['-xzf', readdirSync(scratch)[0]!], { cwd: scratch })
    const path = join(scratch, 'package', 'package.json')
    const manifest = JSON.parse(readFileSync(path, 'utf8'))
    for (const field of ['scripts', 'allowScripts', 'devDependencies']) delete manifest[field]
    writeFileSync(path, `${JSON.stringify(manifest, null, 2)}\n`)
    await pack(join(scratch, 'package'), destination)
  } finally {
    rmSync(scratch, { recursive: true })
  }
}
