import { formatUrlFailure, type ParsedUrl, parseUrl } from '../../../base/go/url.ts'
import { memoize } from '../../../base/memoize.ts'
import { compareBytes } from '../../v2store/path.ts'

/** URLs in sorted order, or why one of them is none, in upstream's words. */
export type UrlsReading =
  | { readonly kind: 'urls'; readonly urls: readonly string[] }
  | { readonly kind: 'error'; readonly message: string }

const SCHEMES: ReadonlySet<string> = new Set(['http', 'https', 'unix', 'unixs'])

/**
 * Reads the URLs of members and clients: blanks around them are cut off, the result is sorted.
 * Equal URLs stay.
 *
 * Source: etcd v3.4.23, pkg/types/urls.go, NewURLs.
 */
export function readUrls(texts: readonly string[]): UrlsReading {
  if (texts.length === 0) return { kind: 'error', message: 'no valid URLs given' }
  const urls: string[] = []
  for (const text of texts) {
    const reading = readUrl(text.trim())
    if (reading.kind === 'error') return reading
    urls.push(reading.url)
  }
  return { kind: 'urls', urls: urls.sort(compareBytes) }
}

type UrlReading =
  | { readonly kind: 'url'; readonly url: string }
  | { readonly kind: 'error'; readonly message: string }

/** Remembered: each start of a member reads the URLs of all. */
const readUrl = memoize((text: string): UrlReading => {
  const parsed = parseUrl(text)
  if (parsed.kind === 'failed') {
    return { kind: 'error', message: formatUrlFailure(parsed.failure, 'quoted') }
  }
  const message = complaintAbout(parsed.url, text)
  if (message !== undefined) return { kind: 'error', message }
  return { kind: 'url', url: formatChecked(parsed.url, text) }
})

/** A URL without a path as Go prints it. Source: Go 1.19, net/url/url.go, URL.String. */
function formatChecked({ scheme, authority }: ParsedUrl, text: string): string {
  const host = authority.replace(/[\x80-\uffff]+/g, encodeURIComponent)
  const [user = '', rest = ''] = text.slice(scheme.length + '://'.length).split(authority)
  return `${scheme}://${user}${host}${rest === '#' ? '' : rest}`
}

function complaintAbout(url: ParsedUrl, text: string): string | undefined {
  if (!SCHEMES.has(url.scheme)) return `URL scheme must be http, https, unix, or unixs: ${text}`
  if (splitAuthority(url.authority) === undefined) {
    return `URL address does not have the form "host:port": ${text}`
  }
  return url.path === '' ? undefined : `URL must not contain a path: ${text}`
}

/** Host and port of a checked URL; undefined when the text is none. */
export function addressOf(url: string): { host: string; port: number } | undefined {
  const parsed = parseUrl(url)
  if (parsed.kind === 'failed') return undefined
  const parts = splitAuthority(parsed.url.authority)
  return parts && { host: parts.host, port: Number(parts.port) }
}

/** Source: Go, net/ipsock.go, SplitHostPort: the port may be missing, not its colon. */
function splitAuthority(authority: string): { host: string; port: string } | undefined {
  const match = /^(?:\[([^\][]*)\]|([^:\][]*)):([^:\][]*)$/.exec(authority)
  return match === null ? undefined : { host: match[1] ?? match[2] ?? '', port: match[3] ?? '' }
}

/** `[::1]:2380`. Source: Go, net, JoinHostPort. */
export function joinHostPort(host: string, port: number): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`
}

/** An address as a listener tells it: a name has become an address. */
export function boundAddress({
  host,
  port,
}: {
  readonly host: string
  readonly port: number
}): string {
  return joinHostPort(host === 'localhost' ? '127.0.0.1' : host, port)
}
