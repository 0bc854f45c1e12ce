/** The flags of `clusters add` that say where a login's secret comes from. */
import { refused } from '../../../compat/tool-error.ts'
import { formatJaas, parseJaas } from '../../../security/jaas.ts'
import { type LoginFlags, withImpliedSettings } from '../../connect/settings/login-flags.ts'

export function selectLoginFlag(options: LoginFlags): LoginFlags | undefined {
  const { awsProfile, passwordCommand, tokenCommand } = options
  const given = [awsProfile, passwordCommand, tokenCommand].filter((value) => value !== undefined)
  if (given.length === 0) return undefined
  if (given.length > 1 || given[0]!.trim() === '') {
    throw refused(
      'give only one of --aws-profile, --password-command and --token-command, with a value',
    )
  }
  return { awsProfile, passwordCommand, tokenCommand }
}

/** Adds the settings that the flag implies, and removes a password that a command replaces. */
export function applyLogin(
  given: ReadonlyMap<string, string>,
  login: LoginFlags | undefined,
): Map<string, string> {
  const settings = withImpliedSettings(given, login)
  if (login?.passwordCommand === undefined) return settings
  settings.delete('sasl.password')
  const jaas = settings.get('sasl.jaas.config')
  if (jaas === undefined || jaas.includes('${')) return settings
  const { loginModule, options } = parseJaas(jaas)
  const others = new Map([...options].filter(([name]) => name !== 'password'))
  return settings.set('sasl.jaas.config', formatJaas({ loginModule, options: others }))
}
