/** Shorter sequences of consecutive names are listed individually. */
const MIN_RANGE_LENGTH = 3

interface NumberedName {
  readonly name: string
  readonly stem: string
  /** NaN if the name has no numeric suffix. */
  readonly number: number
}

/**
 * Formats names as a list, collapsing consecutive ones into ranges: `m2, m4 to m7 and web`. Returns
 * an empty string for no names.
 */
export function formatNameList(names: readonly string[]): string {
  const rows: NumberedName[][] = []
  for (const numbered of names.map(splitNumericSuffix).sort(compare)) {
    const row = rows.at(-1)
    if (row !== undefined && follows(row.at(-1), numbered)) row.push(numbered)
    else rows.push([numbered])
  }
  const parts = rows.flatMap((row) => {
    const all = row.map(({ name }) => name)
    return all.length < MIN_RANGE_LENGTH ? all : [`${all[0]} to ${all.at(-1)}`]
  })
  const last = parts.at(-1) ?? ''
  return parts.length < 2 ? last : `${parts.slice(0, -1).join(', ')} and ${last}`
}

function splitNumericSuffix(name: string): NumberedName {
  const [, stem, digits] = /^(.*?)(0|[1-9]\d{0,8})$/.exec(name) ?? []
  if (stem === undefined || digits === undefined) return { name, stem: name, number: Number.NaN }
  return { name, stem, number: Number(digits) }
}

function compare(a: NumberedName, b: NumberedName): number {
  if (a.stem !== b.stem) return a.stem < b.stem ? -1 : 1
  return a.number - b.number || (a.name < b.name ? -1 : 1)
}

function follows(before: NumberedName | undefined, { stem, number }: NumberedName): boolean {
  return before?.stem === stem && before.number + 1 === number
}
