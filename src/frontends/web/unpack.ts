// Unpacks the engine inside its worker, and starts it. Packed so it is a seventh smaller than what gzip makes of
// the whole page, which is what keeps the file below its limit.
import { unpackLzma } from './lzma.ts'

declare function importScripts(url: string): void

/** The engine's text in base64 comes first; wishes that come while it starts are handed on to it. */
addEventListener(
  'message',
  ({ data }: MessageEvent<string>) => {
    const packed = Uint8Array.from(atob(data), (character) => character.charCodeAt(0))
    importScripts(URL.createObjectURL(new Blob([unpackLzma(packed)])))
  },
  { once: true },
)
