// `serve` and `exec` move a scenario to loopback addresses, also in its user-data. Their recordings
// refer to the original text, and append what was replaced in it:
//
//   ref:node.bu?10.0.0.1=127.0.1.11&discovery.etcd.io=127.0.1.10:8087

/**
 * The new address of each IP address or DNS name. An address with a port is that of the public
 * discovery service, whose ports 80 and 443 become that port, with plain HTTP.
 */
export type Relocation = ReadonlyMap<string, string>

/** Matches a dot, which may be escaped if the address is part of a regular expression. */
const DOT = String.raw`\\?\.`
/**
 * Rejects a match in the middle of a longer address. The digits of a percent escape such as "%22"
 * do not count.
 */
const ADDRESS_START = String.raw`(?:(?<!\d|\d\\?\.)|(?<=%[\dA-Fa-f]{2}))`
const ADDRESS = String.raw`${ADDRESS_START}\d{1,3}(?:${DOT}\d{1,3}){3}(?!\d|${DOT}\d)`

/**
 * Returns a function that replaces all addresses in a string in one pass, since a new address may
 * be another host's old one.
 */
export function relocate(relocation: Relocation): (text: string) => string {
  const names = [...relocation.keys()].filter((host) => !/^[\d.]+$/.test(host))
  const hosts = [ADDRESS, ...names.map(namePattern)].join('|')
  const authority = new RegExp(`(https?://)?(${hosts})(:\\d+)?`, 'g')
  return (text) =>
    text.replace(authority, (match, scheme = '', matchedHost: string, port = '') => {
      const host = matchedHost.replaceAll('\\', '')
      const [address, frontPort] = relocation.get(host)?.split(':') ?? []
      // Keep a DNS name that has no scheme or port: it is a mention in a log line or in prose.
      const isMention = scheme === '' && port === '' && names.includes(host)
      if (address === undefined || isMention) return match
      const ip = matchedHost === host ? address : address.replaceAll('.', '\\.')
      const isFront = /^:(80|443)$/.test(port) || (port === '' && scheme !== '')
      if (frontPort === undefined || !isFront) return `${scheme}${ip}${port}`
      return `${scheme && 'http://'}${ip}:${frontPort}`
    })
}

function namePattern(name: string): string {
  const parts = name.split('.').map((part) => part.replace(/[^\w-]/g, '\\$&'))
  return String.raw`(?<![\w.-])${parts.join(DOT)}(?![\w-]|${DOT}\w)`
}

/** Returns the reference to what a relocation makes of a text. */
export function withRelocation(reference: string, text: string, relocation: Relocation): string {
  const used = [...relocation].filter((entry) => relocate(new Map([entry]))(text) !== text)
  const query = used.map((entry) => entry.join('=')).join('&')
  return query === '' ? reference : `${reference}?${query}`
}

/** Splits the last relocation off a reference. Returns undefined if it has none. */
export function parseRelocation(value: string) {
  const [, reference, query = ''] = /^(.+)\?([\w.-]+=[\w.:&=-]+)$/.exec(value) ?? []
  if (reference === undefined) return undefined
  const entries = query.split('&').map((entry) => entry.split('=', 2) as [string, string])
  return { reference, relocation: new Map(entries) }
}
