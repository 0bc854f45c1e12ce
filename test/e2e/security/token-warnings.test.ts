import { expect, onTestFinished, test } from 'vitest'
import { newSession } from '../session.ts'

const anyIssuer = 'listener JWT accepts signed tokens from any issuer'

test.each([
  [[], [anyIssuer, 'listener JWT only accepts tokens without an audience']],
  [
    ['expected.issuer=me', 'allow.unverified.audience=true'],
    ['listener JWT accepts signed tokens for any audience'],
  ],
  [['expected.issuer=me', 'expected.audience=kafka', 'allow.unverified.audience=true'], null],
])('start and doctor say which tokens a broker accepts with %j', async (settings, warnings) => {
  const session = newSession()
  onTestFinished(() => session.end())
  const overrides = [
    'listeners=PLAINTEXT://127.0.0.1:0,JWT://127.0.0.1:0',
    'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,JWT:SASL_PLAINTEXT',
    'sasl.enabled.mechanisms=OAUTHBEARER',
    'listener.name.jwt.oauthbearer.sasl.server.callback.handler.class=org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler',
    ...[`jwks.endpoint.url=file://${session.folder}/keys.json`, ...settings].map(
      (text) => `sasl.oauthbearer.${text}`,
    ),
  ]
  await session.sh(`echo '{"keys":[]}' > keys.json`)
  for (const command of [`start --override ${overrides.join(' --override ')}`, 'doctor']) {
    const { code, stdout } = await session.sh(`jackdaw ${command} 2>&1`)
    expect(code, stdout).toBe(0)
    expect(stdout.match(/listener JWT [^;\n]*/g)).toEqual(warnings)
  }
})
