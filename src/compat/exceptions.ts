/** Kafka's tools print the class and the text of an exception, and scripts read them. */
import { describeError } from '../protocol/describe-error.ts'
import { exceptionName } from '../protocol/error-texts.ts'
import { KafkaError } from '../protocol/errors.ts'
import { type Hint, ToolError } from './tool-error.ts'

/**
 * An error for which Kafka's tools have an exception. A person gets the `sentence`, or else the
 * exception's text and the reason.
 */
export function javaError(
  name: string,
  text: string | null,
  { sentence, hint, cause }: { sentence?: string; hint?: Hint; cause?: unknown } = {},
): ToolError {
  const own = text ?? name
  const message = sentence ?? (cause === undefined ? own : withReason(own, cause))
  return new ToolError(message, { exception: { name, text }, hint, cause })
}

function withReason(text: string, cause: unknown): string {
  const reason = describeError(cause)
  if (text.includes(reason)) return text
  // If the cause has a sentence of our own, the sentence is enough.
  const javas = textOf(cause) ?? ''
  if (!reason.includes(javas) && !javas.includes(reason)) return reason
  return reason.startsWith(text) ? reason : `${text}: ${reason}`
}

export function illegalArgument(text: string, sentence = text): ToolError {
  return javaError('java.lang.IllegalArgumentException', text, { sentence })
}

export function notNumber(text: string, sentence = `"${text}" is not a valid number`): ToolError {
  return javaError('java.lang.NumberFormatException', `For input string: "${text}"`, { sentence })
}

export function noSuchFile(path: string): ToolError {
  return javaError('java.nio.file.NoSuchFileException', path, {
    sentence: `there is no file ${path}`,
  })
}

/** Kafka's tools load a class for each `kind`. Jackdaw cannot load Java classes. */
export function noSuchClass(name: string, kind: string): ToolError {
  const sentence = `Jackdaw has no ${kind} ${name}`
  return javaError('java.lang.ClassNotFoundException', name, { sentence })
}

export function configError(text: string, sentence = text): ToolError {
  return javaError('org.apache.kafka.common.config.ConfigException', text, { sentence })
}

/** Kafka's futures wrap each exception in an ExecutionException. */
export function executionError(cause: unknown): ToolError {
  return wrapped('java.util.concurrent.ExecutionException', cause)
}

/** Waits for a response. Kafka's client wraps the error of a failed request. */
export async function wrapErrors<T>(response: Promise<T>): Promise<T> {
  try {
    return await response
  } catch (error) {
    throw ofRequest(error)
  }
}

export const ofRequest = (error: unknown): unknown =>
  error instanceof KafkaError ? executionError(error) : error

export function runtimeError(cause: unknown): ToolError {
  return wrapped('java.lang.RuntimeException', cause)
}

function wrapped(name: string, cause: unknown): ToolError {
  return javaError(name, javaText(cause), { sentence: describeError(cause), cause })
}

/** Whether the error is an exception, whose output is up to the tool. */
export function isException(error: unknown): error is ToolError & { exception: object } {
  return error instanceof ToolError && error.exception !== null
}

/** The text of the exception. Null if it has none: Kafka's tools then print only its class. */
export function textOf(error: unknown): string | null {
  if (isException(error)) return error.exception.text
  if (error instanceof KafkaError) return error.javaText ?? error.message
  return describeError(error)
}

/** `class: text`, the first line of a Java stack trace. */
export function javaText(error: unknown): string {
  const name = exceptionOf(error)
  const text = textOf(error)
  return text === null ? name : `${name}: ${text}`
}

const commonErrors = 'org.apache.kafka.common.errors.'
// The only exception for a protocol error that is in another package.
const elsewhere: Record<string, string> = {
  INVALID_RECORD: 'org.apache.kafka.common.InvalidRecordException',
}

/** The name of the exception's class. */
export function exceptionOf(error: unknown): string {
  if (isException(error)) return error.exception.name
  if (error instanceof KafkaError) {
    // The protocol has no error code for a failed TLS handshake.
    if (error.message.startsWith('SSL handshake failed')) {
      return `${commonErrors}SslAuthenticationException`
    }
    return elsewhere[error.error] ?? commonErrors + exceptionName(error.error)
  }
  return 'org.apache.kafka.common.KafkaException'
}

/** An exception as Java prints it: its first line and its causes, without the stack frames. */
export function exceptionText(error: unknown): string {
  const lines = [javaText(error)]
  for (let cause = causeOf(error); cause !== undefined; cause = causeOf(cause)) {
    lines.push(`Caused by: ${javaText(cause)}`)
  }
  return `${lines.join('\n')}\n`
}

// Exceptions of Kafka's protocol have no stack trace in Java, and their causes are not printed.
function causeOf(error: unknown): unknown {
  return isException(error) ? error.cause : undefined
}
