const ENTITIES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&#34;',
  "'": '&#39;',
}

/** Source: Go 1.19, net/http/server.go, htmlEscape. */
const escapeHtml = (text: string): string =>
  text.replace(/[&<>"']/g, (char) => ENTITIES[char] ?? char)

/**
 * Returns the body that Go adds to the redirect of a GET request.
 * Source: Go 1.19, net/http/server.go, Redirect.
 */
export const formatRedirectBody = (location: string, statusText: string): string =>
  `<a href="${escapeHtml(location)}">${statusText}</a>.\n\n`
