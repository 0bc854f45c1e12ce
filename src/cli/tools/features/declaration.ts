import {
  bootstrapControllerOption,
  bootstrapOption,
  commandConfigOption,
  outputOptionFor,
  ownOptions,
} from '../../options/common.ts'
import type { OptionName, ToolDeclaration } from '../../options/declare.ts'

const dryRun = {
  name: 'dry-run',
  description: 'Validate the change without applying it.',
} as const
const unsafe = {
  name: 'unsafe',
  description: 'Allow a downgrade that loses metadata.',
} as const
const metadata = {
  name: 'metadata',
  description: 'Metadata version, such as 4.3-IV0.',
  argument: { type: 'String', name: 'METADATA' },
  deprecated: 'release-version',
} as const
const releaseVersion = {
  name: 'release-version',
  description: 'Kafka release, such as 4.3, or metadata version, such as 4.3-IV0.',
  argument: { type: 'String', name: 'RELEASE_VERSION' },
} as const
const leveled = {
  name: 'feature',
  description: 'Feature and level, such as group.version=1. Repeatable.',
  argument: { type: 'String', name: 'FEATURE', collects: true },
} as const

export const featuresDeclaration = {
  name: 'features',
  kafkaName: 'kafka-features',
  summary: 'This tool manages feature flags in Kafka.',
  options: [
    ...bootstrapOption('BOOTSTRAP_SERVER'),
    ...bootstrapControllerOption('BOOTSTRAP_CONTROLLER'),
    ...commandConfigOption('COMMAND_CONFIG'),
    outputOptionFor('describe', 'version-mapping', 'feature-dependencies'),
    ...ownOptions,
  ],
  alternatives: [{ names: ['bootstrap-server', 'bootstrap-controller'], required: false }],
  commands: [
    {
      name: 'describe',
      summary: 'Describes the current active feature flags.',
      options: [
        {
          name: 'node-id',
          description: 'ID of the node to query.',
          argument: { type: 'Integer', name: 'NODE_ID' },
        },
      ],
    },
    {
      name: 'upgrade',
      summary: 'Upgrade one or more feature flags.',
      options: [metadata, releaseVersion, leveled, dryRun],
    },
    {
      name: 'downgrade',
      summary: 'Downgrade one or more feature flags.',
      options: [metadata, releaseVersion, leveled, unsafe, dryRun],
    },
    {
      name: 'disable',
      summary:
        'Disable one or more feature flags. This is the same as downgrading the version to zero.',
      options: [
        {
          name: 'feature',
          description: 'Feature name. Repeatable.',
          argument: { type: 'String', name: 'FEATURE', collects: true },
        },
        unsafe,
        dryRun,
      ],
    },
    {
      name: 'version-mapping',
      summary: 'Show the feature levels of a release, without contacting a broker.',
      options: [releaseVersion],
    },
    {
      name: 'feature-dependencies',
      summary: 'Show the dependencies of a feature level, without contacting a broker.',
      options: [{ ...leveled, required: true }],
    },
  ],
  examples: [
    { does: 'Show the current and supported feature levels', command: 'features describe' },
    {
      does: 'Check whether an upgrade is possible',
      command: 'features upgrade --feature group.version=1 --dry-run',
    },
  ],
} as const satisfies ToolDeclaration

export type FeaturesOption = OptionName<typeof featuresDeclaration>
