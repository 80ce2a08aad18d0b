// Hides the secrets in the value of one of etcd's settings. etcd is given the result, so it must be
// valid exactly if the value is, and two values that etcd compares must stay equal or different.
// It hides the user part of an address, the query of a discovery URL, and whatever follows the end of a value.

import { parseUrl } from '../go/url.ts'
import { shortDigest } from '../hash.ts'
import { flagOfVariable } from './flag-variable.ts'
import { REDACTED } from './redact.ts'
import { type Shown, showName } from './shown.ts'

/** The flags of etcd that can hold a password. `--discovery-user` also accepts `user:password`. */
const PASSWORD_FLAGS = ['discovery-password', 'discovery-user']

/** The settings that hold an address, or a list whose entries may be on lines of their own. */
const LIST_SETTING =
  /(^|-)(urls?|addr(ess)?|proxy|peers|cluster|discovery|endpoints|srv|cors|host|image|gates)$/

/** An entry of such a list: a word, an address with a user, or a named URL or switch. */
const LIST_ENTRY =
  /^([^\s=#]*|[^\s=]*:\S*@[^\s=]*|[^\n=]*=(true|false|(http|unix)s?:\/\/(\S*@)?[^\s/=]+:\d+))$/i

/**
 * Where a value has ended, although its text goes on. The text has a second line, or a key that was
 * pasted in place of a path, or another setting that a typing error has joined to it. That one shows
 * by a flag, by the name of a variable, or by a `user:password@`.
 */
const END_OF_VALUE =
  /[\n\r]|PRIVATE KEY-----|(^|\s)--?[a-z][\w-]*[\s=]|(--[a-z][\w-]*|[A-Z][A-Z\d_]{2}|_proxy|(?<=[^\s,])[ \t]+\w+)=(?!=)|[\s=](?=[^\s:]*:[^\s@]*@)/

/**
 * The user and password of a URL that was given by mistake for a local path, such as `--cert-file=s3://...`.
 * After a slash, the text may be the name of a file, so only `http` and `https` count there.
 */
const USER_OF_URL = /(?<=(\bhttps?|(?<![\w./+-])(?!file:)[\w.+-]+):\/\/)((?!:\/\/).)*(?=@)/gi

/** The digest keeps different texts different. */
const toPlaceholder = (text: string): string => `${REDACTED}-${shortDigest(text)}`

const MASKED_WORD = new RegExp(`${REDACTED}(-[\\da-f]{4})?|%20`, 'g')

/** A joining member's file has the URLs of the member list, which must not be masked again. */
const isPlaceholder = (text: string): boolean =>
  text.includes(`${REDACTED}-`) && !/[a-z1-9]/i.test(text.replace(MASKED_WORD, ''))

/**
 * Keeps one of each character that can make a value invalid. A slash gives a path a directory, which
 * may be missing, and the other two split a name in the default of `initial-cluster`.
 */
function hideFrom(text: string, position: number): string {
  const rest = text.slice(position)
  if (rest.trim() === '') return text
  const marks = ['/', ',', '='].filter((mark) => rest.includes(mark))
  return text.slice(0, position) + toPlaceholder(rest) + marks.join('')
}

function hideRest(text: string): string {
  const end = END_OF_VALUE.exec(text)
  return end === null ? text : hideFrom(text, end.index + end[0].length)
}

/**
 * Masks the user part of a URL. Its punctuation stays, and so does the kind of each other character,
 * because they decide whether the URL is valid.
 */
function hideUser(user: string, isCompared: boolean): string {
  if (isPlaceholder(user)) return user
  let words = 0
  return user.replace(/%[\da-f]{2}|([a-z\d]+)|[^\0-\x7f]+/gi, (part, word) => {
    if (word === undefined) return part.startsWith('%') ? '%20' : '\ufffd'
    words += 1
    if (words === 1 && isCompared) return toPlaceholder(user)
    return /^\d+$/.test(part) ? '0' : REDACTED
  })
}

/**
 * Returns the length of the part of an address in which an `@` ends a user. People leave a slash in a
 * password unescaped, so that is all of it, except the token of a discovery URL and an image's digest.
 */
function findUserLimit(address: string, flag: string): number {
  const parsed = flag === 'discovery' ? parseUrl(address) : undefined
  if (parsed?.kind === 'url') {
    const { host, port, path } = parsed.url
    // Any other host may be the first part of a user, and any other path may hold a second URL, or the real host.
    const hasToken =
      (host.includes('.') || port !== null) && !/:\/\/|=|@[^/@]*[.:][^/@]*\//.test(path)
    if (hasToken && address.endsWith(path)) return address.length - path.length
  }
  return address.includes('@sha256:') ? address.lastIndexOf('@sha256:') : address.length
}

function hideUserOfAddress(address: string, flag: string): string {
  // Only the name of a member can have an `@` before the scheme.
  const afterName = flag === 'initial-cluster' ? (/^\s*[^\s=]*=/.exec(address)?.[0].length ?? 0) : 0
  const scheme = address.indexOf('://', afterName)
  const hasScheme = scheme >= 0 && !address.slice(afterName, scheme).includes('@')
  const from = hasScheme ? scheme + '://'.length : 0
  const to = address.slice(0, findUserLimit(address, flag)).lastIndexOf('@')
  if (to < from) return address
  const isCompared = !flag.endsWith('proxy') && flag !== 'image'
  return address.slice(0, from) + hideUser(address.slice(from, to), isCompared) + address.slice(to)
}

/** Masks the values in the query of a URL. Those that the service itself takes, such as `size=3`, stay. */
function hideQuery(address: string): string {
  const parsed = parseUrl(address)
  // Without a path, the question mark may be part of a password.
  if (parsed.kind !== 'url' || parsed.url.path === '') return address
  // systemd keeps a trailing `# comment` in the value. An `@` in it would make the host look like a `user:password@`.
  const withoutComment = address.replace(/(?<=\s#).*@.*/s, toPlaceholder)
  return withoutComment.replace(/\?[^#\s]*/, (query) =>
    query.replace(/([?&](?:[\w.-]+=)?)([^&]+)/g, (whole, name: string, value: string) =>
      /^(\d\d?|true|false)$/.test(value) || isPlaceholder(value)
        ? whole
        : name + toPlaceholder(value),
    ),
  )
}

function showList(text: string, flag: string): string {
  // A password may have a comma, so only one that a URL follows is sure to separate two addresses.
  const entries = text
    .split(/,(?=[^,]*:\/\/)/)
    .flatMap((address) => hideUserOfAddress(address, flag).split(','))
  const malformed = entries.findIndex((entry) => !LIST_ENTRY.test(entry.trim()))
  if (malformed < 0) return entries.join()
  const rest = entries.slice(malformed).join()
  // The name of a member may look like that of a variable.
  const name = flag === 'initial-cluster' ? (/^\w+=/.exec(rest)?.[0] ?? '') : ''
  return [...entries.slice(0, malformed), name + hideRest(rest.slice(name.length))].join()
}

/**
 * Returns the value of one of etcd's settings without its secrets.
 *
 * @param name The flag or the variable, or `image` for the reference of a container image.
 */
export function showSetting(text: string, name: string): Shown {
  const flag = flagOfVariable(name)
  if (text !== '' && PASSWORD_FLAGS.includes(flag)) return REDACTED as Shown
  if (LIST_SETTING.test(flag))
    return showList(flag === 'discovery' ? hideQuery(text) : text, flag) as Shown
  // A member's name or a cluster token must still equal that of a machine without user-data, so a URL in it stays.
  const isIdentity = /(^name|-token)$/.test(flag)
  const value = hideRest(
    isIdentity ? text : text.replace(USER_OF_URL, (user) => hideUser(user, true)),
  )
  // In `initial-cluster`, a name ends at `=`.
  const isCut = flag === 'name' && value.includes('=')
  return (isCut ? hideFrom(value, value.indexOf('=') + 1) : value) as Shown
}

/** Masks the secrets in the settings of a parsed configuration file. The keys are the names of flags. */
export const showSettings = (settings: ReadonlyMap<string, string>): Map<string, string> =>
  new Map([...settings].map(([flag, value]) => [flag, showSetting(value, flag)]))

/** Returns the last flag of etcd's first arguments, by which a message names the word after them. */
export const showLastFlag = (args: readonly string[]): Shown =>
  showName(args.findLast((arg) => arg.startsWith('-'))?.replace(/=.*/s, '') ?? 'etcd')
