/** A broker adds this to the documentation of a config, where the web UI looks for it. */
export const noEffectText = 'It has no effect on this broker'
