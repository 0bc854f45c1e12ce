// Checks a bundle against https://central.sonatype.org/publish/requirements/ in a rehearsal.
import { createHash } from 'node:crypto'
import { existsSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { outcome, run, temporary } from '../package/trial.mjs'

export async function receiveBundle(zip, options) {
  const directory = mkdtempSync(join(temporary, 'deployment-'))
  writeFileSync(`${directory}.zip`, zip)
  await run(directory, 'jar', ['--extract', '--file', `${directory}.zip`])
  const paths = readdirSync(directory, { recursive: true }).filter((path) =>
    /\.(jar|pom)$/.test(path),
  )
  const errors = paths.length === 0 ? ['the bundle is empty'] : []
  for (const path of paths) {
    for (const problem of await validate(directory, path, paths, options)) {
      errors.push(`${path}: ${problem}`)
    }
  }
  return { directory, errors }
}

async function validate(directory, path, paths, { keyring, groupPath }) {
  const read = (name) =>
    existsSync(join(directory, name)) ? readFileSync(join(directory, name)) : ''
  const problems = path.startsWith(`${groupPath}/`) ? [] : ['not in the namespace']
  for (const algorithm of ['md5', 'sha1']) {
    const actual = createHash(algorithm).update(read(path)).digest('hex')
    if (`${read(`${path}.${algorithm}`)}` !== actual) problems.push(`wrong ${algorithm}`)
  }
  const verify = ['--homedir', keyring, '--verify', `${path}.asc`, path]
  if ((await outcome(directory, 'gpg', verify)).code !== 0) problems.push('wrong signature')
  if (!path.endsWith('.pom')) return problems

  const pom = `${read(path)}`
  const parent = `${read(paths.find((other) => /-parent-[\d.]+\.pom$/.test(other)))}`
  const hasElement = (text, name) => new RegExp(`^  <${name}[ >]`, 'm').test(text)
  const missing = [
    ...['name', 'description'].filter((name) => !hasElement(pom, name)),
    ...['url', 'licenses', 'developers', 'scm'].filter((name) => !hasElement(pom + parent, name)),
    ...(pom.includes('<packaging>pom<') ? [] : ['.jar', '-sources.jar', '-javadoc.jar']).filter(
      (ending) => !paths.includes(path.replace(/\.pom$/, ending)),
    ),
  ]
  return [...problems, ...missing.map((name) => `no ${name}`)]
}
