export const REDACTED = 'REDACTED'

const SECRET_NAME = String.raw`[\w-]*(?:pass(?:wd|word|phrase)?|pwd|secret|credentials?|(?:api|access|private)[_-]?key|(?:auth|access|api)[_-]token)(?:[_-]?(?:hash|key))?`

const isSecretName = (name: string): boolean =>
  new RegExp(`^${SECRET_NAME}$`, 'i').test(name) && !/^(--?|ETCD_)auth.token$/i.test(name)

/** `NAME=value`, `name: value` and `--name value`. A quoted value may contain spaces. */
const ASSIGNMENT = new RegExp(
  String.raw`(?<![\w-])(${SECRET_NAME})(["']?[ \t]*[=:][ \t]*|(?<=\s--[\w-]+)[ \t]+)("[^"\n]*"|'[^'\n]*'|[^\s"'|>{[][^\s"']*)`,
  'gi',
)

/** The password in `scheme://user:password@host` and in etcdctl's `--user=user:password`. */
const USER_PASSWORD =
  /((?::\/\/|--user[= ]|ETCDCTL_USER[=:] ?|\s-u )["']?[^\s:/@"']+:)(?:[^\s/"']+(?=@)|(?<!\/\/[^\s/]*)[^\s"']+)/g

/** A variable of a Kubernetes container, whose name and value are separate keys. */
const NAMED_VALUE = new RegExp(
  String.raw`(\bname["']?: *["']?(${SECRET_NAME})["']?[,\s]+["']?value["']?: *)("[^"\n]*"|'[^'\n]*'|[^\n,}]*[^\s,}])`,
  'gi',
)

const PRIVATE_KEY = /(?<=-----BEGIN [A-Z ]*PRIVATE KEY-----)[^-]*/g

/**
 * Replaces passwords, recognized by their names, and private keys. Line numbers stay the same.
 * etcd's behaviour depends on none of them.
 */
export const redactText = (text: string): string =>
  text
    .replace(PRIVATE_KEY, (body) => body.replace(/[\w+/=]{8,}/g, REDACTED))
    .replace(USER_PASSWORD, `$1${REDACTED}`)
    .replace(NAMED_VALUE, (match, prefix, name) => (isSecretName(name) ? prefix + REDACTED : match))
    .replace(ASSIGNMENT, (match, name, separator, value: string) => {
      const quote = /^["']/.exec(value)?.[0] ?? ''
      return isSecretName(name) ? `${name}${separator}${quote}${REDACTED}${quote}` : match
    })

const SECRET_HINT =
  /pass|pasw|pwd|secret|credential|private.key|(api|access|auth).?(key|token)|etcdctl_user|--user\b|user\W+add\b/i

/**
 * Whether a file may have a secret that `redactText` misses, for example on another line than its
 * name, or in a block. Errs on the side of caution. Quote as little of such a file as possible.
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
