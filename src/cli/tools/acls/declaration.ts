import {
  bootstrapControllerOption,
  bootstrapOption,
  helpAndVersion,
  outputOption,
  ownOptions,
} from '../../options/common.ts'
import type { OptionName, ToolDeclaration } from '../../options/declare.ts'

export const aclsDeclaration = {
  name: 'acls',
  kafkaName: 'kafka-acls',
  summary: 'This tool helps to manage acls on kafka.',
  actions: ['add', 'remove', 'list'],
  options: [
    ...bootstrapOption('server to connect to'),
    ...bootstrapControllerOption('controller to connect to'),
    {
      name: 'command-config',
      description: 'Properties file for the admin client.',
      actions: 'all',
      argument: { type: 'String', name: 'command- config', optional: true, completes: 'file' },
    },
    { name: 'add', description: 'Add ACLs.' },
    {
      name: 'remove',
      description:
        'Remove ACLs. Without a principal, this removes all ACLs of the given resources.',
    },
    { name: 'list', description: 'List the ACLs of the given resources, or of all resources.' },
    {
      name: 'topic',
      description: 'Topic resource, or "*" for all topics.',
      actions: 'all',
      argument: { type: 'String', name: 'topic', completes: 'topic' },
    },
    {
      name: 'group',
      description: 'Group resource, or "*" for all groups.',
      actions: 'all',
      argument: { type: 'String', name: 'group', completes: 'group' },
    },
    { name: 'cluster', description: 'Select the cluster resource.', actions: 'all' },
    {
      name: 'transactional-id',
      description: 'Transactional ID resource, or "*" for all transactional IDs.',
      actions: 'all',
      argument: { type: 'String', name: 'transactional-id' },
    },
    {
      name: 'delegation-token',
      description: 'Delegation token resource, or "*" for all tokens.',
      actions: 'all',
      argument: { type: 'String', name: 'delegation- token' },
    },
    {
      name: 'user-principal',
      description: 'User resource, for the CreateTokens and DescribeTokens operations.',
      actions: 'all',
      argument: { type: 'String', name: 'user- principal' },
    },
    {
      name: 'resource-pattern-type',
      description:
        'How resource names are matched: literal or prefixed. --list and --remove also accept any (both types) and match (every pattern that applies to the name).',
      actions: 'all',
      argument: { type: 'String', oneOf: ['any', 'match', 'literal', 'prefixed'] },
      default: 'LITERAL',
    },
    {
      name: 'operation',
      description:
        'Operation to allow or deny: Read, Write, Create, Delete, Alter, Describe, ClusterAction, DescribeConfigs, AlterConfigs, IdempotentWrite, CreateTokens, DescribeTokens, TwoPhaseCommit or All. Repeatable.',
      actions: ['add', 'remove'],
      argument: { type: 'String' },
      default: 'All',
    },
    {
      name: 'allow-principal',
      description: 'Principal to allow, such as User:alice, or "User:*" for all users.',
      actions: ['add', 'remove'],
      argument: { type: 'String', name: 'allow- principal' },
    },
    {
      name: 'deny-principal',
      description: 'Principal to deny. Takes precedence over --allow-principal.',
      actions: ['add', 'remove'],
      argument: { type: 'String', name: 'deny- principal' },
    },
    {
      name: 'allow-host',
      description: 'IP address from which --allow-principal is allowed (default: all hosts).',
      actions: ['add', 'remove'],
      argument: { type: 'String', name: 'allow-host' },
    },
    {
      name: 'deny-host',
      description: 'IP address from which --deny-principal is denied (default: all hosts).',
      actions: ['add', 'remove'],
      argument: { type: 'String', name: 'deny-host' },
    },
    {
      name: 'principal',
      description: 'With --list, show only this principal’s ACLs.',
      actions: ['list'],
      argument: { type: 'String', name: 'principal', optional: true },
    },
    {
      name: 'producer',
      description:
        'Add or remove the ACLs that a producer needs for --topic and --transactional-id.',
      actions: ['add', 'remove'],
    },
    {
      name: 'idempotent',
      description: 'With --producer, include IdempotentWrite on the cluster.',
      actions: ['add', 'remove'],
    },
    {
      name: 'consumer',
      description: 'Add or remove the ACLs that a consumer needs for --topic and --group.',
      actions: ['add', 'remove'],
    },
    {
      name: 'force',
      description: 'Remove ACLs without asking for confirmation.',
      actions: ['remove'],
    },
    ...helpAndVersion,
    ...outputOption,
    // Kafka's tool has another option with the name --cluster.
    { ...ownOptions[0], name: 'profile' },
    ...ownOptions.slice(1),
  ],
  examples: [
    {
      does: 'Allow Alice to produce to a topic',
      command: 'acls --add --allow-principal User:alice --producer --topic orders',
    },
    {
      does: 'Allow Bob to read all topics with a prefix, in any group',
      command:
        "acls --add --allow-principal User:bob --operation Read --topic shop- --resource-pattern-type prefixed && acls --add --allow-principal User:bob --operation Read --group '*'",
    },
    { does: 'List a topic’s ACLs', command: 'acls --list --topic orders' },
  ],
} as const satisfies ToolDeclaration

export type AclsOption = OptionName<typeof aclsDeclaration>
