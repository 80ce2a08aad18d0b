import { decodeUtf8Lossless } from '../../../src/base/text/utf8.ts'

/** One recorded user-data document. The README next to the recordings describes the fields. */
export interface Vector {
  readonly name: string
  readonly input?: string
  readonly inputBase64?: string
  readonly exitCode: number
  readonly stdout: string
  readonly stderr: string
  readonly orderVaries?: boolean
  readonly metadata?: { readonly publicIPv4?: string; readonly privateIPv4?: string }
  readonly environment?: Readonly<Record<string, string>>
  readonly generated?: Generated
  readonly applyRun?: {
    readonly exitCode: number
    readonly stdout: string
    readonly stderr: string
  }
}

/** The result of parsing a document and processing its units. */
export interface Generated {
  readonly parsedAs: 'cloud-config' | 'script' | 'nothing' | 'error'
  readonly parseError?: string
  readonly substituted?: string
  readonly unitFiles?: readonly { readonly path: string; readonly content: string }[]
  readonly actions?: readonly string[]
  readonly applyError?: string
  readonly writeFiles?: readonly WrittenFile[]
  readonly hostname?: string
  readonly users?: readonly string[]
  readonly etcEnvironment?: Readonly<Record<string, string>>
  readonly log: string
}

/** An entry of `write_files`. The real program stops at an entry that has a `permissionsError`. */
export interface WrittenFile {
  readonly path: string
  readonly content: string
  readonly mode: string
  readonly permissionsError?: string
}

/**
 * Returns the user-data as text or, if it is gzip-compressed, as a byte string (one character per
 * byte).
 */
export function decodeUserData(vector: Vector): string {
  if (vector.input !== undefined) return vector.input
  const bytes = Buffer.from(vector.inputBase64 ?? '', 'base64')
  return bytes[0] === 0x1f && bytes[1] === 0x8b
    ? bytes.toString('latin1')
    : decodeUtf8Lossless(bytes)
}

/** Returns the provider metadata and environment variables used for address substitution. */
export function toAddressSources(vector: Vector) {
  return {
    publicIpv4: vector.metadata?.publicIPv4 ?? null,
    privateIpv4: vector.metadata?.privateIPv4 ?? null,
    environment: new Map(Object.entries(vector.environment ?? {})),
  }
}
