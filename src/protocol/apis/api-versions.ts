import {
  api,
  boolean,
  ignorable,
  int16,
  int32,
  int64,
  nullableString,
  since,
  string,
  structs,
  tagged,
} from '../schema.ts'

/**
 * The APIs and versions that a broker supports. v3: software name, features (KIP-511, KIP-584); v4:
 * minimum version 0 of features; v5: the cluster and node that the client expects (KIP-1242).
 */
export const apiVersions = api({
  key: 18,
  name: 'ApiVersions',
  versions: [0, 5],
  flexible: 3,
  listeners: ['broker', 'controller'],
  request: {
    clientSoftwareName: ignorable(since(3, string)),
    clientSoftwareVersion: ignorable(since(3, string)),
    clusterId: ignorable(since(5, nullableString, null)),
    nodeId: ignorable(since(5, int32, -1)),
  },
  response: {
    errorCode: int16,
    apiKeys: structs({
      apiKey: int16,
      minVersion: int16,
      maxVersion: int16,
    }),
    throttleTimeMs: ignorable(since(1, int32)),
    supportedFeatures: ignorable(
      tagged(
        0,
        3,
        structs({
          name: string,
          minVersion: int16,
          maxVersion: int16,
        }),
      ),
    ),
    finalizedFeaturesEpoch: ignorable(tagged(1, 3, int64, -1n)),
    finalizedFeatures: ignorable(
      tagged(
        2,
        3,
        structs({
          name: string,
          maxVersionLevel: int16,
          minVersionLevel: int16,
        }),
      ),
    ),
    zkMigrationReady: ignorable(tagged(3, 3, boolean)),
  },
})
