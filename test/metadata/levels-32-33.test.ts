/** What the metadata levels of Kafka 4.4 allow. */
import { expect, test } from 'vitest'
import { controllerRegistration } from '../../src/protocol/apis/controller-registration.ts'
import { createAcls } from '../../src/protocol/apis/create-acls.ts'
import { unregisterController } from '../../src/protocol/apis/unregister-controller.ts'
import { updateFeatures } from '../../src/protocol/apis/update-features.ts'
import { errorName } from '../../src/protocol/errors.ts'
import { Cluster } from './cluster.ts'

function setLevel(cluster: Cluster, level: number, upgradeType = 1): string {
  const featureUpdates = [
    { feature: 'metadata.version', maxVersionLevel: level, allowDowngrade: false, upgradeType },
  ]
  return errorName(
    cluster.ask(updateFeatures, { timeoutMs: 0, featureUpdates, validateOnly: false }).errorCode,
  )
}

test.each([
  [31, '10.0.0.0/8', 'UNSUPPORTED_VERSION'],
  [32, '10.0.0.0/8', 'NONE'],
  [32, '10.0.0.0/33', 'INVALID_REQUEST'],
  [30, '', 'INVALID_REQUEST'],
])('at level %d, an ACL for the host "%s" gets %s', (level, host, error) => {
  const cluster = new Cluster()
  setLevel(cluster, level)
  const resource = { resourceType: 2, resourceName: 't', resourcePatternType: 3 }
  const creations = [{ ...resource, principal: 'User:ann', host, operation: 3, permissionType: 2 }]
  expect(errorName(cluster.ask(createAcls, { creations }).results[0]!.errorCode)).toBe(error)
})

test.each([
  [32, 2, 'UNSUPPORTED_VERSION'],
  [33, 1, 'INVALID_REQUEST'],
  [33, 3, 'CONTROLLER_ID_NOT_REGISTERED'],
  [33, 2, 'NONE'],
])('at level %d, unregistering controller %d gets %s', (level, controllerId, error) => {
  const cluster = new Cluster()
  setLevel(cluster, level)
  const registration = {
    incarnationId: 'AAAAAAAAAAAAAAAAAAAAAg',
    zkMigrationReady: false,
    listeners: [],
    features: [],
  }
  cluster.ask(controllerRegistration, { controllerId: 2, ...registration })
  expect(errorName(cluster.ask(unregisterController, { controllerId }).errorCode)).toBe(error)
  expect(cluster.image.controllers.has(2)).toBe(error !== 'NONE')
})

test.each([
  [31, 'NONE'],
  [32, 'INVALID_UPDATE_VERSION'],
])('a downgrade from level %d to 30 gets %s', (level, error) => {
  const cluster = new Cluster()
  setLevel(cluster, level)
  expect(setLevel(cluster, 30, 2)).toBe(error)
})
