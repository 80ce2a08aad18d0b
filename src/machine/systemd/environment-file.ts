/**
 * A comment, or a name with its value: quoted runs first, then one without quotes, in which they stand for
 * themselves. A quote that is left open takes everything to the end.
 */
const ENTRY =
  /[#;](?:\\.?|[^\\\n\r])*|(\S[^=\n\r]*)(?:=((?:[^\S\n\r]|"(?:\\.?|[^"\\])*(?:"|$)|'[^']*(?:'|$))*)((?:\\.?|[^\\\n\r])*))?/gs
const QUOTED = /"((?:\\.?|[^"\\])*)(?:"|$)|'([^']*)(?:'|$)|\s/gs

/**
 * The variables of an environment file: comments and lines without `=` are dropped, quotes are removed,
 * lines that end in a backslash are joined, later ones win.
 *
 * What follows a name that no variable can have is dropped.
 *
 * Source: systemd 252, basic/env-file.c, parse_env_file_internal (run).
 */
export function parseEnvironmentFile(text: string): ReadonlyMap<string, string> {
  const variables = new Map<string, string>()
  for (const [, name = '', quoted, bare = ''] of text.matchAll(ENTRY)) {
    if (quoted === undefined || !/^[A-Za-z_][A-Za-z0-9_]*\s*$/.test(name)) continue
    variables.set(name.trimEnd(), quoted.replace(QUOTED, unquote) + readBare(bare))
  }
  return variables
}

/** In double quotes a backslash protects four characters, and joins lines. */
function unquote(_: string, double: string | undefined, single: string | undefined): string {
  const read = (pair: string, next: string) =>
    /^[\n\r]?$/.test(next) ? '' : PROTECTED.has(next) ? next : pair
  return double?.replace(/\\(.?)/gs, read) ?? single ?? ''
}

const PROTECTED: ReadonlySet<string> = new Set(['"', '\\', '`', '$'])

/** Without quotes it protects every character, blanks at the end among them. */
function readBare(text: string): string {
  const kept = /^((?:\\.?|[^\\])*?)(?:\s|\\[\n\r])*$/s.exec(text)?.[1] ?? text
  return kept.replace(/\\(.?)/gs, (_, next: string) => (/[\n\r]/.test(next) ? '' : next))
}
