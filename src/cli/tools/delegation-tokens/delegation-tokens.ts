import {
  createDelegationToken,
  type DelegationToken,
  describeDelegationTokens,
  expireDelegationToken,
  renewDelegationToken,
} from '../../../client/admin/delegation-tokens.ts'
import { javaError, ofRequest } from '../../../compat/exceptions.ts'
import { decodeBase64 } from '../../../compat/java/base64.ts'
import { left } from '../../../compat/java/text.ts'
import { usageError } from '../../../compat/tool-error.ts'
import { type Principal, principalOf, principalText } from '../../../protocol/principal.ts'
import { refuseTogether, requireOptions } from '../../options/checks.ts'
import type { Options } from '../../options/options.ts'
import { principalsOf } from '../../options/principals.ts'
import { type Shown, show } from '../../output/show.ts'
import { adminTool, type Run } from '../../run/admin-tool.ts'
import { traced } from '../../run/reports.ts'
import type { DelegationTokensOption } from './declaration.ts'
import { delegationTokensDeclaration } from './declaration.ts'

export const tool = adminTool(delegationTokensDeclaration, {
  check(options) {
    const given = actionNames.filter((name) => options.has(name))
    if (given.length !== 1) {
      throw usageError(
        'Command must include exactly one action: --create, --renew, --expire or --describe',
      )
    }
    const action = actions[given[0]!]
    // For a cluster with a name, the client configurations are saved with it.
    if (!options.has('cluster')) requireOptions(options, 'bootstrap-server', 'command-config')
    requireOptions(options, ...action.required)
    refuseTogether(options, given[0]!, action.refused)
    return action
  },
  act: ({ wanted: { act }, ...run }) => act(run),
  failure: (error) => traced(ofRequest(error)),
})

interface Action {
  readonly required: readonly DelegationTokensOption[]
  readonly refused: readonly DelegationTokensOption[]
  readonly act: (run: Run<DelegationTokensOption>) => Promise<void>
}

const actionNames = ['create', 'renew', 'expire', 'describe'] as const

const actions: { readonly [A in (typeof actionNames)[number]]: Action } = {
  create: {
    required: ['max-life-time-period'],
    refused: ['hmac', 'renew-time-period', 'expiry-time-period'],
    act: create,
  },
  renew: {
    required: ['hmac', 'renew-time-period'],
    refused: ['renewer-principal', 'max-life-time-period', 'expiry-time-period', 'owner-principal'],
    act: (run) => prolong(run, 'renew'),
  },
  expire: {
    required: ['hmac', 'expiry-time-period'],
    refused: ['renew', 'max-life-time-period', 'renew-time-period', 'owner-principal'],
    act: (run) => prolong(run, 'expire'),
  },
  describe: {
    required: [],
    refused: ['renew-time-period', 'max-life-time-period', 'hmac', 'expiry-time-period'],
    act: describe,
  },
}

async function create({
  options,
  cluster,
  machine,
  form,
}: Run<DelegationTokensOption>): Promise<void> {
  const renewers = principalsOf(options, 'renewer-principal').map(principalOf)
  const maxLifetimeMs = periodOf(options, 'max-life-time-period')
  const print = (text: string) => form === 'plain' && machine.stdout.write(text)
  print(
    `Calling create token operation with renewers :${listed(renewers)} , max-life-time-period :${maxLifetimeMs}\n`,
  )
  const owner = principalsOf(options, 'owner-principal').map(principalOf)[0] ?? null
  const token = await createDelegationToken(cluster, { owner, renewers, maxLifetimeMs })
  print(`Created delegation token with tokenId : ${token.tokenId}\n`)
  await show(shown([token]), { form, machine })
}

