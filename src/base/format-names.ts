/** The formats that keys and values can be decoded as, apart from schema files. */
export const formatNames = [
  'string',
  'long',
  'int',
  'short',
  'double',
  'float',
  'boolean',
  'uuid',
  'hex',
] as const

export type FormatName = (typeof formatNames)[number]

export const isFormatName = (text: string): text is FormatName =>
  formatNames.includes(text as FormatName)
