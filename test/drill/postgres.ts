/** A temporary PostgreSQL server with an `invoices` table. It listens only on a unix socket. */
import { execFileSync } from 'node:child_process'
import { chownSync, existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { which } from '../support/project.ts'

export interface Database {
  /** The PG* variables that select it. */
  readonly env: Record<string, string>
  stop(): void
}

const debianDirectory = '/usr/lib/postgresql'
const nobody = 65_534

/** The directory with the server's programs, which Debian keeps off the PATH. */
export function findPostgres(): string | null {
  if (which('psql') === null) return null
  const versions = existsSync(debianDirectory) ? readdirSync(debianDirectory) : []
  const initdb = versions
    .map((version) => join(debianDirectory, version, 'bin', 'initdb'))
    .findLast((path) => existsSync(path))
  const found = initdb ?? which('initdb')
  return found === null ? null : dirname(found)
}

export function startPostgres(): Database {
  const programs = findPostgres()!
  const directory = mkdtempSync(join(tmpdir(), 'drill-postgres-'))
  // PostgreSQL refuses to run as root.
  const isRoot = process.getuid?.() === 0
  if (isRoot) chownSync(directory, nobody, nobody)
  const env = { PGHOST: directory, PGPORT: '5432', PGUSER: 'billing', PGDATABASE: 'postgres' }
  const execute = (program: string, ...args: string[]) =>
    execFileSync(join(programs, program), args, {
      cwd: directory,
      env: { ...process.env, ...env, PGDATA: join(directory, 'data') },
      stdio: 'pipe',
      ...(isRoot && { uid: nobody, gid: nobody }),
    })
  const stop = () => {
    if (existsSync(join(directory, 'data', 'postmaster.pid'))) {
      execute('pg_ctl', 'stop', '--mode=immediate')
    }
    rmSync(directory, { recursive: true, force: true })
  }
  try {
    execute('initdb', '--no-sync', '--auth=trust', '--username=billing')
    const options = `-c listen_addresses='' -c fsync=off -k '${directory}'`
    execute('pg_ctl', 'start', '--log=server.log', `--options=${options}`)
    const columns = 'order_id bigint primary key, customer text not null, cents bigint not null'
    execute('psql', '--command', `create table invoices (${columns})`)
  } catch (error) {
    stop()
    throw error
  }
  return { env, stop }
}
