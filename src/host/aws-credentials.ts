/** AWS credentials from AWS's SDK, which knows profiles, SSO, roles and web identities. */

import { join } from 'node:path'
import type * as Sdk from '@aws-sdk/credential-providers'
import { lazily } from '../base/lazy.ts'
import { isFile, readTextFile } from './files.ts'
import { homeFolder } from './user.ts'

export interface AwsCredentials {
  readonly accessKeyId: string
  readonly secretAccessKey: string
  readonly sessionToken?: string
}

export interface AwsRole {
  readonly arn: string
  readonly sessionName: string
  readonly externalId?: string | undefined
  readonly stsRegion?: string | undefined
  readonly usesFips: boolean
}

/** Without keys and a profile, the SDK's default chain applies. */
export interface AwsIdentity {
  readonly keys?: AwsCredentials | undefined
  readonly profile?: string | undefined
  /** Assumed with the credentials of the other fields. */
  readonly role?: AwsRole | undefined
}

/** The default of AWS's Java library. A broker refuses a session whose name changes. */
export const defaultSessionName = 'aws-msk-iam-auth'

/** The SDK caches credentials, and refreshes them before they expire. */
export function loadAwsCredentials(identity: AwsIdentity): () => Promise<AwsCredentials> {
  // The warning is about later releases of the SDK, and this one is pinned.
  process.env.AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED ??= 'true'
  const sdk = lazily('@aws-sdk/credential-providers') as typeof Sdk
  const source = selectSource(sdk, identity)
  const { role, profile } = identity
  if (role === undefined) return source
  return sdk.fromTemporaryCredentials({
    masterCredentials: source,
    params: {
      RoleArn: role.arn,
      RoleSessionName: role.sessionName,
      ...(role.externalId !== undefined && { ExternalId: role.externalId }),
    },
    clientConfig: {
      ...(profile !== undefined && { profile }),
      ...(role.stsRegion !== undefined && { region: role.stsRegion }),
      ...(role.usesFips && { useFipsEndpoint: true }),
    },
  })
}

function selectSource(sdk: typeof Sdk, { keys, profile }: AwsIdentity) {
  if (keys !== undefined) return async () => keys
  // Unlike the default chain, this never falls back to another identity.
  if (profile !== undefined) return sdk.fromIni({ profile })
  // AWS's CLI and Java SDK prefer these variables to AWS_PROFILE, but this SDK doesn't.
  if (hasKeysInEnvironment()) return sdk.fromEnv()
  const roleSessionName = process.env.AWS_ROLE_SESSION_NAME || defaultSessionName
  return sdk.fromNodeProviderChain({ roleSessionName })
}

const hasKeysInEnvironment = (): boolean =>
  !!process.env.AWS_ACCESS_KEY_ID && !!process.env.AWS_SECRET_ACCESS_KEY

/** Names the identity without any secret, such as `profile shop-prod`. */
export function describeAwsIdentity({ profile, role }: AwsIdentity): string {
  if (role !== undefined) return `role ${role.arn}`
  if (profile !== undefined) return `profile ${profile}`
  if (hasKeysInEnvironment()) return 'the keys in AWS_ACCESS_KEY_ID'
  const { AWS_PROFILE } = process.env
  return AWS_PROFILE ? `profile ${AWS_PROFILE}` : 'the default credentials'
}

/** The region in the environment, or else in the profile. */
export function findAwsRegion({ profile }: AwsIdentity): string | null {
  const { AWS_REGION, AWS_DEFAULT_REGION, AWS_CONFIG_FILE, AWS_PROFILE } = process.env
  const fromEnvironment = AWS_REGION || AWS_DEFAULT_REGION
  if (fromEnvironment) return fromEnvironment
  const home = homeFolder()
  const file = AWS_CONFIG_FILE || (home && join(home, '.aws', 'config'))
  if (!file || !isFile(file)) return null
  const wanted = profile ?? (AWS_PROFILE || 'default')
  for (const section of readTextFile(file).split(/^(?=\s*\[)/m)) {
    const name = /^\s*\[\s*(?:profile\s+["']?(.+?)["']?|(default))\s*\]/.exec(section)
    const region = /^region\s*=\s*([\w-]+)/m.exec(section)?.[1]
    if ((name?.[1] ?? name?.[2]) === wanted && region !== undefined) return region
  }
  return null
}
