/** Runs the commands of docs/installation.md with each npm, and without a compiler on the PATH. */
import assert from 'node:assert/strict'
import { mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { check, emptyFolder, fails, install, mainJob, run } from './trial.mjs'

const toolchains = [
  { npm: 10, node: '20' },
  { npm: 11, node: '24' },
  { npm: 12, node: 'latest' },
]

interface Installation {
  readonly name: string
  readonly script: string
  /** Without this, the main job runs the global command. */
  readonly command?: string[]
  /** npm warns about our `prepare` script, which Git URLs need. */
  readonly isFromSource?: boolean
  /** What it has to say if it can't work. */
  readonly refusal?: RegExp | undefined
}

export async function tryNpmVersions(root: string, tarball: string): Promise<void> {
  const tryToolchain = async ({ npm, node }: (typeof toolchains)[number]) => {
    const tools = emptyFolder(`npm-${npm}`)
    if (!(await check(`npm ${npm} installs`, () => installTools(tools, npm, node)))) return
    for (const [index, installation] of listInstallations(root, tarball, npm).entries()) {
      await check(`npm ${npm}, Node.js ${node}: ${installation.name}`, () =>
        tryInstallation(installation, emptyFolder(`npm-${npm}-${index}`), tools),
      )
    }
  }
  await Promise.all(toolchains.map(tryToolchain))
}

function listInstallations(root: string, tarball: string, npm: number): Installation[] {
  const page = readFileSync(join(root, 'docs/installation.md'), 'utf8')
  const url = `'git+file://${root}'`
  const readCommands = (heading: string) =>
    new RegExp(`## ${heading}\n.*?\`\`\`sh\n(.*?)\n\`\`\``, 's')
      .exec(page)![1]!
      .replaceAll(/git\+\S+/g, url)
      .split('\n')
  const [inProject, globally] = readCommands('From a Git URL') as [string, string]
  const inClone = [`git clone '${root}' clone`, 'cd clone', ...readCommands('From a clone')]
  const command = ['npx', '--no', '--', 'jackdaw']
  return [
    { name: 'the tarball, in a project', script: `npm install --save-dev '${tarball}'`, command },
    { name: 'the tarball, globally', script: `npm install --global '${tarball}'` },
    { name: 'a Git URL, in a project', script: inProject, command, isFromSource: true },
    { name: 'a Git URL, globally', script: globally, isFromSource: true },
    { name: 'a clone', script: inClone.join(' && '), isFromSource: true },
    {
      name: `a Git URL with --global ${npm < 12 ? 'names the form that works' : 'works'}`,
      script: `npm install --global --allow-git=all ${url}`,
      isFromSource: true,
      refusal: npm < 12 ? /npm pack --allow-git=all git\+/ : undefined,
    },
  ]
}

async function installTools(folder: string, npm: number, node: string): Promise<void> {
  await install(folder, [`npm@${npm}`, `node-${process.platform}-${process.arch}@${node}`])
  // npm clones with submodules, and git-submodule is a shell script.
  for (const name of ['git', 'sh', 'basename', 'sed', 'uname']) {
    const path = await run(folder, 'sh', ['-c', `command -v ${name}`])
    symlinkSync(path.trim(), join(folder, 'node_modules/.bin', name))
  }
}

async function tryInstallation(
  installation: Installation,
  folder: string,
  tools: string,
): Promise<void> {
  const prefix = join(folder, 'global')
  const modules = join(prefix, 'lib/node_modules')
  const { script, refusal, isFromSource, command = [join(prefix, 'bin/jackdaw')] } = installation
  const env = { PATH: join(tools, 'node_modules/.bin'), npm_config_prefix: prefix }
  const args = ['-c', `exec 2>&1; ${script}`]
  mkdirSync(modules, { recursive: true })
  if (refusal) {
    await fails(folder, ['sh'], args, refusal, env)
    const entries = readdirSync(modules, { recursive: true, withFileTypes: true })
    assert(!entries.some((entry) => entry.isSymbolicLink()), 'it leaves a dangling link')
    return
  }
  const output = await run(folder, 'sh', args, { env })
  assert.doesNotMatch(output, /DeprecationWarning|EBADENGINE|\((pre|post)?install: /)
  if (!isFromSource) assert.doesNotMatch(output, /allowScripts/)
  await mainJob({ folder, command, env })
}
