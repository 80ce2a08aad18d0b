// The three ways to take secrets out of a text, from the one that keeps most to the one that keeps least.

import { flagOfVariable } from '../../../base/text/flag-variable.ts'
import { hasSecretName, REDACTED, redactCredentials } from '../../../base/text/redact.ts'
import { baseName } from '../../../machine/image/paths.ts'
import { ACTS_ON_CLUSTER } from '../../../machine/init/interference.ts'
import { findKnownFlags } from '../known-flags.ts'

/** The names that user-data gives to its files, units, containers, volumes and `$VARIABLES`, and the roots of its paths. */
export type Names = ReadonlySet<string>

/** Names of secrets in user-data, which in a report could be those of an application's keys. */
const SECRET_NAME = /(token|key|auth|creds|salt|cookie|signature|[-_](pw|pin|sig|dsn|pat))$/i

export const isSecretName = (name: string): boolean =>
  (hasSecretName(name) || SECRET_NAME.test(`-${name}`)) && !/(cluster|discovery).token$/i.test(name)

export const isEtcdSetting = (name: string): boolean =>
  findKnownFlags()?.names.includes(flagOfVariable(name).replace(/^-+/, '')) === true

/** Returns true for a path, also after a short option, a variable or a specifier, but not for base64 that begins with a slash. */
function isPath(word: string, names?: Names): boolean {
  const path = word.replace(/^(-\w*|%\w)(?=\/)|\${1,2}\{?\w+\}?(?=\/|$)/g, '')
  const isRandom = (part: string) => /[A-Z]/.test(part) && looksRandom(part)
  return (
    (path.startsWith('/') && names?.has(rootOf(path)) === true) ||
    (/^\/[^A-Z/+]*(\/[^+]*)?$/.test(path) &&
      !word.startsWith('//') &&
      !path.split(/[^A-Za-z\d]/).some(isRandom))
  )
}

/** Returns `/var` for `/var/lib`. */
export const rootOf = (path: string): string => path.split('/', 2).join('/')

const looksRandom = (word: string): boolean =>
  (word.match(/[A-Za-z\d]{8,}/g) ?? []).some(
    (part) =>
      !/^(ip6tables|sha\d+sum)$/.test(part) &&
      (/\d/.test(part) ? /\D/.test(part) : /[a-z][A-Z]{2}|[A-Z]{3}[a-z]/.test(part)),
  )

/** Returns true for a value that is no secret even if its name suggests one. */
export const isHarmless = (value: string): boolean => /^(|true|false)$/.test(value) || isPath(value)

/** A quoted value or a word, without an operator of the shell that follows it. */
const VALUE = String.raw`(?!\$\$?\()(\\?"[^\s"][^"\n]*"|'[^\s'][^'\n]*'|["']?(?:[^\s"'\\;&|)]|\\[^\s"']|[;&|)](?![\s;&|"']|$))+)`
const GAP = String.raw`(?:[ \t]|\\\r?\n)+`

const PROGRAM =
  /^((\/usr)?\/s?bin\/)?(etcdctl|systemctl|docker|podman|ip6?tables|nft|p?kill(all)?)$/

/** Replaces a match of `VALUE`. Its quotes stay, because they decide how the rest of a command is split. */
function maskValue(value: string): string {
  const quote = /^\\?["']/.exec(value)?.[0] ?? ''
  const end = value.endsWith(quote) ? quote : ''
  if (isHarmless(value.slice(quote.length, value.length - end.length))) return value
  // In a script, another command may follow without a space.
  const [tail = '', next = ''] = /[;&|`]([^;&|`]+)$/.exec(value) ?? []
  return quote + REDACTED + (PROGRAM.test(next) ? tail : end)
}

/** Masks the values in `--name value`, `NAME=value` and `name: value`. */
const maskNamed = (text: string, isSecret: (name: string, value: string) => boolean): string =>
  redactCredentials(text).replace(NAMED, (all, start: string, flag, name, value: string) =>
    isSecret(flag ?? name, value) ? start + maskValue(value) : all,
  )

const SECRET_END = String.raw`(?:pass\w*|pwd?|secret\w*|cred(?:s|entials?)|token|key|auth|salt|cookie|sig\w*|pin|dsn|pat)(?:[_-]hash)?`
const NAMED = new RegExp(
  String.raw`(?<![\w/-])((--?[\w-]*${SECRET_END})(?:=|${GAP}(?!-))|([\w-]*${SECRET_END})(?:\\?["'] *: *|=|: +| = ))${VALUE}`,
  'gi',
)

