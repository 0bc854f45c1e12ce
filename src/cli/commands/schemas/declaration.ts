import type { CommandOption } from '../../options/command.ts'
import { defineCommand } from '../../options/command.ts'
import {
  allowWritesOption,
  debugOption,
  jsonOptions,
  noStartOption,
} from '../../options/shared-options.ts'

const registryOptions = [
  {
    flags: '--registry <url>',
    description: 'URL of the schema registry',
    default: "$SCHEMA_REGISTRY_URL, or the local cluster's registry",
  },
  {
    flags: '--cluster <name>',
    description: 'Use the registry of a profile from "jackdaw clusters"',
    completes: 'cluster',
    conflicts: ['--registry'],
  },
  allowWritesOption,
  noStartOption,
  debugOption,
] as const satisfies readonly CommandOption[]

const fileOptions = [
  {
    flags: '--subject <name>',
    description: 'Subject, such as orders-value',
    required: true,
    completes: 'subject',
  },
  {
    flags: '--reference <name=subject:version>',
    description: 'A registered schema that the file refers to',
    repeatable: true,
  },
] as const satisfies readonly CommandOption[]

export const schemasCommand = defineCommand({
  name: 'schemas',
  group: 'Data',
  summary: 'List, check, register and delete schemas',
  options: [...jsonOptions],
  shared: registryOptions,
  examples: [
    { does: 'List all subjects', command: 'jackdaw schemas' },
    { does: "Print a subject's latest schema", command: 'jackdaw schemas show orders-value' },
  ],
  subcommands: [
    defineCommand({
      name: 'show',
      summary: 'Print a schema',
      arguments: [
        { syntax: '<subject>', description: 'Subject, such as orders-value', completes: 'subject' },
        { syntax: '[version]', description: 'Version to print (default: latest)' },
      ],
      shared: registryOptions,
      examples: [
        { does: 'Print the latest version', command: 'jackdaw schemas show orders-value' },
      ],
      run: async (context, values) =>
        (await import('./show.ts')).showSchema(context.machine, values, values),
    }),
    defineCommand({
      name: 'check',
      summary: 'Check whether a schema is compatible with a subject',
      details: ['The exit code is 1 if the registry would reject the schema.'],
      arguments: [
        { syntax: '<file>', description: 'Schema file: .avsc, .proto or .json', completes: 'file' },
      ],
      options: [...fileOptions],
      shared: registryOptions,
      main: {
        '--subject': 'Subject, such as orders-value',
        '--reference': 'A schema that the file refers to',
      },
      examples: [
        {
          does: 'Check a change before you merge it',
          command: 'jackdaw schemas check order.avsc --subject orders-value',
        },
      ],
      run: async (context, values) =>
        (await import('./check.ts')).checkSchema(context.machine, values.file, values),
    }),
    defineCommand({
      name: 'register',
      summary: 'Register a schema under a subject',
      arguments: [
        { syntax: '<file>', description: 'Schema file: .avsc, .proto or .json', completes: 'file' },
      ],
      options: [
        ...fileOptions,
        { flags: '--dry-run', description: 'Only check the schema, like "jackdaw schemas check"' },
      ],
      shared: registryOptions,
      main: {
        '--subject': 'Subject, such as orders-value',
        '--dry-run': 'Only check the schema',
        '--reference': 'A schema that the file refers to',
      },
      examples: [
        {
          does: 'Add a version',
          command: 'jackdaw schemas register order.avsc --subject orders-value',
        },
      ],
      run: async (context, values) =>
        (await import('./check.ts'))[values.dryRun ? 'checkSchema' : 'registerSchema'](
          context.machine,
          values.file,
          values,
        ),
    }),
    defineCommand({
      name: 'compare',
      summary: 'Show the differences between two versions',
      arguments: [
        { syntax: '<subject>', description: 'Subject, such as orders-value', completes: 'subject' },
        { syntax: '<version>', description: 'A version number, or latest' },
        { syntax: '<other>', description: 'The version to compare it with' },
      ],
      shared: registryOptions,
      examples: [
        {
          does: 'Show what changed, and which version can read the other',
          command: 'jackdaw schemas compare orders-value 1 2',
        },
      ],
      run: async (context, values) =>
        (await import('./compare.ts')).compareSchemas(
          context.machine,
          { subject: values.subject, versions: [values.version, values.other] },
          values,
        ),
    }),
    defineCommand({
      name: 'delete',
      summary: 'Delete a subject or one of its versions',
      arguments: [
        { syntax: '<subject>', description: 'Subject, such as orders-value', completes: 'subject' },
        { syntax: '[version]', description: 'Version to delete (default: all)' },
      ],
      options: [
        {
          flags: '--permanent',
          description: 'Delete permanently. Records that use the schema become unreadable.',
        },
      ],
      shared: registryOptions,
      examples: [
        { does: 'Soft-delete version 2', command: 'jackdaw schemas delete orders-value 2' },
      ],
      run: async (context, values) =>
        (await import('./delete.ts')).deleteSchemas(context.machine, values, values),
    }),
  ],
  run: async (context, values) => (await import('./list.ts')).listSchemas(context.machine, values),
})
