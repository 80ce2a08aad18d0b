import { parseUrl } from '../../base/go/url.ts'
import { structOf, structsOf, type TypedStruct, textOf } from '../cloudinit/decode.ts'
import type { ButaneEntry, ButanePath } from './butane-report.ts'
import { dataUrlProblem } from './data-url.ts'
import { errorAt } from './entry.ts'

/** Errors of something to fetch. Source: Ignition 2.17, config/v3_3/types/resource.go, Validate. */
export function checkResource(struct: TypedStruct, path: ButanePath): readonly ButaneEntry[] {
  const isPacked = ['', 'gzip'].includes(textOf(struct, 'compression'))
  const hasHash = structOf(struct, 'verification').fields.has('hash')
  const isHashAlone = hasHash && !struct.fields.has('source')
  return [
    ...errorAt(path, ['compression'], isPacked ? undefined : 'invalid compression method'),
    ...errorAt(path, ['verification', 'hash'], isHashAlone ? HASH_ALONE : undefined),
    ...errorAt(path, ['source'], sourceProblem(textOf(struct, 'source'))),
    ...errorAt(path, ['http_headers'], headersProblem(struct)),
  ]
}

const HASH_ALONE = 'source must be specified if verification is specified'

/** What is wrong with a resource that must have a source. */
export function requiredSourceProblem(struct: TypedStruct): string | undefined {
  const source = textOf(struct, 'source')
  return source === '' ? 'source is required' : sourceProblem(source)
}

/**
 * What is wrong with the URL of a source; an empty one is fine.
 *
 * Departure: S3 addresses (`s3:`, `arn:`) are not looked into.
 *
 * Source: Ignition 2.17, config/v3_4/types/url.go, validateURL.
 */
function sourceProblem(source: string): string | undefined {
  if (source === '') return undefined
  const parsed = parseUrl(source)
  if (parsed.kind === 'failed') return 'unable to parse url'
  const scheme = /^[A-Za-z][A-Za-z0-9+.-]*(?=:)/.exec(source)?.[0].toLowerCase() ?? ''
  if (scheme === 'data') return dataUrlProblem(source)
  return SCHEMES.has(scheme) ? undefined : 'invalid url scheme'
}
const SCHEMES = new Set(['http', 'https', 'tftp', 'gs', 's3', 'arn'])

function headersProblem(struct: TypedStruct): string | undefined {
  if (structsOf(struct, 'http_headers').length === 0) return undefined
  const source = textOf(struct, 'source')
  if (source === '' || parseUrl(source).kind === 'failed') return 'unable to parse url'
  return /^https?:/i.test(source) ? undefined : 'cannot use HTTP headers with this source scheme'
}

const SUM_LENGTHS: ReadonlyMap<string, number> = new Map([
  ['sha512', 128],
  ['sha256', 64],
])

/** Errors of a checksum. Source: Ignition 2.17, config/v3_3/types/verification.go, Validate. */
export function checkHash(struct: TypedStruct, path: ButanePath): readonly ButaneEntry[] {
  if (!struct.fields.has('hash')) return []
  const [, name, sum = ''] = /^([^-]*)-(.*)$/s.exec(textOf(struct, 'hash')) ?? []
  if (name === undefined) return errorAt(path, ['hash'], 'malformed hash specifier')
  const length = SUM_LENGTHS.get(name)
  if (length === undefined) return errorAt(path, ['hash'], 'unrecognized hash function')
  return errorAt(path, ['hash'], sum.length === length ? undefined : 'incorrect size for hash sum')
}
