import { usualOptions } from '../../options/common.ts'
import type { OptionName, ToolDeclaration } from '../../options/declare.ts'

export const delegationTokensDeclaration = {
  name: 'delegation-tokens',
  kafkaName: 'kafka-delegation-tokens',
  summary: 'This tool helps to create, renew, expire, or describe delegation tokens.',
  actions: ['create', 'describe', 'renew', 'expire'],
  options: [
    {
      name: 'bootstrap-server',
      description: 'Comma-separated broker addresses (host:port).',
      actions: 'all',
      argument: { type: 'String', isList: true },
      required: true,
    },
    {
      name: 'command-config',
      description:
        'Properties file with the admin client’s credentials, which must not be a delegation token.',
      actions: 'all',
      argument: { type: 'String', completes: 'file' },
      required: true,
    },
    { name: 'create', description: 'Create a token.' },
    { name: 'describe', description: 'List the tokens that you are authorized to describe.' },
    { name: 'renew', description: 'Renew a token.' },
    { name: 'expire', description: 'Expire a token.' },
    {
      name: 'owner-principal',
      description: 'Token owner, such as User:alice (default: the authenticated user).',
      actions: ['create', 'describe'],
      argument: { type: 'String', optional: true },
    },
    {
      name: 'renewer-principal',
      description: 'Principal that may renew the token in addition to its owner. Repeatable.',
      actions: ['create'],
      argument: { type: 'String', optional: true },
    },
    {
      name: 'max-life-time-period',
      description: 'Maximum lifetime of the token in milliseconds, or -1 for the brokers’ limit.',
      actions: ['create'],
      argument: { type: 'Long', optional: true },
    },
    {
      name: 'renew-time-period',
      description:
        'Renew the token for this many milliseconds from now, or -1 for the brokers’ default.',
      actions: ['renew'],
      argument: { type: 'Long', optional: true },
    },
    {
      name: 'expiry-time-period',
      description:
        'Expire the token this many milliseconds from now, or -1 to expire it immediately.',
      actions: ['expire'],
      argument: { type: 'Long', optional: true },
    },
    {
      name: 'hmac',
      description: 'HMAC of the token.',
      actions: ['renew', 'expire'],
      argument: { type: 'String', optional: true },
    },
    ...usualOptions,
  ],
  examples: [
    {
      does: 'Create a token for an application',
      command:
        'delegation-tokens --bootstrap-server host:9094 --command-config alice.properties --create --max-life-time-period -1',
    },
  ],
} as const satisfies ToolDeclaration

export type DelegationTokensOption = OptionName<typeof delegationTokensDeclaration>
