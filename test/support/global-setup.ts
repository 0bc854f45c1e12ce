/** The environment of all tests, and of the programs that they start. */
import { join } from 'node:path'
import { scratchFolder, setCertificatesAside } from './project.ts'

export function setup(): void {
  // Clusters reserve their ports there.
  process.env.XDG_STATE_HOME = join(scratchFolder(), 'state')
  setCertificatesAside()
}
