import { memoize, memoizeLast } from '../memoize.ts'
import { goQuote } from './quote.ts'

export interface ParsedUrl {
  /** Lowercase, such as "http". Empty for a relative URL. */
  readonly scheme: string
  /** The host without the port or IPv6 brackets. Empty if missing. */
  readonly host: string
  /** Null if the URL has no explicit port. */
  readonly port: number | null
  /** Host and port as written: "10.10.10.1:7001". */
  readonly authority: string
  /** The path, not percent-decoded. Empty if missing. */
  readonly path: string
  /** Without the question mark; empty when missing. */
  readonly query: string
}

/** A URL parse error, like Go's `url.Error`. */
export interface UrlFailure {
  readonly url: string
  /** Go's message without the URL, such as "missing protocol scheme". */
  readonly reason: string
}

export type UrlResult =
  | { readonly kind: 'url'; readonly url: ParsedUrl }
  | { readonly kind: 'failed'; readonly failure: UrlFailure }

/**
 * Parses a URL like Go, which accepts more than browsers do: relative paths, placeholders and
 * spaces.
 *
 * Source: Go 1.3 to 1.14, net/url/url.go, Parse.
 */
export const parseUrl = memoizeLast(
  (text: string): UrlResult => toResult(text, splitUri(text.replace(/#.*/s, ''), 'reference')),
)

/**
 * Parses the target of an HTTP request: an absolute URL or an absolute path.
 *
 * Source: Go, net/url/url.go, ParseRequestURI.
 */
export function parseRequestUri(text: string): UrlResult {
  return toResult(text, splitUri(text, 'request'))
}

/** Formats the error like `url.Error` since Go 1.14: `parse ":4001": missing protocol scheme`. */
export function formatUrlFailure({ url, reason }: UrlFailure): string {
  return `parse ${goQuote(url)}: ${reason}`
}

/** Splits `host:port`. Returns undefined if the port is missing or invalid. */
export function splitHostPort(text: string): { host: string; port: number } | undefined {
  const match = /^(?:\[([^\]]*)\]|([^:[\]]*)):(\d{1,5})$/.exec(text)
  const port = Number(match?.[3])
  if (match === null || port > 65535) return undefined
  return { host: match[1] ?? match[2] ?? '', port }
}

/** The components of RFC 3986, section 3, before validation. */
interface Components {
  readonly form: 'reference' | 'request'
  readonly text: string
  readonly scheme: string
  readonly authority: Authority
  readonly path: string
  readonly query: string
}

interface Authority extends Pick<ParsedUrl, 'host' | 'port'> {
  readonly hostPort: string
  readonly error: string | undefined
}

/** RFC 3986, appendix B, with the scheme syntax of section 3.1 and without the fragment. */
const URI = /^(?:([A-Za-z][A-Za-z0-9+.-]*):)?(?:\/\/([^/?]*))?([^?]*)(?:\?(.*))?$/s
const PATH_ONLY = /^()()([^?]*)(?:\?(.*))?$/s

function splitUri(text: string, form: Components['form']): Components {
  // Go treats these leading slashes as part of the path.
  const pattern = text.startsWith(form === 'request' ? '//' : '///') ? PATH_ONLY : URI
  const [, scheme = '', authority = '', path = '', query = ''] = pattern.exec(text) ?? []
  return { form, text, scheme, authority: splitAuthority(authority), path, query }
}

/** Returns Go's message when the subject breaks the rule. */
type Rule<Subject> = (subject: Subject) => string | false | undefined

function firstError<Subject>(
  rules: readonly Rule<Subject>[],
  subject: Subject,
): string | undefined {
  for (const rule of rules) {
    const error = rule(subject)
    if (error) return error
  }
  return undefined
}

const BAD_ESCAPE = /%(?![0-9A-Fa-f]{2}).{0,2}/s

const URI_RULES: readonly Rule<Components>[] = [
  ({ text }) => /[^ -~\x80-\uffff]/.test(text) && 'net/url: invalid control character in URL',
  ({ text }) => text.startsWith(':') && 'missing protocol scheme',
  ({ form, text }) => form === 'request' && text === '' && 'empty url',
  ({ form, scheme, path }) =>
    form === 'request' && scheme === '' && !path.startsWith('/') && 'invalid URI for request',
  // RFC 3986, section 4.2.
  ({ scheme, path }) =>
    scheme === '' && /^[^/]*:/.test(path) && 'first path segment in URL cannot contain colon',
  ({ authority }) => authority.error,
  // A rootless path after a scheme, as in `localhost:4001`, is not validated.
  ({ scheme, path }) =>
    (scheme === '' || path.startsWith('/')) && escapeError(BAD_ESCAPE.exec(path)?.[0]),
]

const AUTHORITY_RULES: readonly Rule<{ userinfo: string; hostPort: string }>[] = [
  ({ hostPort }) => /^\[[^\]]*$/.test(hostPort) && "missing ']' in host",
  ({ hostPort }) => {
    const port = (hostPort.startsWith('[') ? /^.*\](.*)/s : /(:[^:]*)$/).exec(hostPort)?.[1] ?? ''
    return !/^(:\d*)?$/.test(port) && `invalid port "${port}" after host`
  },
  ({ hostPort }) => {
    // A host may escape only non-ASCII bytes, and the percent sign before an IPv6 zone (RFC 6874).
    const invalid = /%(?!25|[89A-Fa-f][0-9A-Fa-f]).{0,2}|[\s\\^`{|}]/s.exec(hostPort)?.[0]
    if (invalid === undefined || invalid.startsWith('%')) return escapeError(invalid)
    return `invalid character ${goQuote(invalid)} in host name`
  },
  // RFC 3986, section 3.2.1, and `@`.
  ({ userinfo }) => /[^\w\-.~!$&'()*+,;=:%@]/.test(userinfo) && 'net/url: invalid userinfo',
  ({ userinfo }) => escapeError(BAD_ESCAPE.exec(userinfo)?.[0]),
]

function escapeError(sequence: string | undefined): string | undefined {
  return sequence && `invalid URL escape ${goQuote(sequence)}`
}

/** Memoized: a cluster uses the same few authorities for every request. */
const splitAuthority = memoize((text: string): Authority => {
  const [, userinfo = '', hostPort = ''] = /^(?:(.*)@)?(.*)$/s.exec(text) ?? []
  const [, name = hostPort, digits = ''] = /^(.*):(\d*)$/s.exec(hostPort) ?? []
  return {
    hostPort,
    host: name.startsWith('[') ? name.slice(1, -1) : name,
    port: digits === '' ? null : Number(digits),
    error: firstError(AUTHORITY_RULES, { userinfo, hostPort }),
  }
})

function toResult(original: string, components: Components): UrlResult {
  const reason = firstError(URI_RULES, components)
  if (reason !== undefined) return { kind: 'failed', failure: { url: original, reason } }
  const { scheme, path, query } = components
  const { host, port, hostPort } = components.authority
  return {
    kind: 'url',
    url: { scheme: scheme.toLowerCase(), host, port, authority: hostPort, path, query },
  }
}
