import { bootstrapOption, commandConfigOption, usualOptions } from '../../options/common.ts'
import type { OptionName, ToolDeclaration } from '../../options/declare.ts'

export const brokerApiVersionsDeclaration = {
  name: 'broker-api-versions',
  kafkaName: 'kafka-broker-api-versions',
  summary: 'This tool helps to retrieve broker version information.',
  options: [
    ...bootstrapOption('server(s) to use for bootstrapping'),
    ...commandConfigOption('command config property file'),
    ...usualOptions,
  ],
  examples: [
    {
      does: 'List the APIs that each broker supports',
      command: 'broker-api-versions --bootstrap-server host:9092',
    },
  ],
} as const satisfies ToolDeclaration

export type BrokerApiVersionsOption = OptionName<typeof brokerApiVersionsDeclaration>
