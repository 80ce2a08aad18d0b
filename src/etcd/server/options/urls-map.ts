import { parseEtcdUrls } from './urls.ts'

/** URLs by member name, or upstream's error message. */
export type ParsedUrlsMap =
  | { readonly kind: 'map'; readonly urls: ReadonlyMap<string, readonly string[]> }
  | { readonly kind: 'error'; readonly message: string }

/**
 * Parses `name=url,name=url`. A name may repeat, and each name's URLs are sorted. An empty string
 * yields an empty map, and a name without a URL is an error.
 *
 * Source: etcd v3.4.23, pkg/types/urlsmap.go, NewURLsMap and parse.
 */
export function parseUrlsMap(text: string): ParsedUrlsMap {
  const listed = new Map<string, string[]>()
  for (const pair of text.split(',')) {
    if (pair === '') continue
    const equals = pair.indexOf('=')
    const name = equals === -1 ? pair : pair.slice(0, equals)
    const url = equals === -1 ? '' : pair.slice(equals + 1)
    listed.set(name, [...(listed.get(name) ?? []), url])
  }
  const urls = new Map<string, readonly string[]>()
  for (const [name, strings] of listed) {
    const parsed = parseEtcdUrls(strings)
    if (parsed.kind === 'error') return parsed
    urls.set(name, parsed.urls)
  }
  return { kind: 'map', urls }
}

/**
 * Returns the number of distinct names in a list of `name=url` pairs, or undefined if the list is
 * invalid.
 */
export function countMemberNames(text: string): number | undefined {
  const parsed = parseUrlsMap(text)
  return parsed.kind === 'map' ? parsed.urls.size : undefined
}
