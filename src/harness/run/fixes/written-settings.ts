import { flagOfVariable, variableOf } from '../../../base/text/flag-variable.ts'

// Finds and rewrites etcd's settings in the text of a file, without parsing the file's format.
//
// A shell command, a systemd unit, YAML and JSON spell a setting in a few ways that one set of
// patterns can recognize. A rewritten or added setting imitates the text around it. That is a
// heuristic, which is acceptable only because the patched text is imported again before it is shown.

/** A part of a text, as offsets. `to` is exclusive. */
export interface Span {
  readonly from: number
  readonly to: number
}

/** New text for a span. An empty span is an insertion, and empty text is a deletion. */
export interface Replacement extends Span {
  readonly text: string
}

/** A setting as the file spells it: `head`, the name, `separator`, the quoted value and `tail`. */
export interface WrittenSetting extends Span {
  /**
   * The setting's flag name without leading dashes, such as `data-dir`, whichever `form` it is
   * written in.
   */
  readonly flag: string
  /** `--data-dir`, `ETCD_DATA_DIR` or, in a configuration file, `data-dir`. */
  readonly form: 'flag' | 'variable' | 'key'
  readonly head: string
  readonly separator: string
  /** The quote around the value, with its backslash if it is escaped, or empty. */
  readonly quote: string
  /**
   * The value as written, with variables unexpanded. Undefined for a boolean flag without a value.
   */
  readonly value: string | undefined
  readonly tail: string
}

/**
 * An unquoted value ends at a comma or bracket of a YAML flow collection. A comma and a space belong
 * to the value only between two URLs or `name=URL` entries, which is a common mistake.
 */
const UNQUOTED = String.raw`(?:\$\{[^}\n]*\}|\[[\da-f:]+\]|,(?=[^\s"'-])|(?<=:\d+), +(?=(?:(?![A-Z_]+=)\w[\w.-]*=)?https?:)|[^\s"'\\,\]}])+`
const VALUE = String.raw`(?:(?<quote>\\?["'])(?<quoted>[^"'\n]*)\k<quote>|(?<unquoted>${UNQUOTED}))`
const OPEN = `(?<open>["']|)`
const CLOSE = String.raw`\k<open>`
const FLAG = String.raw`(?<name>[a-z][\w-]*)`
/** ETCD_OPTS and ETCD_ARGS hold flags, which are found on their own. */
const VARIABLE = String.raw`(?<name>ETCD_(?!OPTS\b|ARGS\b)\w+)`
/**
 * Matches the separator between a flag and its value, which are either on one line or consecutive
 * items of a YAML or JSON list. A quoted command, as after `sh -c`, is not a value, because it has
 * flags of its own.
 */
const NEXT_ARGUMENT = String.raw`(?: +|, *|,?\n\s*(?:- +|(?=["'])))(?!["']?-|["'][^"'\n]* -)`

const spelling = (form: WrittenSetting['form'], pattern: string) => ({
  form,
  pattern: new RegExp(String.raw`(?<![\w$/.=-])${pattern}`, 'g'),
})

/**
 * The patterns for the ways to write a setting. If two match at the same place, the first one wins.
 */
const SPELLINGS = [
  // ETCD_NAME=a, "ETCD_NAME=a", -e ETCD_NAME=a
  spelling(
    'variable',
    `(?<head>(?:(?:-e|--env)[ =]|Environment=)?${OPEN})${VARIABLE}(?<separator>=)${VALUE}?(?<tail>${CLOSE})`,
  ),
  // ETCD_NAME: a
  spelling('variable', `(?<head>${OPEN})${VARIABLE}(?<separator>${CLOSE}: +)${VALUE}`),
  // The env of a Kubernetes container, as a flow map or as a block.
  spelling(
    'variable',
    String.raw`(?<head>\{\s*"?name"?: +${OPEN})${VARIABLE}(?<separator>${CLOSE},\s+"?value"?: +)${VALUE}(?<tail>\s*\})`,
  ),
  spelling(
    'variable',
    String.raw`(?<head>name: +${OPEN})${VARIABLE}(?<separator>${CLOSE}\s+value: +)${VALUE}`,
  ),
  // --name=a, "--name=a"
  spelling('flag', `(?<head>${OPEN}--?)${FLAG}(?<separator>=)${VALUE}?(?<tail>${CLOSE})`),
  // --name a, "--name", "a", --enable-v2
  spelling(
    'flag',
    String.raw`(?<head>${OPEN}--?)${FLAG}(?![\w=-])${CLOSE}(?:(?<separator>${NEXT_ARGUMENT})${VALUE})?`,
  ),
  // name: a
  spelling('key', `(?<head>${OPEN})${FLAG}(?<separator>${CLOSE}: +)${VALUE}`),
]

