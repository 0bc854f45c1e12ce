import { plural } from '../../../base/format.ts'
import { createAcls, deleteAcls, describeAcls } from '../../../client/admin/acls.ts'
import { findHome } from '../../../cluster/home.ts'
import { exceptionText, javaError, ofRequest, textOf } from '../../../compat/exceptions.ts'
import { ToolError, usageError } from '../../../compat/tool-error.ts'
import { formatCommand, isLocalCluster } from '../../../inspect/connect-options.ts'
import { findHostWarning, rangesUnsupported } from '../../../protocol/acl-hosts.ts'
import {
  type Acl,
  type AclFilter,
  aclNameOf,
  aclResourceTypes,
  matchesAcl,
  patternTypes,
} from '../../../protocol/acls.ts'
import { describeError } from '../../../protocol/describe-error.ts'
import { readTargetOptions } from '../../connect/target.ts'
import { principalsOf } from '../../options/principals.ts'
import { confirm } from '../../output/confirm.ts'
import { warnAboutData } from '../../output/data-warning.ts'
import { findKafkaError } from '../../output/gaps.ts'
import { announce } from '../../output/messages.ts'
import { show } from '../../output/show.ts'
import { adminTool, type Run } from '../../run/admin-tool.ts'
import { isForPerson, isKafkaScript, revealTerminal } from '../../run/audience.ts'
import type { Call } from '../../run/invocation.ts'
import { commandName, type Machine } from '../../run/machine.ts'
import { withHelp } from '../../run/reports.ts'
import { applies } from '../../run/terminal-rules.ts'
import type { Tool } from '../../run/tool.ts'
import {
  type Action,
  onlyAction,
  refuseProfileAsResource,
  refuseWiderRemoval,
  validateOptions,
} from './checks.ts'
import type { AclsOption } from './declaration.ts'
import { aclsDeclaration } from './declaration.ts'
import { anyEntry, entriesOf, patternTypeOf, resourcesOf } from './entries.ts'
import { entryLines, entryText, inOrder, plainAcls, resourceText, shownAcls } from './show.ts'

const admin = adminTool(aclsDeclaration, {
  check(options, { needsServer, machine }) {
    const hasBoth = options.has('bootstrap-server') && options.has('bootstrap-controller')
    if (hasBoth || needsServer) {
      const which = `${hasBoth ? 'Only one' : 'One'} of --bootstrap-server or --bootstrap-controller`
      throw usageError(`${which} must be specified`)
    }
    const action = onlyAction(options)
    validateOptions(options)
    if (action === 'remove' && !isKafkaScript(machine)) refuseWiderRemoval(options)
    if (options.has('command-config') && options.text('command-config') === undefined) {
      if (!isForPerson(machine)) machine.stdout.write(noFileNote)
    }
    return action
  },
  act: ({ wanted: action, ...run }) => actions[action](run),
  failure: (error) => failure(error),
  callFailure(error, call) {
    if (describeError(ofRequest(error)).includes(rangesUnsupported))
      return failure(error, describeUpgrade(call))
    const isDisabled = findKafkaError(error)?.error === 'SECURITY_DISABLED'
    return isDisabled ? failure(error, describeAuthorizer(call)) : error
  },
  parserFailure: withHelp,
})

export const tool: Tool = { ...admin, checkWords: refuseProfileAsResource }

const wildcardWarning = [
  '* is only a wildcard when it is the whole name of a literal pattern; here it matches a literal *.',
  'To match names that start with "orders", use the name orders with --resource-pattern-type prefixed.',
] as const

const authorizer = 'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer'

function describeAuthorizer({ options, machine }: Call<AclsOption>): string {
  const target = readTargetOptions(options)
  if (!isLocalCluster(target)) return `To enforce ACLs, restart the brokers with ${authorizer}`
  return [
    `To enforce ACLs, add this line to every broker-N.properties, and run "${formatCommand(['restart'], target)}":`,
    `  ${authorizer}`,
    `The files are in ${findHome(target.home, machine.env).root}`,
  ].join('\n')
}

function describeUpgrade({ options }: Call<AclsOption>): string {
  const upgrade = ['features', 'upgrade', '--release-version', '4.4']
  return `No ACL was added. To enable ranges of hosts, run "${formatCommand(upgrade, readTargetOptions(options))}".`
}

const noFileNote = 'Did not load any properties since the property file is not specified\n'

/** Kafka's tool prints errors to stdout. */
function failure(error: unknown, hint: string | null = null): ToolError {
  const cause = ofRequest(error)
  const stdout = `Error while executing ACL command: ${textOf(cause)}\n${exceptionText(cause)}\n`
  return new ToolError(describeError(cause), { output: { stdout }, cause, hint })
}

const actions: { readonly [A in Action]: (run: Run<AclsOption>) => Promise<void> } = {
  add,
  remove,
  list,
}

