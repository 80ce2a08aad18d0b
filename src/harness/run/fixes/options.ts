import type { Flags } from '../../../analysis/diagnosis/fixes/fix.ts'

/**
 * User-data with other settings for etcd: changed wherever they stand, as an option below `etcd` or `etcd2`, as a
 * flag or as a variable, and added where they do not stand yet. Null takes a setting away.
 */
export const withOptions = (userData: string, flags: Flags): string =>
  Object.entries(flags).reduce((text, [flag, value]) => withOption(text, { flag, value }), userData)

interface Setting {
  readonly flag: string
  readonly value: string | null
}

/** A variable that no etcd reads: a line without any would take all variables away. */
const HARMLESS = 'ETCDCTL_API=2'

function withOption(text: string, setting: Setting): string {
  const { flag, value } = setting
  const variable = `ETCD_${flag.toUpperCase().replaceAll('-', '_')}`
  const changed = text
    .replace(new RegExp(`(\\s--?${flag})=(?:"[^"\\n]*"|[^\\s"\\\\]+)`, 'g'), (_, name) =>
      value === null ? '' : `${name}=${value}`,
    )
    .replace(
      new RegExp(`${variable}=[^"\\s]*`, 'g'),
      value === null ? HARMLESS : `${variable}=${value}`,
    )
  return inSection(changed, setting) ?? (changed === text ? added(text, setting) : changed)
}

/** The option below `etcd` or `etcd2` of a cloud-config; undefined when it does not stand there. */
function inSection(text: string, { flag, value }: Setting): string | undefined {
  const lines = text.split('\n')
  const head = lines.findIndex((line) => SECTION.test(line))
  const end = head < 0 ? head : endOf(lines, head)
  const key = new RegExp(`^\\s+${flag.replaceAll('-', '[-_]')}:`)
  const place = lines.findIndex((line, at) => at > head && at < end && key.test(line))
  if (place < 0) return undefined
  const written = /^\s+[\w-]+:/.exec(lines[place] ?? '')?.[0]
  return lines.toSpliced(place, 1, ...(value === null ? [] : [`${written} ${value}`])).join('\n')
}

const SECTION = /^\s+etcd2?:\s*$/

const depthOf = (line: string): number => line.search(/\S|$/)

/** The first line that is no part of a section. */
function endOf(lines: readonly string[], head: number): number {
  const depth = depthOf(lines[head] ?? '')
  const end = lines.findIndex(
    (line, at) => at > head && line.trim() !== '' && depthOf(line) <= depth,
  )
  return end < 0 ? lines.length : end
}

function added(text: string, { flag, value }: Setting): string {
  if (value === null) return text
  const lines = text.split('\n')
  const head = lines.findIndex((line) => SECTION.test(line))
  if (head < 0) return text.replace(/etcd-wrapper(?: \$ETCD_OPTS)?/, `$& --${flag}=${value}`)
  const isEmpty = endOf(lines, head) === head + 1
  const indent = isEmpty ? depthOf(lines[head] ?? '') + 2 : depthOf(lines[head + 1] ?? '')
  return lines.toSpliced(head + 1, 0, `${' '.repeat(indent)}${flag}: ${value}`).join('\n')
}