/** Returns everything outside comments that looks like a setting, in order. */
export function listWrittenSettings(text: string): readonly WrittenSetting[] {
  const all = SPELLINGS.flatMap(({ form, pattern }) =>
    [...text.matchAll(pattern)].map(({ 0: match, index: from, groups = {} }): WrittenSetting => {
      const { name = '', head = '', separator = '', quote = '', tail = '' } = groups
      const flag = flagOfVariable(name)
      const value = groups.quoted ?? groups.unquoted
      return { from, to: from + match.length, flag, form, head, separator, quote, value, tail }
    }),
  )
  const keys = all.filter(({ form }) => form === 'key')
  const options: WrittenSetting[] = []
  for (const setting of all.toSorted((a, b) => a.from - b.from)) {
    if (setting.form !== 'key' && setting.from >= (options.at(-1)?.to ?? 0)) options.push(setting)
  }
  return [...options, ...keys]
    .filter((setting) => !/(^|\s)#/.test(layoutAround(text, setting).before))
    .sort((a, b) => a.from - b.from)
}

/** The rest of a setting's first and last lines, and how the setting is separated from others. */
function layoutAround(text: string, { from, to }: Span) {
  const lineStart = from === 0 ? 0 : text.lastIndexOf('\n', from - 1) + 1
  const before = text.slice(lineStart, from)
  const after = /.*/.exec(text.slice(to))?.[0] ?? ''
  return {
    lineStart,
    before,
    after,
    isAlone: /^\s*(- +|export +)?$/.test(before) && /^(,| *\\)?( +#.*)? *$/.test(after),
    isInFlowCollection: /[[{,] *$/.test(before) || /^(,| *[\]}])/.test(after),
    /**
     * The comma or backslash that joins this line to the next one, and the one that joins the
     * previous line to this one.
     */
    joinToNext: /^(,| *\\)/.exec(after)?.[0],
    joinToPrevious: /(,| *\\)\n$/.exec(text.slice(0, lineStart))?.[1],
  }
}

/** Spells a setting like `model`, and adds quotes where YAML needs them. */
function formatLike(text: string, model: WrittenSetting, flag: string, value: string): string {
  const { form, head, separator, tail } = model
  const name = form === 'variable' ? variableOf(flag) : flag
  const wouldSplit =
    (head.startsWith('{') || layoutAround(text, model).isInFlowCollection) && /[,[\]{}]/.test(value)
  if (form === 'flag' || separator === '=') {
    const open = /["']/.exec(head)?.[0] ?? ''
    if (flag === model.flag && separator !== '=' && separator !== '') {
      const quote = model.quote || (wouldSplit ? '"' : '')
      return `${head}${name}${open}${separator}${quote}${value}${quote}`
    }
    // If the value is unchanged, the mistake was the quotes, which etcd received as part of the
    // value. Omit them in that case.
    const quote = separator === '=' && model.value !== value ? model.quote : ''
    const word = `${head}${name}=${quote}${value}${quote}${open}`
    return wouldSplit && open === '' ? `"${word}"` : word
  }
  // Kubernetes and Compose accept only strings as the values of variables.
  const isNumberOrBoolean = /^(\d+|true|false)$/.test(value)
  const ownQuote = model.quote || (wouldSplit ? '"' : '')
  const quote = !isNumberOrBoolean ? ownQuote : form === 'key' ? '' : ownQuote || '"'
  return `${head}${name}${separator}${quote}${value}${quote}${tail}`
}

/** Replaces a setting by one with another value, and possibly another name. */
export const rewriteSetting = (
  text: string,
  setting: WrittenSetting,
  flag: string,
  value: string,
): Replacement => ({
  from: setting.from,
  to: setting.to,
  text: formatLike(text, setting, flag, value),
})

/** Adds a setting after `model`: on a new line if `model` has a line to itself. */
export function addSetting(
  text: string,
  model: WrittenSetting,
  flag: string,
  value: string,
): Replacement {
  const { before, isAlone, isInFlowCollection, joinToNext, joinToPrevious } = layoutAround(
    text,
    model,
  )
  const newLine = `${joinToNext ?? joinToPrevious ?? ''}\n${before}`
  const gap = isAlone ? newLine : isInFlowCollection ? ', ' : ' '
  const head = isAlone ? model.head : model.head.replace('Environment=', '')
  return {
    from: model.to,
    to: model.to,
    text: gap + formatLike(text, { ...model, head }, flag, value),
  }
}

/** Removes a setting together with its line, or with the separator on one side. */
export function removeSetting(text: string, setting: WrittenSetting): Replacement {
  const { from, to } = setting
  const { lineStart, before, after, isAlone, joinToNext, joinToPrevious } = layoutAround(
    text,
    setting,
  )
  if (isAlone) {
    const isLast = joinToNext === undefined && joinToPrevious !== undefined
    return isLast
      ? { from: lineStart - joinToPrevious.length - 1, to, text: '' }
      : { from: lineStart, to: Math.min(text.length, to + after.length + 1), text: '' }
  }
  // Keep `Environment=`, because the other variables on the line still need it.
  if (setting.head.startsWith('Environment='))
    return { from, to: to + (/^ */.exec(after)?.[0].length ?? 0), text: 'Environment=' }
  const gapBefore = /(?<=[^\s[{]),? +$/.exec(before)?.[0]
  if (gapBefore !== undefined && !/^\s*- +$|: +$/.test(before))
    return { from: from - gapBefore.length, to, text: '' }
  return { from, to: to + (/^,? */.exec(after)?.[0].length ?? 0), text: '' }
}
