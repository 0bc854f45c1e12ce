/** Amazon MSK's IAM login, with the settings of AWS's library `aws-msk-iam-auth`. */
import { systemHost } from '../../../../client/settings.ts'
import { configError } from '../../../../compat/exceptions.ts'
import {
  type AwsCredentials,
  type AwsIdentity,
  defaultSessionName,
  describeAwsIdentity,
  findAwsRegion,
  loadAwsCredentials,
} from '../../../../host/aws-credentials.ts'
import type { KafkaError } from '../../../../protocol/errors.ts'
import { loginModules } from '../../../../security/jaas.ts'
import { awsMskIam, createIamToken, parseRegion } from '../../../../security/sasl/aws-iam.ts'
import { oauthBearer } from '../../../../security/sasl/oauthbearer.ts'
import { TokenFailure } from '../../../../security/token-failure.ts'
import type { Connection } from '../../../../wire/connection.ts'
import type { GivenOptions, GivenSettings } from './given-settings.ts'
import { findDeniedActions } from './iam-actions.ts'
import { ensureModule, type Login } from './login.ts'

export const iamHandler =
  /^software\.amazon\.msk\.auth\.iam\.IAM(Client|OAuthBearerLogin)CallbackHandler$/

/** MSK reports these as failed logins, although another attempt can succeed. */
const temporaryRefusals = /Too many connects|Session too short/i

export function createIamLogin(
  settings: GivenSettings,
  {
    isBearer,
    profile,
    warn,
  }: { isBearer: boolean; profile: string | undefined; warn: (text: string) => void },
): Login {
  ensureModule(settings, ['software.amazon.msk.auth.iam.IAMLoginModule', loginModules.OAUTHBEARER])
  settings.acceptClass('sasl.client.callback.handler.class', iamHandler)
  settings.acceptClass('sasl.login.callback.handler.class', iamHandler)
  const identity = readIdentity(settings.jaas.options, profile)
  const who = describeAwsIdentity(identity)
  let source: (() => Promise<AwsCredentials>) | null = null
  let region: string | null = null
  const reported = new Set<string>()

  async function getCredentials(): Promise<AwsCredentials> {
    source ??= loadAwsCredentials(identity)
    return source().catch((error: Error) => {
      throw explainMissingCredentials(error, who)
    })
  }

  function findRegion(host: string): string {
    region = parseRegion(host) ?? region ?? findAwsRegion(identity)
    if (region !== null) return region
    const text = `the name ${host} doesn't contain an AWS region; set AWS_REGION, or a region in the AWS profile`
    throw new TokenFailure('SASL_AUTHENTICATION_FAILED', text)
  }

  const describe = (host: string) => `AWS IAM: ${who}, region ${findRegion(host)}`

  return {
    describe,
    prepare: getCredentials,
    async createMechanism(connection) {
      const host = findHost(connection)
      connection.onResponse = (api, response) => {
        for (const action of findDeniedActions(api.name, response)) {
          if (!reported.has(action)) warn(`${describe(host)}: the IAM policy must allow ${action}`)
          reported.add(action)
        }
      }
      const credentials = await getCredentials()
      const signer = { credentials, region: findRegion(host), now: systemHost.clock.now() }
      return isBearer ? oauthBearer(createIamToken(signer)) : awsMskIam(host, signer)
    },
    explainRefusal({ message }, connection) {
      const text = `${firstLine(message)} (${describe(findHost(connection))})`
      if (!temporaryRefusals.test(message)) {
        const advice = 'check the identity, and that its IAM policy allows kafka-cluster:Connect'
        return new TokenFailure('SASL_AUTHENTICATION_FAILED', `${text}; ${advice}`)
      }
      // A new provider has no cached credentials.
      if (/too short/i.test(message)) source = null
      return new TokenFailure('NETWORK_EXCEPTION', text)
    },
  }
}

const findHost = ({ address }: Connection): string =>
  'host' in address ? address.host : 'localhost'

/** After the first line, AWS's errors may quote the signed request with its session token. */
const firstLine = (text: string): string => text.split('\n')[0]!.trim()

const mfaWayOut =
  'it has mfa_serial, and Jackdaw can\'t prompt for a code; get temporary credentials with "aws configure export-credentials --profile NAME --format env", and use those instead of the profile'

/** The SDK's error isn't kept as the cause, because it may quote a `credential_process`. */
function explainMissingCredentials(error: NodeJS.ErrnoException, who: string): KafkaError {
  const reason = /Command failed/.test(error.message)
    ? 'its credential_process failed'
    : /MFA code/.test(error.message)
      ? mfaWayOut
      : firstLine(error.message) || error.code
  const isTemporary = error.name === 'TimeoutError' || /^E[A-Z_]+$/.test(error.code ?? '')
  return new TokenFailure(
    isTemporary ? 'NETWORK_EXCEPTION' : 'SASL_AUTHENTICATION_FAILED',
    `cannot get AWS credentials for ${who}: ${reason}`,
  )
}

function readIdentity(options: GivenOptions, flagProfile: string | undefined): AwsIdentity {
  options.takeAll(/^aws(MaxRetries|MaxBackOffTimeMs|DebugCreds)$/)
  const named = options.take('awsProfileName') || undefined
  const profile = flagProfile ?? named
  const arn = options.take('awsRoleArn') || undefined
  const stsRegion = options.take('awsStsRegion') || undefined
  const usesFips = options.take('awsShouldUseFips') === 'true'
  // A profile or a role never falls back to the default providers here.
  if (
    profile !== undefined ||
    arn !== undefined ||
    options.peek('awsAddDefaultProviders') === 'true'
  ) {
    options.take('awsAddDefaultProviders')
  }
  if (arn === undefined) return { profile }
  if (named !== undefined) {
    throw configError(
      "sasl.jaas.config has both awsProfileName and awsRoleArn, and AWS's library uses whichever works first; remove one, or assume the role from a profile with --aws-profile",
    )
  }
  const sessionName = options.take('awsRoleSessionName') || defaultSessionName
  const externalId = options.take('awsRoleExternalId') || undefined
  const keys = profile === undefined ? readKeys(options) : undefined
  return { profile, keys, role: { arn, sessionName, externalId, stsRegion, usesFips } }
}

/** Half of a key pair stays unread, and is refused. */
function readKeys(options: GivenOptions): AwsCredentials | undefined {
  if (!options.peek('awsRoleAccessKeyId') || !options.peek('awsRoleSecretAccessKey'))
    return undefined
  const sessionToken = options.take('awsRoleSessionToken')
  return {
    accessKeyId: options.take('awsRoleAccessKeyId')!,
    secretAccessKey: options.take('awsRoleSecretAccessKey')!,
    ...(sessionToken && { sessionToken }),
  }
}
