// npm run image: writes container images for Linux into the current folder, as files for `docker
// load`. They take the place of the image apache/kafka. `npm run image -- linux-x64` writes only
// this one.
//
// An image has the files of the archive (scripts/package.mjs), and from Debian the C library that
// Node needs and a shell. apt-get downloads these, also for another processor, without installing
// anything. So this runs on Debian, and elsewhere in a container with Node and Debian.
import { execFileSync, spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { gzip } from 'node:zlib'
import { filesIn, publishedNames, run, version, withContents } from './package/contents.mjs'

const { tarOf } = await import('./package/tar.ts')
const { usualVolumes } = await import('../src/cluster/image-volumes.ts')
const { configFiles } = await import('../src/cli/commands/shims/kafka-home/config-files.ts')
const { listServerScripts } = await import('../src/cli/commands/shims/kafka-home/write-home.ts')

/** The names of processors at Debian and in images. */
const processors = { 'linux-x64': 'amd64', 'linux-arm64': 'arm64' }
const debian = { release: 'bookworm', keys: '/usr/share/keyrings/debian-archive-keyring.gpg' }
const packages = [
  // Only for the license texts that the other packages refer to.
  'base-files',
  'bash',
  'busybox-static',
  // Only for the copyright file of libgcc-s1 and libstdc++6.
  'gcc-12-base',
  'libc6',
  'libgcc-s1',
  'libstdc++6',
  'libtinfo6',
  'netcat-traditional',
  'tini',
]

/** Commands for health checks and for scripts that create topics. */
const busyboxCommands =
  '[ awk base64 basename cat chgrp chmod chown clear cp cut date df dirname du echo egrep env expr false find free grep gunzip gzip head hostname id kill less ln ls md5sum mkdir mktemp mv netstat nslookup od pidof ping printf ps pwd readlink realpath rm rmdir sed seq sh sha256sum sleep sort stat tail tar tee test timeout touch tr true tty uname uniq vi wc wget which whoami xargs yes'

/** The user of apache/kafka has this id, too. */
const user = 1000
/** The image's own directory, and then the other places where people mount the data. */
const dataFolders = [
  'tmp/kraft-combined-logs',
  ...[...usualVolumes.keys()].map((path) => path.slice(1)).sort(),
]
const home = 'var/lib/jackdaw'

const wanted = process.argv.slice(2)
const unknown = wanted.find((name) => !Object.hasOwn(processors, name))
if (unknown !== undefined) {
  console.error(`There is no image for ${unknown}, only for ${Object.keys(processors).join(', ')}.`)
  process.exit(1)
}

await withContents(wanted.length > 0 ? wanted : Object.keys(processors), async (name, files) => {
  const isOwn = ({ path }) => /^(LICENSE|NOTICE|bin\/|lib\/(dist\/|package\.json))/.test(path)
  const isForReaders = ({ path }) => /^(docs\/|README)|\.cmd$/.test(path)
  const used = files.filter((file) => !isForReaders(file)).map(withPrologue)
  const placed = (file) => ({ ...file, path: `opt/jackdaw/${file.path}` })
  const { files: systemFiles, sources } = debianFiles(processors[name])
  // A new release of Jackdaw changes only the second layer.
  const layers = [
    [...systemFiles, ...system(sources), ...used.filter((file) => !isOwn(file)).map(placed)],
    [...listKafkaHomeFiles(), ...used.filter(isOwn).map(placed)],
  ].map(tarOf)
  const file = `jackdaw-${version}-image-${name}.tar`
  const bytes = await imageOf(layers, processors[name])
  writeFileSync(file, bytes)
  writeFileSync(`${file}.sources.txt`, `${sources}\n`)
  const unpacked = layers.reduce((sum, { length }) => sum + length, 0)
  const inMb = (size) => `${(size / 1e6).toFixed(1)} MB`
  console.log(`${file}  ${inMb(bytes.length)}, unpacked ${inMb(unpacked)}`)
})

/** What `jackdaw shims --kafka-home` writes besides the tools. /opt/kafka is a link to it. */
function listKafkaHomeFiles() {
  const root = 'opt/jackdaw'
  return [
    // Any user can add directories, but not replace Jackdaw's.
    { path: root, mode: 0o1777 },
    ...listServerScripts(`/${root}/bin/jackdaw`, '/opt/kafka').map(({ fileName, text }) => ({
      path: `${root}/bin/${fileName}`,
      bytes: Buffer.from(text),
    })),
    ...['config', 'config/kraft'].map((name) => ({ path: `${root}/${name}`, user })),
    ...Object.entries(configFiles).map(([name, text]) => ({
      path: `${root}/config/${name}`,
      bytes: Buffer.from(text),
      mode: 0o644,
      user,
    })),
  ]
}

/** All other commands are links to this one, or run it. */
function withPrologue(file) {
  if (file.path !== 'bin/jackdaw') return file
  const prologue = readFileSync(new URL('image/prologue.sh', import.meta.url), 'utf8')
  const [interpreter, ...lines] = String(file.bytes).split('\n')
  return { ...file, bytes: Buffer.from([interpreter, prologue, ...lines].join('\n')) }
}

/** The format of `docker save`, with packed layers: not every program loads a packed file. */
async function imageOf(layers, architecture) {
  const hashOf = (bytes) => createHash('sha256').update(bytes).digest('hex')
  const hashes = layers.map(hashOf)
  const named = await Promise.all(
    layers.map(async (bytes, index) => ({
      path: `${hashes[index]}.tar.gz`,
      bytes: await promisify(gzip)(bytes),
    })),
  )
  const config = jsonOf({
    architecture,
    os: 'linux',
    // The commit's date, so that a commit always gives the same image.
    created: findCommitDate(),
    config: {
      User: `${user}`,
      WorkingDir: '/',
      Cmd: ['/etc/kafka/docker/run'],
      Env: [
        'PATH=/opt/jackdaw/bin:/usr/local/bin:/usr/bin:/bin',
        `JACKDAW_HOME=/${home}`,
        // Tools that someone runs in the container are for its broker, or for another container's.
        'JACKDAW_NO_START=1',
        `JACKDAW_IMAGE_LOG_DIR=/${dataFolders[0]}`,
      ],
      ExposedPorts: { '9092/tcp': {}, '8081/tcp': {}, '9900/tcp': {} },
      Volumes: { [`/${dataFolders[0]}`]: {} },
      Healthcheck: {
        Test: ['CMD', '/etc/kafka/docker/healthcheck'],
        ...{ Interval: 10e9, Timeout: 10e9, StartPeriod: 60e9, StartInterval: 1e9, Retries: 3 },
      },
    },
    rootfs: { type: 'layers', diff_ids: hashes.map((hash) => `sha256:${hash}`) },
    history: layers.map(() => ({ created_by: 'npm run image' })),
  })
  const configFile = `${hashOf(config)}.json`
  const manifest = {
    Config: configFile,
    RepoTags: [...new Set([publishedNames.image, 'jackdaw'])].flatMap((name) => [
      `${name}:${version}`,
      `${name}:latest`,
    ]),
    Layers: named.map(({ path }) => path),
  }
  return tarOf([
    { path: 'manifest.json', bytes: jsonOf([manifest]), mode: 0o644 },
    { path: configFile, bytes: config, mode: 0o644 },
    ...named.map((each) => ({ ...each, mode: 0o644 })),
  ])
}

function findCommitDate() {
  const cwd = fileURLToPath(new URL('.', import.meta.url))
  const { status, stdout } = spawnSync('git', ['log', '-1', '--format=%ct'], { cwd })
  return new Date(status === 0 ? Number(stdout) * 1000 : 0).toISOString()
}

function jsonOf(value) {
  return Buffer.from(JSON.stringify(value))
}

function system(sources) {
  const text = (path, lines, mode = 0o644) => ({ path, bytes: Buffer.from(`${lines}\n`), mode })
  return [
    text('usr/share/doc/SOURCES', sources),
    ...busyboxCommands.split(' ').map((name) => ({ path: `bin/${name}`, link: 'busybox' })),
    // That of busybox lacks -z, with which health checks try a port.
    { path: 'bin/nc', link: 'nc.traditional' },
    text(
      'etc/passwd',
      `root:x:0:0:root:/root:/bin/bash\nappuser:x:${user}:${user}::/home/appuser:/bin/bash`,
    ),
    text('etc/group', `root:x:0:\nappuser:x:${user}:`),
    // Where scripts look for Kafka.
    { path: 'opt/kafka', link: 'jackdaw' },
    ...['run', 'healthcheck'].map((name) => ({
      path: `etc/kafka/docker/${name}`,
      bytes: readFileSync(new URL(`image/${name}.sh`, import.meta.url)),
    })),
    { path: 'tmp', mode: 0o1777 },
    { path: 'usr/bin/env', link: '/bin/busybox' },
    ...['home/appuser', home].map((path) => ({ path, user })),
    // For any user ID. A new volume gets the same permissions.
    ...dataFolders.map((path) => ({ path, user, mode: 0o1777 })),
  ]
}

/** The URL of one of Debian's archives, from this machine's apt sources. */
function findMirror(archive) {
  const query = ['indextargets', '--no-release-info', '--format', '$(REPO_URI)']
  const urls = execFileSync('apt-get', query, { encoding: 'utf8' }).split('\n')
  const found = urls.find((url) => new RegExp(`/${archive}(/|\\.list/?)$`).test(url))
  if (found === undefined)
    throw new Error(`apt has no source for the "${archive}" archive; add one`)
  return found
}

/** The programs and libraries of the packages, their licenses, and where their source is. */
function debianFiles(architecture) {
  const folder = mkdtempSync(join(tmpdir(), 'jackdaw-debian-'))
  try {
    for (const name of ['lists/partial', 'archives/partial', 'files']) {
      mkdirSync(join(folder, name), { recursive: true })
    }
    const sources = ['debian', 'debian-security'].map((name) => {
      const suite = name === 'debian' ? debian.release : `${debian.release}-security`
      return `deb [signed-by=${debian.keys}] ${findMirror(name)} ${suite} main\n`
    })
    writeFileSync(join(folder, 'sources.list'), sources.join(''))
    // Nothing of this machine's own lists and packages is read or changed.
    const options = {
      'APT::Architecture': architecture,
      'APT::Architectures::': architecture,
      'APT::Sandbox::User': 'root',
      'Dir::State': folder,
      'Dir::State::status': '/dev/null',
      'Dir::Cache': folder,
      'Dir::Etc::sourcelist': join(folder, 'sources.list'),
      'Dir::Etc::sourceparts': '/dev/null',
    }
    const apt = Object.entries(options).flatMap(([name, value]) => ['-o', `${name}=${value}`])
    run('apt-get', [...apt, 'update'], folder)
    run('apt-get', [...apt, 'download', ...packages], folder)
    const downloads = readdirSync(folder).filter((name) => name.endsWith('.deb'))
    for (const name of downloads) run('dpkg-deb', ['--extract', name, 'files'], folder)
    const isNeeded =
      /^(lib|lib64|usr\/lib)\/([^/]+\/)?[^/]+\.so[^/]*$|^bin\/|^usr\/bin\/tini$|\/copyright$/
    return {
      files: filesIn(join(folder, 'files'))
        .filter(({ path }) => isNeeded.test(path) || path.startsWith('usr/share/common-licenses/'))
        .sort((one, other) => (one.path < other.path ? -1 : 1)),
      sources: [
        "# The image's Debian packages, their versions, and their source code. For their licenses,",
        '# see /usr/share/doc and /usr/share/common-licenses.',
        ...downloads.sort().map((name) => describeSource(join(folder, name))),
      ].join('\n'),
    }
  } finally {
    rmSync(folder, { recursive: true })
  }
}

/** Debian keeps the source of every version. A static program also has code of other packages. */
function describeSource(file) {
  const fields = ['Package', 'Version', 'source:Package', 'source:Version', 'Built-Using']
  const format = fields.map((field) => `\${${field}}`).join('\n')
  const shown = execFileSync('dpkg-deb', ['--show', '--showformat', format, file])
  const [name, packageVersion, source, sourceVersion, builtUsing] = String(shown).split('\n')
  const linked = [...builtUsing.matchAll(/(\S+) \(= (\S+)\)/g)].map((match) => match.slice(1))
  const urls = [[source, sourceVersion], ...linked].map(
    (parts) => `https://snapshot.debian.org/package/${parts.map(encodeURIComponent).join('/')}/`,
  )
  return [name, packageVersion, ...urls].join(' ')
}