async function add({ options, cluster, machine, form }: Run<AclsOption>): Promise<void> {
  const patternType = patternTypeOf(options)
  if (patternType !== patternTypes.LITERAL && patternType !== patternTypes.PREFIXED) {
    const name = aclNameOf(patternTypes, patternType)
    throw usageError(
      `A '--resource-pattern-type' value of '${name}' is not valid when adding acls.`,
    )
  }
  const wanted = entriesOf(options)
  if (wanted.some(({ entries }) => entries.length === 0)) {
    throw usageError(
      'You must specify one of: --allow-principal, --deny-principal when trying to add ACLs.',
    )
  }
  const hasWildcard = wanted.some(
    ({ resource }) =>
      resource.resourceName.includes('*') &&
      (patternType === patternTypes.PREFIXED || resource.resourceName !== '*'),
  )
  if (hasWildcard && isForPerson(machine))
    warnAboutData(machine, commandName('acls', machine), ...wildcardWarning)
  for (const host of new Set(wanted.flatMap(({ entries }) => entries.map(({ host }) => host)))) {
    const warning = findHostWarning(host)
    if (warning !== null && !isKafkaScript(machine))
      warnAboutData(machine, commandName('acls', machine), warning)
  }
  const print = (text: string) => form === 'plain' && machine.stdout.write(text)
  const added: Acl[] = []
  for (const { resource, entries } of wanted) {
    const existing = await describeAcls(cluster, { ...resource, ...anyEntry })
    const exists = (acl: Acl) => existing.some((each) => matchesAcl(acl, each))
    const all = entries.map((entry) => ({ ...resource, ...entry }))
    for (const each of all.filter(exists)) {
      const text = `(pattern=${resourceText(resource)}, entry=${entryText(each)})`
      print(`Acl ${text} already exists.\n`)
    }
    const missing = all.filter((each) => !exists(each))
    if (missing.length === 0) continue
    print(`Adding ACLs for resource \`${resourceText(resource)}\`: ${entryLines(missing)}\n`)
    await createAcls(cluster, missing).catch((error) => {
      // A script gets no hints, but this one needn't look as if it ran Kafka's tool.
      const isLocalScript = !isForPerson(machine) && !isKafkaScript(machine)
      if (isLocalScript && describeError(error) === rangesUnsupported)
        machine.stderr.write(`${describeUpgrade({ options, machine })}\n`)
      throw error
    })
    added.push(...missing)
  }
  if (form === 'plain') return
  await show(shownAcls(added, 'These ACLs already exist.\n'), { form, machine })
  if (added.length > 0) announce({ machine, form }, `Added ${plural(added.length, 'ACL')}.`)
}

async function list({ options, cluster, machine, form }: Run<AclsOption>): Promise<void> {
  const resources = resourcesOf(options)
  const principals = [...new Set(principalsOf(options, 'principal'))]
  const found = new Map<string, Acl>()
  for (const resource of resources.length === 0 ? [anyResource] : resources) {
    for (const each of await describeAcls(cluster, { ...resource, ...anyEntry })) {
      found.set(JSON.stringify(each), each)
    }
  }
  const all = inOrder([...found.values()])
  if (form === 'plain' && principals.length > 0) {
    for (const each of principals) {
      const own = all.filter(({ principal }) => principal === each)
      machine.stdout.write(`ACLs for principal \`${each}\`\n${plainAcls(own)}`)
    }
    return
  }
  const isWanted = ({ principal }: Acl) => principals.length === 0 || principals.includes(principal)
  await show(shownAcls(all.filter(isWanted), 'No matching ACLs.\n'), { form, machine })
}

const anyResource = {
  resourceType: aclResourceTypes.ANY,
  resourceName: null,
  patternType: patternTypes.ANY,
} as const satisfies Partial<AclFilter>

async function remove({ options, cluster, machine, form }: Run<AclsOption>): Promise<void> {
  const wanted = entriesOf(options).map(({ resource, entries }) => ({
    question: questionFor(resourceText(resource), entryLines(entries), entries.length),
    filters: (entries.length === 0 ? [anyEntry] : entries).map((each) => ({
      ...resource,
      ...each,
    })),
  }))
  const isAsked = !options.has('force')
  if (isAsked ? applies('previewAclRemoval', machine) : isForPerson(machine)) {
    return removeForPerson(
      wanted.flatMap(({ filters }) => filters),
      { cluster, machine: revealTerminal(machine), form, isAsked },
    )
  }
  for (const { question, filters } of wanted) {
    if (isAsked) {
      machine.stdout.write(question)
      throw javaError('java.lang.IllegalStateException', 'there is no terminal to ask: add --force')
    }
    await deleteAcls(cluster, filters)
  }
}

function questionFor(resource: string, entries: string, count: number): string {
  const what =
    count === 0
      ? `delete all ACLs for resource filter \`${resource}\``
      : `remove ACLs: ${entries} from resource filter \`${resource}\``
  return `Are you sure you want to ${what}? (y/n)\n`
}

/** Shows the matching ACLs before the question. Afterwards only prints how many were removed. */
async function removeForPerson(
  filters: readonly AclFilter[],
  {
    cluster,
    machine,
    form,
    isAsked,
  }: Pick<Run<AclsOption>, 'cluster' | 'machine' | 'form'> & { isAsked: boolean },
): Promise<void> {
  let confirmed = filters
  if (isAsked) {
    const described = await Promise.all(filters.map((each) => describeAcls(cluster, each)))
    const found = described.flat()
    // As a filter, an ACL matches only itself, so those that are added meanwhile stay.
    confirmed = found
    const none = 'No matching ACLs.\n'
    await show(shownAcls(found, none), { form: 'table', machine: towards(machine) })
    if (found.length === 0) return
    if (!applies('confirmChange', machine)) {
      throw new ToolError('nothing was removed', { hint: 'Add --force to remove these ACLs.' })
    }
    const them = found.length === 1 ? 'this ACL' : `these ${found.length} ACLs`
    if (!(await confirm(machine, `Remove ${them}?`))) {
      throw new ToolError('nothing was removed')
    }
  }
  const removed = await deleteAcls(cluster, confirmed)
  if (form === 'json') return show(shownAcls(removed, ''), { form, machine })
  machine.stderr.write(`Removed ${plural(removed.length, 'ACL')}.\n`)
}

/** The question must not get into standard output, which may be a file. */
const towards = (machine: Machine): Machine => ({ ...machine, stdout: machine.stderr })
