/**
 * `--aws-profile`, `--password-command` and `--token-command`. They travel beside the client's
 * properties and never among them, so that a properties file can't supply a command.
 */
export interface LoginFlags {
  readonly awsProfile?: string | undefined
  readonly passwordCommand?: string | undefined
  readonly tokenCommand?: string | undefined
}

export const loginFlagNames = ['awsProfile', 'passwordCommand', 'tokenCommand'] as const

/** Adds the protocol and the mechanism that a flag implies, unless the properties set them. */
export function withImpliedSettings(
  properties: ReadonlyMap<string, string>,
  { awsProfile, passwordCommand, tokenCommand }: LoginFlags = {},
): Map<string, string> {
  const settings = new Map(properties)
  const mechanism =
    (awsProfile && 'AWS_MSK_IAM') || (tokenCommand && 'OAUTHBEARER') || (passwordCommand && 'PLAIN')
  if (!mechanism) return settings
  if (!settings.has('security.protocol')) settings.set('security.protocol', 'SASL_SSL')
  if (!settings.has('sasl.mechanism') && !settings.has('sasl.mechanisms')) {
    settings.set('sasl.mechanism', mechanism)
  }
  return settings
}
