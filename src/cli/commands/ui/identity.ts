/** Says which cluster the web UI's clients reach, and notices when that is no longer the same. */

import { createHash } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import type { Cluster } from '../../../client/cluster.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { findRealPath } from '../../../host/files.ts'
import { type ConnectOptions, isLocalCluster } from '../../../inspect/connect-options.ts'
import type { Watch } from '../../../inspect/watch/watch.ts'
import type { Target } from '../../../ui/api.ts'
import { findNamed, listRegistryUrls } from '../../connect/find-registry.ts'
import { normalizeRegistryUrl } from '../../connect/registry-settings.ts'
import { clusterNamed, type NamedCluster } from '../../connect/settings/named-clusters.ts'
import type { TargetOptions } from '../../connect/target.ts'
import { findHomeOption } from '../../local/local-command.ts'
import type { Context } from '../../run/context.ts'
import { type Machine, silent } from '../../run/machine.ts'

/** Throws if the profile has been removed. */
export const readProfile = (machine: Machine, options: ConnectOptions): NamedCluster | null =>
  options.cluster === undefined ? null : clusterNamed(options.cluster, silent(machine), options)

interface Opened {
  readonly context: Context
  readonly options: TargetOptions
  /** The profile with which the clients were opened. */
  readonly profile: NamedCluster | null
  readonly cluster: Cluster
  readonly watch: Watch
}

type Located = Omit<Target, 'clusterId'>

export class ClusterIdentifier {
  readonly #opened: Opened
  readonly #located: Located
  readonly #registryUrls: readonly string[]
  /** The first ID that either client has heard. */
  #firstId = ''

  constructor(opened: Opened) {
    this.#opened = opened
    this.#registryUrls = listConfiguredRegistry(opened) ?? []
    this.#located = addRegistry(locate(opened), this.#registryUrls)
  }

  get target(): Target {
    return { ...this.#located, clusterId: this.#findClusterId() }
  }

  async isOutdated({ isChange }: { readonly isChange: boolean }): Promise<boolean> {
    const { context, options, profile, cluster } = this.#opened
    // Each use of the registry reads the settings file again.
    const registryUrls = listConfiguredRegistry(this.#opened) ?? this.#registryUrls
    if (!isDeepStrictEqual(registryUrls, this.#registryUrls)) return true
    if (isLocalCluster(options)) return false
    if (!isDeepStrictEqual(readProfile(context.machine, options), profile)) return true
    if (isChange) await cluster.metadata([])
    else await this.#awaitFirstRound()
    return this.#findClusterId() !== this.#firstId
  }

  /** A tunnel keeps its address, so only the ID tells what is behind it. The newer one counts. */
  #findClusterId(): string {
    const { options, cluster, watch } = this.#opened
    if (isLocalCluster(options)) return ''
    const heard = [watch.view.clusterId, cluster.cache.clusterId ?? ''].filter((id) => id !== '')
    this.#firstId ||= heard[0] ?? ''
    return heard.find((id) => id !== this.#firstId) ?? this.#firstId
  }

  async #awaitFirstRound(): Promise<void> {
    const { watch } = this.#opened
    const hasEnded = () => watch.isReady || watch.view.problems.length > 0
    if (hasEnded()) return
    await new Promise<void>((resolve) => {
      const end = watch.onChange(() => {
        if (!hasEnded()) return
        end()
        resolve()
      })
    })
  }
}

function locate({ context, options, profile }: Opened): Located {
  if (isLocalCluster(options)) {
    const { root } = context.home
    const title = `local cluster in ${root}`
    return { title, location: digest(findRealPath(root)), ...findHomeOption(context) }
  }
  if (profile === null) {
    const addresses = options.bootstrapServer ?? ''
    return { title: addresses, location: digest([addresses]) }
  }
  const { name, addresses, route } = profile
  return { title: `${name} (${addresses})`, location: digest([name, addresses, route]) }
}

/**
 * The URLs without their logins. Empty for a local cluster's own registry, which may move to another
 * broker or port. Null if the settings can't be read, which each use of the registry reports.
 */
function listConfiguredRegistry({ context: { machine }, options }: Opened): string[] | null {
  try {
    const named = findNamed(options, silent(machine))?.servers.map(({ url }) => url)
    const urls = named ?? listRegistryUrls(machine.env.SCHEMA_REGISTRY_URL || undefined)
    return urls.map(normalizeRegistryUrl).sort()
  } catch (error) {
    if (error instanceof ToolError) return null
    throw error
  }
}

function addRegistry(located: Located, urls: readonly string[]): Located {
  if (urls.length === 0) return located
  const title = `${located.title}, with the schema registry ${urls.join(',')}`
  return { ...located, title, location: digest([located.location, urls]) }
}

/** A route may contain a proxy's password. */
const digest = (value: unknown): string =>
  createHash('sha256').update(JSON.stringify(value)).digest('hex')
