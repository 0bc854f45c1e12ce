// npm run rehearse-release: releases the last commit from a temporary clone to registries on
// loopback, and uses it from there. The last line is "N passed, N failed".
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import {
  appendFileSync,
  chmodSync,
  mkdirSync,
  readFileSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { delimiter, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import {
  check,
  children,
  cleanups,
  emptyFolder,
  environment,
  equal,
  fails,
  installed,
  mainJob,
  report,
  run,
  temporary,
} from './package/trial.mjs'
import { receiveBundle } from './release/central-requirements.mjs'
import {
  createProject,
  replaceModule,
  useFromGo,
  useFromMaven,
  useFromNode,
} from './release/consumers.mjs'
import {
  serve,
  startDeadEnd,
  startImageRegistry,
  startNpm,
  startPypi,
} from './release/local-registries.mjs'

await import('./ts.mjs')
const { readProject } = await import('./release/names.ts')
const { FakeCentral, FakeGitHub, secrets } = await import('./release/stand-ins.ts')

const exampleOwner = [
  ...['--repository', 'https://example.com/owner/jackdaw', '--npm', '@example/jackdaw-rehearsal'],
  ...['--pypi', 'jackdaw-rehearsal', '--image', 'registry.example.com/owner/jackdaw'],
]

const root = fileURLToPath(new URL('..', import.meta.url))
const origin = join(temporary, 'origin.git')
const clone = join(temporary, 'clone')
const tools = join(temporary, 'tools', 'bin')
const keyring = emptyFolder('keyring')
const mavenHome = emptyFolder('maven-home')
const registriesFile = join(temporary, 'registries.json')
const npmConfig = join(temporary, 'npmrc')

// Every command below inherits these.
Object.assign(process.env, {
  PATH: `${tools}${delimiter}${process.env.PATH}`,
  GIT_CONFIG_GLOBAL: join(temporary, 'gitconfig'),
  GNUPGHOME: keyring,
  MAVEN_OPTS: `-Duser.home=${mavenHome} -XX:TieredStopAtLevel=1 -XX:+UseSerialGC`,
  UV_CACHE_DIR: join(temporary, 'uv'),
  UV_PYTHON_DOWNLOADS: 'never',
})
writeFileSync(
  process.env.GIT_CONFIG_GLOBAL,
  '[user]\nname = Rehearsal\nemail = rehearsal@example.com\n',
)

const git = (...args) => run(clone, 'git', args)
const npmRun = (cwd, ...args) => run(cwd, 'npm', ['run', '--silent', ...args])
const publishArguments = ['run', '--silent', 'release', '--', 'publish', '--to', registriesFile]
const readChecksums = (folder) => readFileSync(join(folder, 'release/files/SHA256SUMS'), 'utf8')

const github = new FakeGitHub()
let names
let version
let registries
let central
/** Blocks every host but loopback, for the commands that publish. */
let isolated

await must('a fresh clone installs', async () => {
  await run(temporary, 'git', ['init', '--bare', '--initial-branch=main', origin])
  await run(root, 'git', ['push', origin, 'HEAD:refs/heads/main'])
  await run(temporary, 'git', ['clone', origin, clone])
  await run(clone, 'npm', ['ci'])
})
if (readProject(clone).names.repository === null) {
  await must('the release refuses to publish without an owner', async () => {
    writeFileSync(registriesFile, '{}')
    await fails(clone, ['npm'], publishArguments, /no owner yet/)
  })
  await must("the owner's command sets the names", async () => {
    await npmRun(clone, 'set-owner', '--', ...exampleOwner)
    await git('add', '--all')
    await git('commit', '--message', 'Set the owner')
  })
}
await must('npm version sets a new version', async () => {
  const next = readProject(clone).version.replace(/\d+$/, (patch) => Number(patch) + 1)
  appendFileSync(join(clone, 'CHANGELOG.md'), `\n## ${next}\n\nA rehearsal.\n`)
  await git('commit', '--all', '--message', 'Describe the release')
  await run(clone, 'npm', ['version', next])
  await git('push', '--follow-tags', 'origin', 'main')
  ;({ names, version } = readProject(clone))
})
await check('the quick tests pass under the new names', async () => {
  await npmRun(clone, 'build')
  await npmRun(clone, 'test')
})
await check('the tests of the docs and the package pass under the new names', async () => {
  const tests = ['test/e2e/docs/', 'test/package/', 'test/e2e/cluster/fixtures']
  await npmRun(clone, 'test:ci', '--', '--project', 'thorough', '--tagsFilter=!slow', ...tests)
})
await must('the registries start', startRegistries)
await must('the release builds', () => npmRun(clone, 'release', '--', 'build'))
await must("the release refuses to publish files that it hasn't tried", () =>
  refusesToPublish(/haven't passed/),
)
await must('every artifact passes its trial', async () => {
  console.log((await npmRun(clone, 'release', '--', 'try')).trimEnd().replaceAll(/^/gm, '  '))
})
await must('the release refuses to publish a file that changed after its trial', async () => {
  const file = join(clone, `release/files/jackdaw-${version}.cdx.json`)
  const { size } = statSync(file)
  appendFileSync(file, '\n')
  await refusesToPublish(/haven't passed/)
  truncateSync(file, size)
})
await must(
  'the release waits for the owner to push the Go tag and create the npm package',
  async () => {
    await refusesToPublish(/The tag go\/\S+ is missing.*until you create/s)
    equal(central.uploads + github.releases.length, 0, 'the uploads')
    await git('push', 'origin', `HEAD:refs/tags/go/v${version}`)
    const manifest = JSON.stringify({ name: names.npm, version: '0.0.0' })
    const args = ['publish', '--access=public', `--registry=${registries.npm}`]
    await run(createProject({ 'package.json': manifest }), 'npm', args, { env: isolated })
  },
)
await must('the release publishes, although it is killed after each step', async () => {
  const confirmed = new Set()
  for (let step = await publishOneStep(); step !== undefined; step = await publishOneStep()) {
    if (confirmed.has(step)) throw new Error(`it repeats the step "${step}"`)
    confirmed.add(step)
    console.log(`  killed after: ${step}`)
  }
  equal(central.uploads, 1, 'the uploads to Maven Central')
  equal(github.releases.map(({ draft }) => draft).join(), 'false', 'the drafts on GitHub')
  const { assets } = github.releases[0]
  const sums = assets
    .filter(({ name }) => name !== 'SHA256SUMS')
    .map(({ name, digest }) => `${digest.replace('sha256:', '')}  ${name}\n`)
  equal(sums.join(''), readChecksums(clone), 'the files on GitHub')
})
await usePublishedRelease()
await useEarlierNames()
await check('a second clone builds the same bytes', async () => {
  const second = join(temporary, 'second-clone')
  await run(temporary, 'git', ['clone', origin, second])
  await run(second, 'npm', ['ci'])
  await npmRun(second, 'release', '--', 'build')
  equal(readChecksums(second), readChecksums(clone), 'the checksums')
})
await report()

/** A check that the later ones depend on. */
async function must(name, body) {
  if (!(await check(name, async () => void (await body())))) await report()
}

function refusesToPublish(reason) {
  return fails(clone, ['npm'], publishArguments, reason, isolated)
}

/** Returns the step after which it killed the release, or undefined if nothing was left to do. */
async function publishOneStep() {
  const args = ['scripts/release.mjs', 'publish', '--to', registriesFile]
  const child = spawn('node', args, { cwd: clone, env: { ...environment(), ...isolated } })
  children.add(child)
  let output = ''
  const findStep = () => /^confirmed (.*)\n/m.exec(output)?.[1]
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (text) => {
      output += text
      if (findStep()) child.kill('SIGKILL')
    })
  }
  const [code, signal] = await once(child, 'close')
  children.delete(child)
  if (code !== 0 && !(signal && findStep())) throw new Error(output)
  return findStep()
}

/** Only other people's artifacts are redirected to the real repository. */
function handleCentral(request, groupPath) {
  const { pathname } = new URL(request.url)
  const isOurs = pathname.includes('jackdaw') || pathname.startsWith(`/maven2/${groupPath}/`)
  if (pathname.startsWith('/maven2/') && !isOurs) {
    return Response.redirect(`https://repo.maven.apache.org${pathname}`)
  }
  central.advance()
  return central.handle(request)
}

async function startRegistries() {
  await run(temporary, 'python3', ['-m', 'venv', 'tools'])
  await run(temporary, join(tools, 'pip'), ['install', 'uv==0.13.15', 'pypiserver==2.4.3'])
  chmodSync(keyring, 0o700)
  cleanups.push(() =>
    run(temporary, 'gpgconf', ['--homedir', keyring, '--kill', 'all'], { isCleanup: true }),
  )
  const newKey = ['--passphrase=throwaway', '--quick-generate-key', 'rehearsal@example.com']
  await run(temporary, 'gpg', ['--batch', '--pinentry-mode=loopback', ...newKey])

  const groupPath = names.mavenGroup.replaceAll('.', '/')
  central = new FakeCentral((zip) => receiveBundle(zip, { keyring, groupPath }))
  const centralUrl = await serve((request) => handleCentral(request, groupPath))
  const [npm, pypi, images] = await Promise.all([
    startNpm(names.npm),
    startPypi(tools),
    startImageRegistry(),
  ])
  registries = {
    npm: `${npm}/`,
    pypiUpload: `${pypi}/`,
    pypiIndex: `${pypi}/simple/`,
    central: centralUrl,
    mavenRepository: `${centralUrl}/maven2`,
    github: await serve((request) => github.handle(request)),
    image: `${new URL(images).host}/owner/jackdaw`,
    git: origin,
  }
  writeFileSync(registriesFile, JSON.stringify(registries))
  writeFileSync(
    npmConfig,
    `registry=${npm}/\n//${new URL(npm).host}/:_authToken=throwaway\nupdate-notifier=false\n`,
  )
  const mirror = `<id>rehearsal</id><mirrorOf>*</mirrorOf><url>${registries.mavenRepository}</url>`
  mkdirSync(join(mavenHome, '.m2'))
  writeFileSync(
    join(mavenHome, '.m2/settings.xml'),
    `<settings><mirrors><mirror>${mirror}</mirror></mirrors></settings>`,
  )
  appendFileSync(
    process.env.GIT_CONFIG_GLOBAL,
    `[url "file://${origin}"]\ninsteadOf = ${names.repository}\n`,
  )

  const proxy = await startDeadEnd(names.repository)
  const proxies = { http_proxy: proxy, https_proxy: proxy, no_proxy: '127.0.0.1' }
  isolated = {
    ...proxies,
    ...Object.fromEntries(
      Object.entries(proxies).map(([name, value]) => [name.toUpperCase(), value]),
    ),
    npm_config_userconfig: npmConfig,
    npm_config_cache: join(temporary, 'npm-cache'),
    UV_PUBLISH_TOKEN: 'throwaway',
    ...secrets,
    SIGNING_PASSPHRASE: 'throwaway',
  }
}

function goEnvironment() {
  return {
    ...isolated,
    JACKDAW_BIN: join(clone, 'bin', 'jackdaw'),
    GOMODCACHE: join(temporary, 'go-modules'),
    GOFLAGS: '-modcacherw',
    GOPROXY: 'direct',
    GOSUMDB: 'off',
    GOINSECURE: new URL(names.repository).host,
  }
}

async function usePublishedRelease() {
  await check('npx runs the main job', () =>
    mainJob({ folder: createProject(), command: ['npx', '--yes', names.npm], env: isolated }),
  )
  await check('uvx runs the main job', () => {
    const env = { ...isolated, UV_DEFAULT_INDEX: registries.pypiIndex }
    return mainJob({ folder: createProject(), command: ['uvx', names.pypi], env })
  })
  await check(
    'go get works in a library, and go mod tidy in a module that depends on it',
    async () => {
      const env = goEnvironment()
      const addDependency = ['get', names.goModule]
      const library = await useFromGo({ module: names.goModule, addDependency, env })
      await run(library, 'go', ['mod', 'tidy'], { env })
      const dependent = createProject({
        'go.mod': 'module orders.test/service\n\ngo 1.24\n',
        'service.go': 'package service\n\nimport _ "orders.test/library"\n',
      })
      await run(dependent, 'go', replaceModule('orders.test/library', library), { env })
      await run(dependent, 'go', ['mod', 'tidy'], { env })
      const found = await run(dependent, 'go', ['list', '-m', names.goModule], { env })
      equal(found, `${names.goModule} v${version}\n`, 'the module')
    },
  )
  await check('a Maven dependency works', () => {
    const options = [`-Dmaven.repo.local=${emptyFolder('maven-consumer')}`]
    return useFromMaven({
      group: names.mavenGroup,
      artifact: 'jackdaw-embedded-kafka',
      version,
      options,
    })
  })
  await check('the tag latest has the images that were built, for both processors', async () => {
    const get = async (reference, type) => {
      const url = `http://${registries.image.replace('/', '/v2/')}/manifests/${reference}`
      const headers = { accept: `application/vnd.docker.distribution.${type}.v2+json` }
      return (await fetch(url, { headers })).json()
    }
    const { manifests } = await get('latest', 'manifest.list')
    for (const [architecture, cpu] of [
      ['amd64', 'x64'],
      ['arm64', 'arm64'],
    ]) {
      const { digest } = manifests.find(({ platform }) => platform.architecture === architecture)
      const file = `release/files/jackdaw-${version}-image-linux-${cpu}.tar`
      const [{ Config }] = JSON.parse(await run(clone, 'tar', ['-xOf', file, 'manifest.json']))
      equal((await get(digest, 'manifest')).config.digest, `sha256:${Config.slice(0, 64)}`, cpu)
    }
  })
}

/** Projects that were set up before Jackdaw had an owner. */
async function useEarlierNames() {
  await check("an npm alias keeps the command and the import of 'jackdaw'", async () => {
    const folder = createProject()
    await run(folder, 'npm', ['install', '--no-audit', `jackdaw@npm:${names.npm}`], {
      env: isolated,
    })
    await run(folder, installed(folder)[0], ['--version'])
    await useFromNode(folder, 'jackdaw')
  })
  await check('Go still imports "jackdaw" through replace', async () => {
    const env = goEnvironment()
    const addDependency = replaceModule('jackdaw', join(clone, 'go'))
    await run(await useFromGo({ module: 'jackdaw', addDependency, env }), 'go', ['mod', 'tidy'], {
      env,
    })
  })
  await check('Maven still finds jackdaw:jackdaw after mvn install', async () => {
    await run(clone, 'mvn', ['--batch-mode', '--quiet', '--file', 'java', 'install'])
    await useFromMaven({ group: 'jackdaw', version })
  })
  await check('the Go module and its example are valid under the new names', async () => {
    for (const module of ['go', 'examples/go'])
      await run(join(clone, module), 'go', ['vet', './...'])
  })
}
