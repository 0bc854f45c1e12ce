// npm run try-package: installs the package into empty folders, from a tarball, from a git URL and
// with npx, unpacks the archive that needs no Node, and runs the main job with each: create a
// topic, pipe lines in, read them back, look at the lag of a group. It also starts the container
// image. The last line is "N passed, N failed". A git URL installs the last commit.
// `npm run try-package -- archive image` tries only these two. With `--from DIRECTORY`, it
// takes the tarball, the archive and the image from there instead of building them.
// `npm run try-package -- npm` runs the documented installations with npm 10, 11 and 12.
// Everything happens in a temporary folder, which is removed at the end.
import {
  chownSync,
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
} from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { parse } from 'yaml'
import {
  check,
  clusters,
  emptyFolder,
  equal,
  fails,
  firstLine,
  install,
  installed,
  mainJob,
  networks,
  outcome,
  removeNetwork,
  report,
  run,
  stop,
  temporary,
} from './package/trial.mjs'

await import('./ts.mjs')
const { tryNpmVersions } = await import('./package/npm-versions.ts')
const { packTarball } = await import('./package/tarball.ts')

const root = join(dirname(fileURLToPath(import.meta.url)), '..')
const { name: packageName, version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
// This catches files that are packed by mistake, such as docs/images or dist/compiled. It leaves
// room for ordinary growth: the tarball has about 2.8 MB.
const tarballBytesMax = 3_000_000
const archiveBytesMax = 55_000_000
const imageMegabytesMax = 160
const nodes = ['22', '24']
// Ubuntu 22.04 and Debian 12 ship these.
const oldNodes = ['12', '18']
// Node's own package runs a script that npm may refuse. The packages that it chooses from hold
// nothing but the files.
const nodePackage = `node-${process.platform}-${process.arch}`

let packing = Promise.resolve()

const defaultTries = {
  tarball: tryTarball,
  git: tryGitUrl,
  clone: tryFreshClone,
  archive: tryArchive,
  image: tryImage,
}
const tries = { ...defaultTries, npm: tryNpm }
const { values, positionals: wanted } = parseArgs({
  options: { from: { type: 'string' } },
  allowPositionals: true,
})
await Promise.all(
  (wanted.length > 0 ? wanted : Object.keys(defaultTries)).map((name) => tries[name]()),
)
await report()

async function tryTarball() {
  let tarball
  const isPacked = await check(
    `npm pack makes a tarball of less than ${tarballBytesMax / 1e6} MB`,
    async () => {
      await obtain(temporary, '.tgz', () => packTarball(root, temporary))
      tarball = join(
        temporary,
        readdirSync(temporary).find((name) => name.endsWith('.tgz')),
      )
      const { size } = statSync(tarball)
      if (size > tarballBytesMax) throw new Error(`it has ${size} bytes`)
    },
  )
  if (!isPacked) return
  const folder = emptyFolder('tarball')
  const isInstalled = await check('the tarball installs', () => install(folder, [tarball]))
  if (!isInstalled) return

  await check('the installed package has no scripts for npm to warn about', () => {
    const manifest = readFileSync(join(folder, 'node_modules', packageName, 'package.json'), 'utf8')
    equal(Object.keys(JSON.parse(manifest).scripts ?? {}).join(), '', 'its scripts')
  })
  await check(`the tarball's main job, Node ${process.versions.node}`, () => mainJob({ folder }))
  await check('npx runs the main job from the tarball', () =>
    mainJob({
      folder: emptyFolder('npx'),
      command: ['npx', '--yes', '--package', tarball, 'jackdaw'],
      // npx keeps what it installs in the cache.
      env: { npm_config_cache: join(temporary, 'npx-cache') },
    }),
  )

  const others = emptyFolder('nodes')
  const areThere = await check(`Node ${[...nodes, ...oldNodes].join(', ')} can be installed`, () =>
    install(
      others,
      [...nodes, ...oldNodes].map((major) => `node${major}@npm:${nodePackage}@${major}`),
    ),
  )
  if (areThere) {
    const withNode = (major) => ({
      PATH: `${join(others, 'node_modules', `node${major}`, 'bin')}${delimiter}${process.env.PATH}`,
    })
    for (const major of nodes) {
      await check(`the tarball's main job, Node ${major}`, () =>
        mainJob({ folder, env: withNode(major) }),
      )
    }
    for (const major of oldNodes) {
      await check(`Node ${major} gets told that it is too old`, async () => {
        const refuses = (command, args) =>
          fails(folder, command, args, /needs Node 20\.19/, withNode(major))
        await refuses(installed(folder), ['status'])
        await refuses(['node'], ['-e', `require('${packageName}')`])
        await refuses(['node'], [join(root, 'scripts', 'prepare.mjs')])
      })
    }
  }
  await check('a package without dist/ says how to get it', () => {
    rmSync(join(folder, 'node_modules', packageName, 'dist'), { recursive: true })
    return fails(folder, installed(folder), ['status'], /Install it again/)
  })
}

async function tryNpm() {
  const folder = emptyFolder('packed')
  const pack = () => obtain(folder, '.tgz', () => packTarball(root, folder))
  if (!(await check('the tarball is packed', pack))) return
  const tarball = readdirSync(folder).find((name) => name.endsWith('.tgz'))
  await tryNpmVersions(root, join(folder, tarball))
}

async function tryGitUrl() {
  const folder = emptyFolder('git')
  const isInstalled = await check('a git URL installs', () =>
    install(folder, ['--allow-git=all', `git+file://${root}`]),
  )
  if (isInstalled) await check("the git URL's main job", () => mainJob({ folder }))
}

async function tryFreshClone() {
  await check('npm pack in a fresh clone says what to run first', async () => {
    const clone = join(temporary, 'clone')
    await run(temporary, 'git', ['clone', '--quiet', '--depth', '1', `file://${root}`, clone])
    await fails(clone, ['npm'], ['pack'], /Run this first: {2}npm ci/)
  })
}

/** Uses the archive for this machine from a path with blanks, without Node and through a link. */
async function tryArchive() {
  const folder = emptyFolder('an archive')
  const platform = `${process.platform}-${process.arch}`
  const isThere = await check('npm run package makes an archive of less than 55 MB', async () => {
    await obtain(folder, `${version}-${platform}.tar.gz`, () =>
      run(folder, process.execPath, [join(root, 'scripts/package.mjs'), platform]),
    )
    const file = readdirSync(folder).find((name) => name.endsWith('.tar.gz'))
    const { size } = statSync(join(folder, file))
    if (size > archiveBytesMax) throw new Error(`it has ${size} bytes`)
    await run(folder, 'tar', ['-xzf', file])
    symlinkSync(`${file.replace('.tar.gz', '')}/bin`, join(folder, 'bin'))
    // The launcher needs this program if a link leads to it.
    const { stdout } = await outcome(folder, 'sh', ['-c', 'command -v readlink'])
    mkdirSync(join(folder, 'path'))
    symlinkSync(stdout.trim(), join(folder, 'path', 'readlink'))
    symlinkSync('../bin/jackdaw', join(folder, 'path', 'jackdaw'))
  })
  if (!isThere) return
  const env = { PATH: join(folder, 'path') }
  const command = [join(folder, 'path', 'jackdaw')]
  await check("the archive's main job, without Node", () => mainJob({ folder, command, env }))
  await check("the archive's three brokers, short names, registry and page", async () => {
    const home = { ...env, JACKDAW_HOME: mkdtempSync(join(temporary, 'home-')) }
    const cluster = { folder, command, env: home }
    const tool = (name, ...args) => run(folder, join(folder, 'bin', name), args, { env: home })
    clusters.add(cluster)
    try {
      await tool('jackdaw', 'start', '--brokers', '3')
      await tool('topics', '--create', '--topic', 'orders', '--replication-factor', '3')
      equal(await tool('kafka-topics.sh', '--list'), 'orders\n', 'the topics')
      const url = (await tool('jackdaw', 'schemas', 'serve')).trim()
      equal(await (await fetch(`${url}/subjects`)).text(), '[]', 'the subjects')
      const page = await firstLine(folder, command[0], ['ui', '--no-open', '--port', '0'], home)
      equal((await fetch(page.line)).status, 200, 'the status of the page')
      await page.end()
    } finally {
      await stop(cluster)
    }
  })
}

/**
 * Starts the image with the variables of examples/compose.yaml. No engine is needed: a network of
 * its own keeps its ports apart from those of this machine.
 */
async function tryImage() {
  const folder = emptyFolder('image')
  const network = `jackdaw-${process.pid}`
  const store = ['--root', join(folder, 'store'), '--runroot', join(folder, 'run')]
  const buildah = (...args) =>
    run(folder, 'buildah', [...store, '--storage-driver', 'vfs', ...args], { isCleanup: true })
  try {
    await run(folder, 'buildah', ['--version'])
    await run(folder, 'ip', ['netns', 'add', network])
    networks.add(network)
    await run(folder, 'ip', ['-n', network, 'link', 'set', 'lo', 'up'])
  } catch (error) {
    // The workflow must not publish an image that has never started.
    if (process.env.GITHUB_ACTIONS && values.from !== undefined) {
      return check('containers can start here', () => Promise.reject(error))
    }
    return console.log(`SKIPPED: the image requires Buildah and root: ${error.message.trim()}`)
  }
  try {
    let image
    const isLoaded = await check('npm run image makes an image of less than 160 MB', async () => {
      const platform = `linux-${process.arch}`
      await obtain(folder, `-image-${platform}.tar`, () =>
        run(folder, process.execPath, [join(root, 'scripts/image.mjs'), platform]),
      )
      const file = readdirSync(folder).find((name) => name.endsWith('.tar'))
      const countBytes = 'tar -xOf "$0" --wildcards "*.tar.gz" | gzip -d | wc -c'
      const size = Number(await run(folder, 'sh', ['-c', countBytes, file])) / 1e6
      if (size === 0 || size > imageMegabytesMax) throw new Error(`it has ${size} MB`)
      image = (await buildah('pull', '--quiet', `docker-archive:${join(folder, file)}`)).trim()
    })
    if (!isLoaded) return
    const data = join(folder, 'data')
    mkdirSync(data)
    chownSync(data, 1000, 1000)
    await check('a container runs the example for compose', () =>
      useContainer('Created topic orders.\n'),
    )
    await check('another container has its data', () => useContainer(''))
    await check('a container runs under another user ID', () =>
      useContainer('Created topic orders.\n', '1000680000:0'),
    )

    /** The image's own user has the data in a volume. */
    async function useContainer(expected, user = null) {
      const volume = user === null ? ['--volume', `${data}:/tmp/kraft-combined-logs`] : []
      const mounts = ['--add-host', 'kafka:127.0.0.1', ...volume]
      const home = user === null ? '/var/lib/jackdaw' : '/tmp/jackdaw-home'
      const container = (await buildah('from', ...mounts, image)).trim()
      const { kafka, topics } = parse(
        readFileSync(join(root, 'examples/compose.yaml'), 'utf8'),
      ).services
      const env = Object.entries(kafka.environment).flatMap((each) => ['--env', each.join('=')])
      const inside = (args, options = []) =>
        outcome(folder, 'ip', [
          ...['netns', 'exec', network, 'buildah', ...store, '--storage-driver', 'vfs', 'run'],
          ...(user === null ? [] : ['--user', user]),
          ...['--isolation', 'chroot', ...options, container, '--', ...args],
        ])
      const server = inside(['/etc/kafka/docker/run'], env)
      let ended = null
      server.then((result) => {
        ended = result
      })
      const { Test: test } = JSON.parse(await buildah('inspect', container)).Docker.config
        .Healthcheck
      // A container is healthy when its broker answers.
      while ((await inside(test.slice(1))).code !== 0) {
        if (ended !== null) throw new Error(`it ended with ${ended.code}:\n${ended.output}`)
      }
      const created = await inside(topics.command.trim().split(/\s+/))
      equal(created.code, 0, 'the exit code of the other service')
      equal(created.stdout, expected, 'its output')
      equal((await inside(['nc', '-z', 'kafka', '19092'])).code, 0, 'the exit code of nc')
      equal((await inside(['/usr/bin/env', 'bash', '-c', ':'])).code, 0, 'the exit code of env')
      const asked = await inside(['wget', '-qO-', 'http://kafka:8081/subjects'])
      equal(asked.stdout, '[]', 'the subjects')
      const page = await inside(['wget', '-qO-', 'http://localhost:9900/'])
      if (!page.stdout.startsWith('<!doctype html>')) throw new Error(`the page is ${page.output}`)
      const status = await inside(['cat', `${home}/run/1.json`])
      process.kill(JSON.parse(status.stdout).pid, 'SIGTERM')
      equal((await server).code, 0, 'the exit code after SIGTERM')
      await buildah('rm', container)
    }
  } finally {
    await removeNetwork(network)
  }
}

/** Each way to pack builds dist/ again and reads it, so they take turns. */
function obtain(folder, ending, pack) {
  if (values.from !== undefined) {
    const file = readdirSync(values.from).find((name) => name.endsWith(ending))
    return copyFileSync(join(values.from, file), join(folder, file))
  }
  packing = packing.then(pack, pack)
  return packing
}
