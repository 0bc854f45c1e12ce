import { expect, test } from 'vitest'
import { initialRecords, supportedFeatures } from '../../src/metadata/features.ts'
import {
  features,
  freshLevel,
  metadataVersion,
  metadataVersionMax,
  metadataVersionMin,
  metadataVersionOf,
  metadataVersions,
} from '../../src/protocol/features.ts'
import { referenceJson } from '../support/vectors.ts'

interface Facts {
  metadataVersions: { [column: string]: unknown }[]
  latestProduction: string
  minimum: string
  features: {
    feature: string
    minimum: number
    latestProduction: number
    levels: { level: number; bootstrapMetadataVersion: string; dependsOn?: object }[]
    defaultAtLatestProduction: number
  }[]
}

const facts = referenceJson<Facts>('protocol/features.json')

test('metadata versions have Kafka’s levels and record versions', () => {
  const rows = metadataVersions.map((each) => ({
    level: each.level,
    name: each.name,
    release: each.name.split('-')[0],
    production: each.level <= metadataVersionMax,
    metadataChanged: each.metadataChanged,
    fetchRequestVersion: each.fetch,
    listOffsetRequestVersion: each.listOffsets,
    registerBrokerRecordVersion: each.registerBrokerRecord,
    registerControllerRecordVersion: each.registerControllerRecord,
    partitionRecordVersion: each.partitionRecord,
    partitionChangeRecordVersion: each.partitionRecord,
  }))
  expect(rows).toEqual(facts.metadataVersions)
  expect(metadataVersionOf(facts.latestProduction)?.level).toBe(metadataVersionMax)
  expect(metadataVersionOf(facts.minimum)?.level).toBe(metadataVersionMin)
})

test('a metadata version is found by level, name or release', () => {
  expect(metadataVersion(22)?.name).toBe('4.0-IV0')
  expect(metadataVersionOf('4.0')?.name).toBe('4.0-IV3')
  expect(metadataVersionOf('3.5-IV1')?.level).toBe(10)
  expect(metadataVersionOf('2.8')).toBeUndefined()
  expect(metadataVersion(99)).toBeUndefined()
})

test('the other features have Kafka’s levels and dependencies', () => {
  const rows = features.map(({ name, minimum, maximum, since, needs = {} }) => ({
    feature: name,
    minimum,
    latestProduction: maximum,
    levels: since.map((level, index) => ({
      level: index,
      since: level,
      ...(index in needs && { dependsOn: needs[index] }),
    })),
  }))
  expect(rows).toEqual(
    facts.features.map(({ feature, minimum, latestProduction, levels }) => ({
      feature,
      minimum,
      latestProduction,
      levels: levels.map(({ level, bootstrapMetadataVersion, dependsOn }) => ({
        level,
        since: metadataVersionOf(bootstrapMetadataVersion)!.level,
        ...(dependsOn && { dependsOn }),
      })),
    })),
  )
  for (const { feature, defaultAtLatestProduction } of facts.features) {
    const ours = features.find(({ name }) => name === feature)!
    expect(freshLevel(ours, metadataVersionMax), feature).toBe(defaultAtLatestProduction)
  }
})

test('a new cluster has the levels of Kafka 4.3', () => {
  const levels = initialRecords().flatMap((record) =>
    record.kind === 'featureLevel' ? [[record.value.name, record.value.featureLevel]] : [],
  )
  expect(Object.fromEntries(levels)).toEqual({
    'metadata.version': 30,
    'transaction.version': 2,
    'group.version': 1,
    'eligible.leader.replicas.version': 1,
    'share.version': 1,
    'streams.version': 1,
  })
  expect(supportedFeatures[0]).toEqual({
    name: 'metadata.version',
    minSupportedVersion: 7,
    maxSupportedVersion: 33,
  })
  const atLevel21 = features.filter((feature) => freshLevel(feature, 21) > 0)
  expect(atLevel21.map(({ name }) => name)).toEqual(['kraft.version'])
})
