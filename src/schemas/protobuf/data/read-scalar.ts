import { checkUnicode, DataError, type JsonForm } from '../../format.ts'
import { JsonNumber, type JsonValue } from '../../json-value.ts'
import { decimalForm, findFloatLoss, parseShortInteger, parseWholeNumber } from '../../numbers.ts'
import type { EnumType, MessageField } from './message-type.ts'
import { misfit } from './misfit.ts'
import type { Single } from './values.ts'

/** As in Java, a number, true and false may have quotes, and a string may be without them. */
export function readScalar(field: MessageField, json: JsonValue, form: JsonForm): Single {
  const text = json instanceof JsonNumber ? json.text : json
  switch (field.kind) {
    case 'enum':
      return readEnum(field.enum!, json, form)
    case 'string':
      if (typeof text === 'string') {
        if (form === 'plain') checkUnicode(text)
        return text
      }
      if (typeof text === 'boolean') return String(text)
      return misfit(form, 'Not a string value', 'a string', json)
    case 'bytes':
      return readBase64(json, form)
    case 'bool':
      if (`${text}` === 'true' || `${text}` === 'false') return `${text}` === 'true'
      return misfit(form, 'Invalid bool value', 'true or false', json)
    case 'float':
    case 'double':
      return readFloat(field.kind, json, form)
    default:
      return readInteger(field.kind, json, form)
  }
}

/** Standard or URL-safe, with or without padding. Node would drop characters that are left over. */
export function readBase64(json: JsonValue, form: JsonForm): Buffer {
  const text = json instanceof JsonNumber ? json.text : json
  if (typeof text === 'string' && /^[\w+/-]*={0,2}$/.test(text)) {
    const bytes = Buffer.from(text, 'base64')
    const digits = text.replace(/=+$/, '').replaceAll('+', '-').replaceAll('/', '_')
    const isWhole =
      form === 'plain' ? bytes.toString('base64url') === digits : digits.length % 4 !== 1
    if (isWhole) return bytes
  }
  return misfit(form, 'Not a base64 value', 'base64', json)
}

function readEnum(type: EnumType, json: JsonValue, form: JsonForm): number {
  const text = json instanceof JsonNumber ? json.text : String(json)
  if (json === null && type.fullName === 'google.protobuf.NullValue') return 0
  const named = type.numberOf.get(text)
  if (named !== undefined) return named
  const number = Number(parseWholeNumber(text) ?? Number.NaN)
  if (number === (number | 0) && (!type.isClosed || type.nameOf.has(number))) return number
  if (form === 'standard') {
    throw new DataError(`Invalid enum value: ${text} for enum type: ${type.fullName}`)
  }
  const names = [...type.numberOf.keys()].slice(0, 10).join(', ')
  return misfit(form, '', `a value of the enum ${type.fullName}: ${names}`, json)
}

function readFloat(kind: 'float' | 'double', json: JsonValue, form: JsonForm): number {
  const text = json instanceof JsonNumber ? json.text : String(json)
  if (!(json instanceof JsonNumber) && !decimalForm.test(text)) {
    if (/^(NaN|-?Infinity)$/.test(text)) return Number(text)
    return misfit(form, `Not ${kind === 'float' ? 'a' : 'an'} ${kind} value`, `a ${kind}`, json)
  }
  const number = Number(text)
  if (Number.isFinite(kind === 'float' ? Math.fround(number) : number)) {
    const loss = form === 'plain' ? findFloatLoss(text, kind, number) : undefined
    if (loss !== undefined) throw new DataError(loss)
    return number
  }
  return misfit(form, `Out of range ${kind} value`, `a ${kind}`, json)
}

function readInteger(kind: string, json: JsonValue, form: JsonForm): number | bigint {
  const text = json instanceof JsonNumber ? json.text : String(json)
  const short = parseShortInteger(text)
  // Every kind holds the numbers up to this one, and those of 64 bits hold all short ones.
  if (short !== undefined && short >= 0 && (short <= 0x7fffffff || kind.endsWith('64')))
    return short
  const value = parseWholeNumber(text)
  const bits = kind.endsWith('64') ? 64 : 32
  const isUnsigned = kind.startsWith('u') || kind.startsWith('fixed')
  const javaKind = `${isUnsigned ? 'u' : ''}int${bits}`
  const expected = `${kind.startsWith('i') ? 'an' : 'a'} ${kind}`
  if (value === undefined) return misfit(form, `Not an ${javaKind} value`, expected, json)
  const fits = isUnsigned ? BigInt.asUintN(bits, value) : BigInt.asIntN(bits, value)
  if (fits === value) return Number.isSafeInteger(Number(value)) ? Number(value) : value
  const end = 2n ** BigInt(isUnsigned ? bits : bits - 1) - 1n
  const java = isUnsigned ? `Out of range ${javaKind} value` : `Not an ${javaKind} value`
  return misfit(form, java, `${expected}, which ends at ${end}`, json)
}
