/** The registry's routing table. */
import { Refusal } from '../refusal.ts'
import type { Call, Result } from '../request.ts'
import { compareWithSubject, compareWithVersion } from './compatibility.ts'
import { deleteConfig, getConfig, putConfig } from './config.ts'
import { deleteMode, getMode, putMode } from './mode.ts'
import { lookUpVersion, registerVersion } from './registration.ts'
import * as schemas from './schemas.ts'
import * as subjects from './subjects.ts'
import { changeTags } from './tags.ts'
import * as versions from './versions.ts'

export type Endpoint = (call: Call) => Result

/** The release of Confluent's registry that these responses match. */
const release = '8.3.1'

const config = { GET: getConfig, PUT: putConfig, DELETE: deleteConfig }
const mode = { GET: getMode, PUT: putMode, DELETE: deleteMode }

/** An asterisk is a path parameter. */
const endpoints: readonly (readonly [path: string, { readonly [method: string]: Endpoint }])[] = [
  ['', { GET: () => ({ body: {} }), POST: () => ({ body: {} }) }],
  ['subjects', { GET: subjects.listSubjects }],
  ['subjects/*', { POST: lookUpVersion, DELETE: subjects.removeSubject }],
  ['subjects/*/metadata', { GET: subjects.findByMetadata }],
  ['subjects/*/versions', { GET: versions.listVersions, POST: registerVersion }],
  ['subjects/*/versions/*', { GET: versions.getVersion, DELETE: versions.removeVersion }],
  ['subjects/*/versions/*/schema', { GET: versions.getVersionText }],
  ['subjects/*/versions/*/referencedby', { GET: versions.listReferrers }],
  ['subjects/*/versions/*/tags', { POST: changeTags }],
  ['schemas', { GET: schemas.listSchemas }],
  ['schemas/types', { GET: schemas.listTypes }],
  ['schemas/ids/*', { GET: schemas.getById }],
  ['schemas/ids/*/schema', { GET: schemas.getTextById }],
  ['schemas/ids/*/subjects', { GET: schemas.listSubjectsWithId }],
  ['schemas/ids/*/versions', { GET: schemas.listVersionsWithId }],
  ['schemas/guids/*', { GET: schemas.getByGuid }],
  ['schemas/guids/*/ids', { GET: schemas.listIdsWithGuid }],
  ['compatibility/subjects/*/versions', { POST: compareWithSubject }],
  ['compatibility/subjects/*/versions/*', { POST: compareWithVersion }],
  ['config', config],
  ['config/*', config],
  ['mode', mode],
  ['mode/*', mode],
  ['contexts', { GET: subjects.listContexts }],
  ['contexts/*', { DELETE: subjects.removeContext }],
  ['v1/metadata/id', { GET: describeClusters }],
  ['v1/metadata/version', { GET: () => ({ body: { version: release, commitId: `v${release}` } }) }],
  ['v1/metadata/deployment', { GET: () => ({ body: { attributes: [] } }) }],
  // Clients check whether a topic is associated with a subject other than its default.
  ['associations/resources/*/*', { GET: () => ({ body: [] }) }],
]

function describeClusters({ identity: { kafkaClusterId, groupId } }: Call): Result {
  const clusters = { 'kafka-cluster': kafkaClusterId, 'schema-registry-cluster': groupId }
  return { body: { scope: { path: [], clusters } } }
}

const routes = endpoints.map(([path, methods]) => ({
  pattern: path.split('/'),
  methods: new Map(Object.entries(methods)),
}))

/** Throws a Refusal. */
export function findRoute(segments: readonly string[]) {
  const path = segments.length === 0 ? [''] : segments
  const fits = (pattern: readonly string[]) =>
    pattern.length === path.length &&
    pattern.every((part, index) => part === '*' || part === path[index])
  const route = routes.find(({ pattern }) => fits(pattern))
  if (route === undefined) throw new Refusal(404, 'HTTP 404 Not Found')
  const parts = path.filter((_, index) => route.pattern[index] === '*')
  return { parts, methods: route.methods }
}
