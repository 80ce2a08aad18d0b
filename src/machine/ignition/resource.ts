import { parseUrl } from '../../base/go/url.ts'
import { stringField, structField, structListField, type TypedStruct } from '../cloudinit/decode.ts'
import type { ButaneEntry, ButanePath } from './butane-report.ts'
import { validateDataUrl } from './data-url.ts'
import { errorAt } from './entry.ts'

/**
 * Validates a resource (a source URL with its options). Source: Ignition 2.17,
 * config/v3_3/types/resource.go, Validate.
 */
export function checkResource(struct: TypedStruct, path: ButanePath): readonly ButaneEntry[] {
  const isValidCompression = ['', 'gzip'].includes(stringField(struct, 'compression'))
  const hasHash = structField(struct, 'verification').fields.has('hash')
  const isHashAlone = hasHash && !struct.fields.has('source')
  return [
    ...errorAt(
      path,
      ['compression'],
      isValidCompression ? undefined : 'invalid compression method',
    ),
    ...errorAt(path, ['verification', 'hash'], isHashAlone ? HASH_ALONE : undefined),
    ...errorAt(path, ['source'], validateSourceUrl(stringField(struct, 'source'))),
    ...errorAt(path, ['http_headers'], validateHeaders(struct)),
  ]
}

const HASH_ALONE = 'source must be specified if verification is specified'

/** Validates a resource whose `source` is required. */
export function validateRequiredSource(struct: TypedStruct): string | undefined {
  const source = stringField(struct, 'source')
  return source === '' ? 'source is required' : validateSourceUrl(source)
}

/**
 * Validates a source URL. An empty URL is valid.
 *
 * Departure: S3 URLs (`s3:`, `arn:`) are not validated beyond their scheme.
 * See `ignition-validation` in docs/fidelity.md.
 * Source: Ignition 2.17, config/v3_4/types/url.go, validateURL.
 */
export function validateSourceUrl(source: string, schemes = SCHEMES): string | undefined {
  if (source === '') return undefined
  const parsed = parseUrl(source)
  if (parsed.kind === 'failed') return 'unable to parse url'
  const scheme = /^[A-Za-z][A-Za-z0-9+.-]*(?=:)/.exec(source)?.[0].toLowerCase() ?? ''
  if (scheme === 'data') return validateDataUrl(source)
  return schemes.includes(scheme) ? undefined : 'invalid url scheme'
}
const SCHEMES = ['http', 'https', 'tftp', 'gs', 's3', 'arn']

function validateHeaders(struct: TypedStruct): string | undefined {
  if (structListField(struct, 'http_headers').length === 0) return undefined
  const source = stringField(struct, 'source')
  if (source === '' || parseUrl(source).kind === 'failed') return 'unable to parse url'
  return /^https?:/i.test(source) ? undefined : 'cannot use HTTP headers with this source scheme'
}

const SUM_LENGTHS: ReadonlyMap<string, number> = new Map([
  ['sha512', 128],
  ['sha256', 64],
])

/** Source: Ignition 2.17, config/v3_3/types/verification.go, Validate. */
export function checkHash(struct: TypedStruct, path: ButanePath): readonly ButaneEntry[] {
  if (!struct.fields.has('hash')) return []
  const [, name, sum = ''] = /^([^-]*)-(.*)$/s.exec(stringField(struct, 'hash')) ?? []
  if (name === undefined) return errorAt(path, ['hash'], 'malformed hash specifier')
  const length = SUM_LENGTHS.get(name)
  if (length === undefined) return errorAt(path, ['hash'], 'unrecognized hash function')
  return errorAt(path, ['hash'], sum.length === length ? undefined : 'incorrect size for hash sum')
}