/** For what the simulation interprets: masks only what cannot change the behaviour of etcd. */
export const maskSettings = (text: string): string =>
  maskNamed(text, (name, value) => {
    if (/auth.token$/i.test(name)) return !/^["']?(simple|jwt|\$)/.test(value) && looksRandom(value)
    if (isEtcdSetting(name) || !name.startsWith('-')) return /password$/i.test(name)
    return isSecretName(name)
  })

/** What precedes a secret that has no name. */
const BEFORE_SECRET = [
  String.raw`\b(?:Bearer|Authorization: *(?:Basic|token)) +`,
  String.raw`\b(?:Authorization|Cookie): *(?! |Bearer |Basic |token )`,
  String.raw`\b(?:login|sshpass|mysql\w*)\b[^;&|]{0,200}?\s-p(?:=|${GAP})?`,
  String.raw`\bredis-cli\b[^;&|]{0,200}?\s-a${GAP}`,
  String.raw`\bvault (?:login|operator unseal) +(?!-)`,
  String.raw`\b(?:put|set|mk) +/[\w./-]*(?:pass\w*|secret|token|key) +`,
  String.raw`\buser (?:add|passwd) +["']?[\w.-]+:`,
  String.raw`\b(?:echo|printf(?: +["']?%s\S*)?)(?: +-\w+)* +(?=[^\s=]+ *(?:\||>(?!&)))`,
  String.raw`(?<=https?://[^\s"']{1,500})[?&][\w-]+=(?!true\b|false\b|\d{1,6}\b)`,
]
const UNNAMED = new RegExp(`(${BEFORE_SECRET.join('|')})${VALUE}`, 'g')

/** Source: crypt(5). */
const PASSWORD_HASH = /\${1,2}(?:[1-7][abxy]?|g?y|apr1|argon2\w+)\$[\w$./=,+]+/g

/** A discovery URL or token, which the scenario looks for in the whole text, or the digest of an image. */
const PUBLIC = String.raw`(?:\w+_)?(?:discovery(?:[-_](?:endpoints|srv))?|(?:discovery|cluster)[-_]token)(?:: *|[= ])["']?[^\s"'\\,]+`
const WORD = new RegExp(
  String.raw`(?<!\w)(${PUBLIC})|@sha256:\w+|(?:\\.|\$\{?\w+\}?)|([\w+/.~-]+)`,
  'gi',
)

/**
 * For what is shown to the user, such as a skipped command: also masks what follows the name of a
 * secret, and each word that looks random.
 */
export function maskCommand(text: string, names: Names = new Set()): string {
  const maskWord = (word: string) =>
    looksRandom(word) && !names.has(word)
      ? REDACTED + (/\/(bin\/)?etcd(2|ctl)?$/.exec(word)?.[0] ?? '')
      : word
  return maskNamed(text, isSecretName)
    .replace(PASSWORD_HASH, REDACTED)
    .replace(UNNAMED, (_, start: string, value: string) => start + maskValue(value))
    .replace(WORD, (all, _, word?: string) => {
      if (word === undefined || isPath(word, names) || word.startsWith('//discovery')) return all
      return word.startsWith('//')
        ? word.replace(/(?<!^\/\/)(?<=\/)[^/]+/g, maskWord)
        : maskWord(word)
    })
}

/** The words that `findSkipped`, `chooseImage` and the model of containers look for in any file. */
const KEYWORD =
  /^([\w./-]*\/)?(etcd(2|ctl|utl|-wrapper|-member)?|systemctl|docker|podman|p?kill(all)?)$|^(coreos|packages|(run|boot)cmd|exec|run|rm|remove|prune|volume|container|[iI]mage|(cond)?stop|pause|(cond|try-)?(reload-or-)?(try-)?(re)?start|(un)?mask|(re)?(en|dis)able)$|^[\w@.-]+\.(service|target|socket)$|^([\w-]+@)?%\w(\.service)?$|^[\w-]*(cert|key|ca|CERT|KEY|CA).(file|FILE)$|^(\$\{?)?(ETCD|COREOS|AFTERBURN)_[A-Z\d_]+\}?$|^\$\{\w+\}$|^\$(private|public)_ipv[46]$/

const SEPARATOR = String.raw`\s'"\x60;|&()<>=,:\\`
const PART = new RegExp(`(?<!\\w)(${PUBLIC})|[^${SEPARATOR}]+`, 'gi')
const DROPPED_RUN = new RegExp(
  `(?<![^${SEPARATOR}])${REDACTED}(?:[${SEPARATOR}]+${REDACTED}(?![^${SEPARATOR}]))*(?:=+(?![^\\s"']))?`,
  'g',
)

/** Returns what is left of a word, or undefined if nothing looks for it. */
function findNeededPart(word: string, names: Names): string | undefined {
  if (KEYWORD.test(word) || isPath(word, names)) return word
  if (names.has(baseName(word))) return baseName(word)
  if (names.has(word.replace(/^\$\{(\w+)\}(\.service)?$/, '$$$1'))) return word
  // A key may contain a stem by chance, but hardly at the start of one of its parts.
  const stems = looksRandom(word) ? /(?<=^|[/.-])etcd/ : /etcd|flatcar|podman|docker/i
  const stem = stems.exec(word)?.[0]
  return ACTS_ON_CLUSTER.exec(word)?.[0] ?? (stem && `${stem}-${REDACTED}`)
}

/** Like `dropUnread`, for a part of a command. An option is still an option, and a variable a variable. */
export const dropWords = (text: string, names: Names): string =>
  redactCredentials(text)
    .replace(PART, (word, whole?: string) => {
      if (whole !== undefined || /^(-\w|\$)$/.test(word)) return word
      return findNeededPart(word, names) ?? (/^[-$]/.exec(word)?.[0] ?? '') + REDACTED
    })
    .replace(DROPPED_RUN, REDACTED)

/**
 * For what no simulated program reads, such as a key or a script: keeps only the paths, names and
 * keywords by which etcdsim decides whether it could affect etcd. The number of lines stays.
 */
export function dropUnread(text: string, names: Names): string {
  const lines = text.split('\n').map((line) => {
    const start = /^\s*(#!?)/.exec(line)?.[1] ?? ''
    const rest = dropWords(line.trimStart().slice(start.length), names)
    const isNeeded = /[a-z]{2}|\/|[A-Z]_/.test(rest)
    return isNeeded || start === '#!' ? start + rest : ''
  })
  // An empty file means something else: it masks a unit, and fails `ConditionFileNotEmpty=`.
  return lines.with(0, lines[0] || (text.trim() === '' ? '' : REDACTED)).join('\n')
}
