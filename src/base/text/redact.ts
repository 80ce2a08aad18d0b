export const REDACTED = 'REDACTED'

const SECRET_NAME = String.raw`[\w-]*(?:pass(?:wd|word|phrase)?|pwd|secret|credentials?|(?:api|access|private)[_-]?key|(?:auth|access|api)[_-]token)(?:[_-]?(?:hash|key))?`

const hasSecretName = (name: string): boolean =>
  new RegExp(`^${SECRET_NAME}$`, 'i').test(name) && !/^(--?|ETCD_)auth.token$/i.test(name)

/**
 * Matches `NAME=value`, `name: value` and `--name value` where the name suggests a secret. A quoted
 * value may contain spaces.
 */
const ASSIGNMENT = new RegExp(
  String.raw`(?<![\w-])(${SECRET_NAME})(["']?[ \t]*[=:][ \t]*|(?<=\s--[\w-]+)[ \t]+)("[^"\n]*"|'[^'\n]*'|[^\s"'|>{[][^\s"']*)`,
  'gi',
)

/**
 * What precedes the host in `scheme://user:password@host`. People leave a slash in a password
 * unescaped, which then differs from a path only in that it follows no port.
 */
const USER_INFO =
  /(?<=:\/\/)([^\s:/@"']*)(:(?!\d+\/)[^\s"',]{0,500}?)?(?=@(?!sha256:)[^\s@/"']*(?:[\s/"']|$))/g

/** Anything else in the place of a user may be a token. */
const PLAIN_USER = /^(?:[a-z_.-]{0,16}|REDACTED)$/

/** The password in `scheme://user:password@host` and in etcdctl's `--user=user:password`. */
const USER_PASSWORD =
  /((?::\/\/|-user[= ]|(?:ETCDCTL|DISCOVERY)_USER[=:] ?|\s-u )["']?(?!\d+:\d+\s)[^\s:/@"']+:)(?:[^\s/"']+(?=@)|(?<!\/\/[^\s/]*)[^\s"']+)/g

/**
 * The password in `user:password@host`, an address without a scheme. Does not match a `data:` URL,
 * or the tag in `image:tag@sha256:digest`.
 */
const ADDRESS_PASSWORD = /(?<![\w.:-])([\w.-]+:)(?![,;])[^\s/\\"']+(?=@(?!sha256:))/g

/** A word up to its last `@`. In a whole text, `ADDRESS_PASSWORD` would scan ahead from every colon. */
const BEFORE_HOST = /(?<![^\s/\\"'])[^\s/\\"']*@(?:sha256:)?/g

const PRIVATE_KEY = /(?<=-----BEGIN [A-Z ]*PRIVATE KEY-----)[^-]*/g

/** Masks private keys, and the passwords that follow the name of a user. */
export const redactCredentials = (text: string): string =>
  text
    .replace(PRIVATE_KEY, (body) => body.replace(/[\w+/=]{8,}/g, REDACTED))
    .replace(USER_INFO, (_, user: string, password?: string) => {
      const name = PLAIN_USER.test(user) ? user : REDACTED
      return password === undefined ? name : `${name}:${REDACTED}`
    })
    .replace(USER_PASSWORD, `$1${REDACTED}`)
    .replace(BEFORE_HOST, (word) => word.replace(ADDRESS_PASSWORD, `$1${REDACTED}`))

/** Also masks the values of settings whose names suggest a secret. */
export const redactText = (text: string): string =>
  redactCredentials(text).replace(ASSIGNMENT, (match, name, separator, value: string) => {
    const quote = /^["']/.exec(value)?.[0] ?? ''
    return hasSecretName(name) ? `${name}${separator}${quote}${REDACTED}${quote}` : match
  })
