export const REDACTED = 'REDACTED'

const SECRET_NAME = String.raw`[\w-]*(?:pass(?:wd|word|phrase)?|pwd|secret|credentials?|(?:api|access|private)[_-]?key|(?:auth|access|api)[_-]token)(?:[_-]?(?:hash|key))?`

const isSecretName = (name: string): boolean =>
  new RegExp(`^${SECRET_NAME}$`, 'i').test(name) && !/^(--?|ETCD_)auth.token$/i.test(name)

/**
 * Matches `NAME=value`, `name: value` and `--name value` where the name suggests a secret. A quoted
 * value may contain spaces.
 */
const ASSIGNMENT = new RegExp(
  String.raw`(?<![\w-])(${SECRET_NAME})(["']?[ \t]*[=:][ \t]*|(?<=\s--[\w-]+)[ \t]+)("[^"\n]*"|'[^'\n]*'|[^\s"'|>{[][^\s"']*)`,
  'gi',
)

/** The password in `scheme://user:password@host` and in etcdctl's `--user=user:password`. */
const USER_PASSWORD =
  /((?::\/\/|--user[= ]|ETCDCTL_USER[=:] ?|\s-u )["']?[^\s:/@"']+:)(?:[^\s/"']+(?=@)|(?<!\/\/[^\s/]*)[^\s"']+)/g

/**
 * The password in `user:password@host`, an address without a scheme. Does not match a `data:` URL,
 * or the tag in `image:tag@sha256:digest`.
 */
const ADDRESS_PASSWORD = /(?<![\w.:-])([\w.-]+:)(?![,;])[^\s/\\"']+(?=@(?!sha256:))/g

/**
 * Matches an environment variable of a Kubernetes container, which is written as separate `name`
 * and `value` keys.
 */
const NAMED_VALUE = new RegExp(
  String.raw`(\bname["']?: *["']?(${SECRET_NAME})["']?[,\s]+["']?value["']?: *)("[^"\n]*"|'[^'\n]*'|[^\n,}]*[^\s,}])`,
  'gi',
)

const PRIVATE_KEY = /(?<=-----BEGIN [A-Z ]*PRIVATE KEY-----)[^-]*/g

/**
 * Masks private keys, passwords in URLs, and the values of settings whose names suggest a secret.
 * Line numbers stay the same. The simulated etcd does not depend on any of the masked values.
 */
export const redactText = (text: string): string =>
  text
    .replace(PRIVATE_KEY, (body) => body.replace(/[\w+/=]{8,}/g, REDACTED))
    .replace(USER_PASSWORD, `$1${REDACTED}`)
    .replace(ADDRESS_PASSWORD, `$1${REDACTED}`)
    .replace(NAMED_VALUE, (match, prefix, name) => (isSecretName(name) ? prefix + REDACTED : match))
    .replace(ASSIGNMENT, (match, name, separator, value: string) => {
      const quote = /^["']/.exec(value)?.[0] ?? ''
      return isSecretName(name) ? `${name}${separator}${quote}${REDACTED}${quote}` : match
    })

const SECRET_HINT =
  /pass|pasw|pwd|secret|credential|private.key|(api|access|auth).?(key|token)|etcdctl_user|--user\b|user\W+add\b/i

/**
 * Returns true if a file may contain a secret that `redactText` misses, such as a value on the line
 * after its name or in a YAML block scalar. False positives are likely. Callers should quote as
 * little of such a file as possible.
 */
export const mayHaveSecret = (text: string): boolean =>
  SECRET_HINT.test(text) || redactText(text) !== text

export const redactVariable = (name: string, value: string): string =>
  isSecretName(name) ? REDACTED : redactText(value)

export const redactArgs = (args: readonly string[]): readonly string[] =>
  args.map((arg, index) => {
    const [, flag] = /^(--?[\w-]+)=/.exec(arg) ?? []
    if (flag !== undefined) return `${flag}=${redactVariable(flag, arg.slice(flag.length + 1))}`
    const previous = args[index - 1] ?? ''
    return previous.startsWith('-') && !arg.startsWith('-')
      ? redactVariable(previous, arg)
      : redactText(arg)
  })
