import { joinHostPort } from '../../../base/address.ts'
import { formatUrlFailure, type ParsedUrl, parseUrl } from '../../../base/go/url.ts'
import { memoize } from '../../../base/memoize.ts'
import { compareStrings } from '../../../base/sorted.ts'

/** Sorted URLs, or upstream's error message for the first invalid one. */
export type ParsedEtcdUrls =
  | { readonly kind: 'urls'; readonly urls: readonly string[] }
  | { readonly kind: 'error'; readonly message: string }

const SCHEMES: ReadonlySet<string> = new Set(['http', 'https', 'unix', 'unixs'])

/**
 * Parses peer or client URLs. Trims whitespace and sorts the result, keeping duplicates.
 *
 * @param acceptsSocketPaths - Whether to accept `unix:///path`, as etcd does from 3.5 on.
 *
 * Source: etcd v3.4.23 and v3.5.30, pkg/types/urls.go, NewURLs.
 */
export function parseEtcdUrls(
  strings: readonly string[],
  acceptsSocketPaths = false,
): ParsedEtcdUrls {
  if (strings.length === 0) return { kind: 'error', message: 'no valid URLs given' }
  const urls: string[] = []
  for (const text of strings) {
    const url = text.trim()
    const parsed: ParsedEtcdUrl =
      acceptsSocketPaths && isSocketPath(url) ? { kind: 'url', url } : parseEtcdUrl(url)
    if (parsed.kind === 'error') return parsed
    urls.push(parsed.url)
  }
  return { kind: 'urls', urls: urls.sort(compareStrings) }
}

/** Returns true for a `unix:` or `unixs:` URL that does not have the form `unix://host:port`. */
export const isSocketPath = (url: string): boolean =>
  /^unixs?:/.test(url) && parseEtcdUrl(url).kind === 'error'

type ParsedEtcdUrl =
  | { readonly kind: 'url'; readonly url: string }
  | { readonly kind: 'error'; readonly message: string }

/** Memoized because every member start parses the URLs of all members. */
const parseEtcdUrl = memoize((text: string): ParsedEtcdUrl => {
  const parsed = parseUrl(text)
  if (parsed.kind === 'failed') {
    return { kind: 'error', message: formatUrlFailure(parsed.failure) }
  }
  const message = validateUrl(parsed.url, text)
  if (message !== undefined) return { kind: 'error', message }
  return { kind: 'url', url: formatChecked(parsed.url, text) }
})

/**
 * Formats a validated URL, which has no path, as Go does.
 *
 * Source: Go 1.19, net/url/url.go, URL.String.
 */
function formatChecked({ scheme, authority }: ParsedUrl, text: string): string {
  const host = authority.replace(/[\x80-\uffff]+/g, encodeURIComponent)
  const [user = '', rest = ''] = text.slice(scheme.length + '://'.length).split(authority)
  return `${scheme}://${user}${host}${rest === '#' ? '' : rest}`
}

function validateUrl(url: ParsedUrl, text: string): string | undefined {
  if (!SCHEMES.has(url.scheme)) return `URL scheme must be http, https, unix, or unixs: ${text}`
  if (splitAuthority(url.authority) === undefined) {
    return `URL address does not have the form "host:port": ${text}`
  }
  return url.path === '' ? undefined : `URL must not contain a path: ${text}`
}

/** Returns the host and port of a URL, or undefined if it is invalid. */
export function parseUrlAddress(url: string): { host: string; port: number } | undefined {
  const parsed = parseUrl(url)
  if (parsed.kind === 'failed') return undefined
  const parts = splitAuthority(parsed.url.authority)
  return parts && { host: parts.host, port: Number(parts.port) }
}

/**
 * Splits `host:port` like Go's `net.SplitHostPort`: the port may be empty, but the colon is
 * required.
 */
function splitAuthority(authority: string): { host: string; port: string } | undefined {
  const match = /^(?:\[([^\][]*)\]|([^:\][]*)):([^:\][]*)$/.exec(authority)
  return match === null ? undefined : { host: match[1] ?? match[2] ?? '', port: match[3] ?? '' }
}

/** Formats an address as a listener reports it, with `localhost` resolved. */
export function formatBoundAddress({
  host,
  port,
}: {
  readonly host: string
  readonly port: number
}): string {
  return joinHostPort(host === 'localhost' ? '127.0.0.1' : host, port)
}
