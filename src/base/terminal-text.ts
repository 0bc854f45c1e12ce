/**
 * Characters that move the cursor, change colours, or hide and reorder the text around them: C0 and
 * C1 controls, DEL, and the marks that set the direction of writing (see CVE-2021-42574).
 */
const controls = /[\u0000-\u001f\u007f-\u009f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069\ufeff]/g

/** Prepares text from other people for a terminal. Control characters are escaped as in JSON. */
export function terminalText(text: string): string {
  return text.replace(controls, escaped)
}

const short: { readonly [control: string]: string } = { '\n': '\\n', '\r': '\\r', '\t': '\\t' }

function escaped(control: string): string {
  return short[control] ?? `\\u${control.charCodeAt(0).toString(16).padStart(4, '0')}`
}
