/**
 * The browsers that were let in once, so that they stay in when `jackdaw ui` starts again. A
 * session secret can't last that long, because another user's program may listen on the same port
 * later and read it. So each browser has a key pair, whose private half no page can read. It signs
 * a text that is new with every start.
 *
 *   1. The address with the token leads to one with a ticket, which only the browser sees.
 *   2. With the ticket, the page leaves its public key here.
 *   3. After another start, the page signs the challenge and gets a new session.
 */
import { createPublicKey, verify } from 'node:crypto'
import { systemDisk } from '../../host/disk.ts'
import { isPrivateFile } from '../../host/private-folder.ts'
import { updateFile } from '../../host/update-file.ts'
import { isSecret } from './guard.ts'

interface KnownBrowser {
  readonly publicKey: string
  /** The address of the page. Another user may listen on another port. */
  readonly origin: string
  /** Whether it was let in to a console that is not read-only. */
  readonly mayChange: boolean
  /** In milliseconds. */
  readonly usedAt: number
}

/** The browsers that were used last stay. */
const browsersMax = 20
const unusedMaxMs = 30 * 24 * 60 * 60 * 1000

export interface KnownBrowsersOptions {
  readonly file: BrowsersFile
  readonly isReadOnly: boolean
  readonly now: () => number
  readonly randomText: () => string
}

export interface Signed {
  readonly publicKey: string
  readonly signature: string
}

export class KnownBrowsers {
  readonly challenge: string
  readonly #options: KnownBrowsersOptions
  #ticket: string | null = null

  constructor(options: KnownBrowsersOptions) {
    this.#options = options
    this.challenge = options.randomText()
  }

  /** For a browser that has the token. It replaces the ticket before. */
  newTicket(): string {
    this.#ticket = this.#options.randomText()
    return this.#ticket
  }

  async remember(
    origin: string,
    { ticket, publicKey }: { ticket: string; publicKey: string },
  ): Promise<boolean> {
    if (this.#ticket === null || !isSecret(ticket, this.#ticket)) return false
    this.#ticket = null
    await this.#write({ publicKey, origin, mayChange: !this.#options.isReadOnly })
    return true
  }

  /** Whether a browser may come back that has signed the challenge. */
  async isKnown(origin: string, { publicKey, signature }: Signed): Promise<boolean> {
    const { isReadOnly } = this.#options
    const known = this.#read().find((each) => each.publicKey === publicKey)
    if (known === undefined || known.origin !== origin || !(known.mayChange || isReadOnly)) {
      return false
    }
    const signed = Buffer.from(`jackdaw ui ${origin} ${this.challenge}`)
    const der = Buffer.from(publicKey, 'base64')
    const key = createPublicKey({ key: der, format: 'der', type: 'spki' })
    const form = { key, dsaEncoding: 'ieee-p1363' } as const
    if (!verify('sha256', signed, form, Buffer.from(signature, 'base64'))) return false
    await this.#write(known)
    return true
  }

  #read(): KnownBrowser[] {
    const { file, now } = this.#options
    return file.read().filter(({ usedAt }) => now() - usedAt < unusedMaxMs)
  }

  #write(used: Omit<KnownBrowser, 'usedAt'>): Promise<void> {
    const { file, now } = this.#options
    return file.update(() => {
      const others = this.#read().filter(({ publicKey }) => publicKey !== used.publicKey)
      return [{ ...used, usedAt: now() }, ...others].slice(0, browsersMax)
    })
  }
}

export interface BrowsersFile {
  read(): readonly KnownBrowser[]
  /** No other process writes while `change` runs. */
  update(change: () => readonly KnownBrowser[]): Promise<void>
}

const ownerOnly = 0o600

/** A file that others could have changed counts as empty. */
export const browsersFile = (path: string): BrowsersFile => ({
  read() {
    if (systemDisk.stat(path) === null || !isPrivateFile(path)) return []
    try {
      return JSON.parse(Buffer.from(systemDisk.readFile(path)).toString())
    } catch {
      return []
    }
  },
  update: (change) =>
    updateFile(systemDisk, path, () => `${JSON.stringify(change())}\n`, ownerOnly),
})
