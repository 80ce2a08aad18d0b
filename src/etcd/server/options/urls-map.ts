import { readUrls } from './urls.ts'

/** URLs by member name, or why the list is none, in upstream's words. */
export type UrlsMapReading =
  | { readonly kind: 'map'; readonly urls: ReadonlyMap<string, readonly string[]> }
  | { readonly kind: 'error'; readonly message: string }

/**
 * Reads `name=url,name=url`. A name may come several times; the URLs of each are sorted. An empty
 * text gives an empty map, a name without URL a complaint about the empty one.
 *
 * Source: etcd v3.4.23, pkg/types/urlsmap.go, NewURLsMap and parse.
 */
export function parseUrlsMap(text: string): UrlsMapReading {
  const listed = new Map<string, string[]>()
  for (const pair of text.split(',')) {
    if (pair === '') continue
    const equals = pair.indexOf('=')
    const name = equals === -1 ? pair : pair.slice(0, equals)
    const url = equals === -1 ? '' : pair.slice(equals + 1)
    listed.set(name, [...(listed.get(name) ?? []), url])
  }
  const urls = new Map<string, readonly string[]>()
  for (const [name, texts] of listed) {
    const reading = readUrls(texts)
    if (reading.kind === 'error') return reading
    urls.set(name, reading.urls)
  }
  return { kind: 'map', urls }
}

/** How many names a list of `name=url` pairs has; undefined when it cannot be read. */
export function countNames(text: string): number | undefined {
  const parsed = parseUrlsMap(text)
  return parsed.kind === 'map' ? parsed.urls.size : undefined
}
