import { plainWord } from '../../../base/shell-word.ts'
import { ToolError, usageError } from '../../../compat/tool-error.ts'
import { refuseTogether } from '../../options/checks.ts'
import type { Options } from '../../options/options.ts'
import { hasOption } from '../../options/words.ts'
import type { Machine } from '../../run/machine.ts'
import { type AclsOption, aclsDeclaration } from './declaration.ts'

const { actions } = aclsDeclaration
export type Action = (typeof actions)[number]

export function onlyAction(options: Options<AclsOption>): Action {
  const given = actions.filter((action) => options.has(action))
  if (given.length === 1) return given[0]!
  throw usageError('Command must include exactly one action: --list, --add, --remove. ')
}

const conveniences = ['producer', 'consumer'] as const

/** Checks the options in the order of Kafka's tool. */
export function validateOptions(options: Options<AclsOption>): void {
  refuseTogether(options, 'list', [
    ...conveniences,
    'allow-host',
    'allow-principal',
    'deny-host',
    'deny-principal',
  ])
  for (const each of conveniences) {
    refuseTogether(options, each, ['operation', 'deny-principal', 'deny-host'])
  }
  if (options.has('principal') && !options.has('list')) {
    throw usageError('The --principal option is only available if --list is set')
  }
  if (options.has('producer') && !options.has('topic')) {
    throw usageError('With --producer you must specify a --topic')
  }
  if (options.has('idempotent') && !options.has('producer')) {
    throw usageError('The --idempotent option is only available if --producer is set')
  }
  if (options.has('consumer') && !isForConsumer(options)) {
    throw usageError(
      'With --consumer you must specify a --topic and a --group and no --cluster or --transactional-id option should be specified.',
    )
  }
}

/** Without a principal, Kafka's tool ignores these options and removes all ACLs of a resource. */
export function refuseWiderRemoval(options: Options<AclsOption>): void {
  if (options.has('allow-principal') || options.has('deny-principal')) return
  const narrowing = (['operation', 'allow-host', 'deny-host', ...conveniences] as const).find(
    (name) => options.has(name),
  )
  const isAll = (name: string) => name.trim().toLowerCase() === 'all'
  if (narrowing === undefined || (narrowing === 'operation' && options.all(narrowing).every(isAll)))
    return
  throw new ToolError(
    `--${narrowing} only selects ACLs together with a principal, so nothing was removed`,
    {
      hint: `Add --allow-principal or --deny-principal, or leave out --${narrowing} to remove all ACLs of the resource.`,
    },
  )
}

function isForConsumer(options: Options<AclsOption>): boolean {
  const isOther = options.has('cluster') || options.has('transactional-id')
  return options.has('topic') && options.has('group') && (options.has('producer') || !isOther)
}

/** Here --cluster takes no value, so `--cluster prod` would address the local cluster. */
export async function refuseProfileAsResource(machine: Machine): Promise<void> {
  const { argv } = machine
  const selectors = ['bootstrap-server', 'bootstrap-controller', 'profile']
  const names = argv
    .flatMap((word, index) => {
      const [, isCluster, value] = /^(--?cluster)(?:=(.*))?$/s.exec(word) ?? []
      return isCluster === undefined ? [] : (value ?? argv[index + 1] ?? [])
    })
    .filter((word) => !word.startsWith('-'))
  if (names.length === 0 || selectors.some((name) => hasOption(argv, name))) return
  const { readClusters } = await import('../../connect/settings/named-clusters.ts')
  const profiles = readClusters(machine)
  const name = names.find((word) => profiles.has(word))
  if (name === undefined) return
  throw new ToolError(
    `--cluster selects the cluster resource here, so nothing was done. To use the profile ${name}, pass --profile ${plainWord(name)}.`,
  )
}
