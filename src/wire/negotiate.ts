/**
 * The first exchange on every connection (KIP-35, KIP-511): the broker lists the APIs and versions
 * that it supports. The first request has our newest version of ApiVersions. A broker that does not
 * know that version answers at version 0 with UNSUPPORTED_VERSION, and gets a second request in a
 * version that it knows.
 */
import { int16At } from '../base/bytes.ts'
import { apiVersions } from '../protocol/apis/api-versions.ts'
import { decode } from '../protocol/codec.ts'
import { code, errorName, KafkaError } from '../protocol/errors.ts'
import { malformed } from '../protocol/reader.ts'
import type { ResponseOf, SentRequestOf } from '../protocol/schema.ts'
import { apiVersionsRetry } from '../protocol/versions.ts'

export type ApiVersionsAnswer = ResponseOf<typeof apiVersions>

/** Sends a request in a version and returns the body of the response undecoded. */
export type Exchange = (
  request: SentRequestOf<typeof apiVersions>,
  version: number,
) => Promise<Uint8Array>

/** Version 5 only adds a check that we don't ask for, and costs a round trip before Kafka 4.4. */
const newest = 4

export async function negotiate(
  exchange: Exchange,
  software: { name: string; version: string },
): Promise<ApiVersionsAnswer> {
  const first = await requestVersions(exchange, newest, software)
  if (first.errorCode !== code('UNSUPPORTED_VERSION')) return throwOnError(first)
  return throwOnError(
    await requestVersions(
      exchange,
      Math.min(apiVersionsRetry(apiVersions, first), newest),
      software,
    ),
  )
}

async function requestVersions(
  exchange: Exchange,
  version: number,
  software: { name: string; version: string },
): Promise<ApiVersionsAnswer> {
  const body = await exchange(
    { clientSoftwareName: software.name, clientSoftwareVersion: software.version },
    version,
  )
  if (body.length < 2) throw malformed('an ApiVersions response of less than 2 bytes')
  const refused = int16At(body, 0) === code('UNSUPPORTED_VERSION')
  return decode(apiVersions.response, refused ? 0 : version, body)
}

function throwOnError(answer: ApiVersionsAnswer): ApiVersionsAnswer {
  if (answer.errorCode === 0) return answer
  throw new KafkaError(errorName(answer.errorCode))
}
