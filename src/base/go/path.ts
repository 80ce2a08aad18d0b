/**
 * Like Go's `path.Clean`: removes empty, `.` and resolvable `..` elements. An empty path becomes
 * ".".
 */
export function cleanPath(path: string): string {
  const isRooted = path.startsWith('/')
  const parts: string[] = []
  for (const part of path.split('/')) {
    if (part === '' || part === '.') continue
    if (part === '..' && parts.length > 0 && parts.at(-1) !== '..') parts.pop()
    else if (part !== '..' || !isRooted) parts.push(part)
  }
  const joined = parts.join('/')
  return isRooted ? `/${joined}` : joined || '.'
}

/**
 * Returns the canonical path to which an HTTP router redirects. A trailing slash is kept.
 * Source: Go 1.19, net/http/server.go, cleanPath; gorilla/mux as vendored in etcd v0.4.9, mux.go.
 */
export function cleanRoute(path: string): string {
  if (path.startsWith('/') && !path.includes('//') && !path.includes('/.')) return path
  const clean = cleanPath(`/${path}`)
  return path.endsWith('/') && clean !== '/' ? `${clean}/` : clean
}