async function prolong(
  { options, cluster, machine, form }: Run<DelegationTokensOption>,
  what: 'renew' | 'expire',
): Promise<void> {
  const hmac = options.text('hmac') ?? null
  const periodMs = periodOf(options, what === 'renew' ? 'renew-time-period' : 'expiry-time-period')
  const print = (text: string) => form === 'plain' && machine.stdout.write(text)
  print(`Calling ${what} token operation with hmac :${hmac} , ${what}-time-period :${periodMs}\n`)
  const change = what === 'renew' ? renewDelegationToken : expireDelegationToken
  if (hmac === null) {
    throw javaError(
      'java.lang.NullPointerException',
      'Cannot invoke "String.getBytes(java.nio.charset.Charset)" because "src" is null',
      { sentence: '--hmac needs a value' },
    )
  }
  const endsAt = await change(cluster, { hmac: decodeBase64(hmac), periodMs })
  print(`Completed ${what} operation. New expiry date : ${minute(endsAt)}`)
  if (form === 'plain') return
  await show(
    {
      json: () => ({ expiresAt: new Date(endsAt).toISOString() }),
      table: () => ({ head: ['EXPIRYDATE'], rows: [[minute(endsAt)]], shapes: ['left'] }),
    },
    { form, machine },
  )
}

async function describe({
  options,
  cluster,
  machine,
  form,
}: Run<DelegationTokensOption>): Promise<void> {
  const owners = principalsOf(options, 'owner-principal').map(principalOf)
  const whose = owners.length === 0 ? 'current user.' : `owners: ${listed(owners)}`
  const print = (text: string) => form === 'plain' && machine.stdout.write(text)
  print(`Calling describe token operation for ${whose}\n`)
  // Without owners, Kafka's tool requests the tokens of nobody and prints none (see
  // docs/reference/differences.md).
  const isAll = owners.length === 0 && form !== 'plain'
  const tokens = await describeDelegationTokens(cluster, isAll ? null : owners)
  print(`Total number of tokens : ${tokens.length}`)
  await show(shown(tokens), { form, machine })
}

/** Parses a period. The value of this option is optional. */
function periodOf(options: Options<DelegationTokensOption>, name: DelegationTokensOption): bigint {
  const period = options.long(name)
  if (period !== undefined) return period
  throw javaError(
    'java.lang.NullPointerException',
    'Cannot invoke "java.lang.Long.longValue()" because the return value of "joptsimple.OptionSet.valueOf(joptsimple.OptionSpec)" is null',
    { sentence: `--${name} needs a number of milliseconds` },
  )
}

const listed = (principals: readonly Principal[]): string =>
  `[${principals.map(principalText).join(', ')}]`

const head = [
  ...['TOKENID', 'HMAC', 'OWNER', 'REQUESTER'],
  ...['RENEWERS', 'ISSUEDATE', 'EXPIRYDATE', 'MAXDATE'],
]
const widths = [15, 30, 15, 15, 25, 15, 15, 15]

function shown(tokens: readonly DelegationToken[]): Shown {
  const rows = tokens.map((token) => [
    token.tokenId,
    base64(token.hmac),
    principalText(token.owner),
    principalText(token.requester),
    listed(token.renewers),
    ...[token.issuedAt, token.expiresAt, token.maxAt].map(minute),
  ])
  const line = (cells: readonly string[]) =>
    `\n${cells.map((cell, index) => left(cell, widths[index]!)).join(' ')}\n`
  return {
    json: () =>
      tokens.map((token) => ({
        tokenId: token.tokenId,
        hmac: base64(token.hmac),
        owner: principalText(token.owner),
        requester: principalText(token.requester),
        renewers: token.renewers.map(principalText),
        issuedAt: new Date(token.issuedAt).toISOString(),
        expiresAt: new Date(token.expiresAt).toISOString(),
        endsAt: new Date(token.maxAt).toISOString(),
      })),
    plain: () => [head, ...rows].map(line).join(''),
    none: 'No matching tokens.\n',
    table: () => ({ head, rows, shapes: head.map(() => 'left' as const) }),
  }
}

const base64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64')

/** Such as `2026-12-24T18:30`, in the time zone of this machine. */
function minute(timestamp: number): string {
  const date = new Date(timestamp)
  const local = new Date(timestamp - date.getTimezoneOffset() * 60_000)
  return local.toISOString().slice(0, 'yyyy-MM-ddTHH:mm'.length)
}
