/** Content negotiation. All supported media types are JSON. */

const responseTypes = [
  'application/vnd.schemaregistry.v1+json',
  'application/vnd.schemaregistry+json',
  'application/json',
] as const

const defaultType = responseTypes[0]

const requestTypes: readonly string[] = [...responseTypes, 'application/octet-stream']

export const canRead = (contentType: string | undefined): boolean =>
  contentType === undefined || requestTypes.includes(stripParameters(contentType))

const stripParameters = (text: string): string => text.split(';', 1)[0]!.trim().toLowerCase()

/** The response's media type, or undefined if the client accepts none of ours. */
export function chooseType(accept: string | undefined): string | undefined {
  if (accept === undefined || accept.trim() === '') return defaultType
  const ranges = accept.split(',').map((text) => {
    const [, ...parameters] = text.split(';').map((part) => part.trim())
    const quality = parameters.find((each) => /^q=/i.test(each))
    return {
      type: stripParameters(text),
      quality: quality === undefined ? 1 : Number(quality.slice(2)),
      parameters: parameters.filter((each) => each !== quality),
    }
  })
  const choices = responseTypes.flatMap((type) =>
    ranges
      .filter((range) => range.quality > 0 && covers(range.type, type))
      .map(({ type: range, quality, parameters }) => ({
        quality,
        text: [type, ...(range === type ? parameters : [])].join(';'),
      })),
  )
  const best = Math.max(...choices.map(({ quality }) => quality))
  return choices.find(({ quality }) => quality === best)?.text
}

const covers = (range: string, type: string): boolean =>
  range === type || range === '*/*' || range === 'application/*'
