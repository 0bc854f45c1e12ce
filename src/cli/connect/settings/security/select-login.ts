/** Chooses the login that the settings and flags describe. */
import { configError, illegalArgument } from '../../../../compat/exceptions.ts'
import type { LoginFlags } from '../login-flags.ts'
import type { GivenSettings } from './given-settings.ts'
import { createIamLogin, iamHandler } from './iam-login.ts'
import type { Login } from './login.ts'
import { createOauthLogin } from './oauth-login.ts'
import { createPasswordLogin } from './password-login.ts'

const kerberosWayOut =
  'Kerberos needs Kafka\'s own tools. With them, "kafka-delegation-tokens.sh --create" gives you a token that works here with SCRAM and tokenauth="true"'

const googleWayOut =
  'Google\'s GcpLoginCallbackHandler is not supported. Use security.protocol=SASL_SSL, sasl.mechanism=PLAIN and sasl.username=YOUR_EMAIL instead of this file, with --password-command "gcloud auth print-access-token"'

/** Reports a wrong configuration now instead of at the first connection. */
export function selectLogin(
  settings: GivenSettings,
  flags: LoginFlags,
  { warnings, warn }: { warnings: string[]; warn: (text: string) => void },
): Login {
  const handlers = ['login', 'client'].map(
    (kind) => settings.peek(`sasl.${kind}.callback.handler.class`)?.trim() ?? '',
  )
  if (handlers.some((name) => name.startsWith('com.google.'))) throw configError(googleWayOut)
  const mechanism = settings.get('sasl.mechanism')
  const isBearer = mechanism === 'OAUTHBEARER'
  const { awsProfile, passwordCommand, tokenCommand } = flags
  const allowOnly = (allowed: keyof LoginFlags, login = `sasl.mechanism=${mechanism}`) => {
    const other = Object.entries(flags).find(([name, value]) => name !== allowed && value)?.[0]
    if (other === undefined) return
    const flag = other.replace(/[A-Z]/, (letter) => `-${letter.toLowerCase()}`)
    throw configError(`--${flag} can't be used with ${login}`)
  }
  const wantsIam = awsProfile !== undefined || handlers.some((name) => iamHandler.test(name))
  if (mechanism === 'AWS_MSK_IAM' || (isBearer && wantsIam)) {
    allowOnly('awsProfile', 'AWS IAM')
    return createIamLogin(settings, { isBearer, profile: awsProfile, warn })
  }
  const hasSource = passwordCommand ?? tokenCommand ?? awsProfile
  const hasEndpoint = isBearer && settings.peek('sasl.oauthbearer.token.endpoint.url')
  const isKerberos = settings.peek('sasl.mechanism') === 'GSSAPI'
  if (settings.jaas.module === null && !hasSource && !hasEndpoint && !isKerberos) {
    throw illegalArgument(
      "Could not find a 'KafkaClient' entry in the JAAS configuration: set sasl.jaas.config.",
    )
  }
  switch (mechanism) {
    case 'PLAIN':
    case 'SCRAM-SHA-256':
    case 'SCRAM-SHA-512':
      allowOnly('passwordCommand')
      return createPasswordLogin(mechanism, settings, passwordCommand)
    case 'OAUTHBEARER':
      allowOnly('tokenCommand')
      return createOauthLogin(settings, tokenCommand, warnings)
    default: {
      const wayOut = mechanism === 'GSSAPI' ? `. ${kerberosWayOut}` : ''
      throw configError(
        `sasl.mechanism=${mechanism} is not possible with these tools; they support PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER and AWS_MSK_IAM${wayOut}`,
      )
    }
  }
}
