/** Shorter rows of names are listed one by one. */
const SHORTEST_RANGE = 3

interface Numbered {
  readonly name: string
  readonly stem: string
  /** NaN: the name does not end in a number that can be counted on. */
  readonly number: number
}

/**
 * Names for people, those that count upwards as a range: `m2, m4 to m7 and web`. The empty text for
 * no names.
 */
export function formatNameList(names: readonly string[]): string {
  const rows: Numbered[][] = []
  for (const numbered of names.map(numberedOf).sort(compare)) {
    const row = rows.at(-1)
    if (row !== undefined && follows(row.at(-1), numbered)) row.push(numbered)
    else rows.push([numbered])
  }
  const parts = rows.flatMap((row) => {
    const all = row.map(({ name }) => name)
    return all.length < SHORTEST_RANGE ? all : [`${all[0]} to ${all.at(-1)}`]
  })
  const last = parts.at(-1) ?? ''
  return parts.length < 2 ? last : `${parts.slice(0, -1).join(', ')} and ${last}`
}

function numberedOf(name: string): Numbered {
  const [, stem, digits] = /^(.*?)(0|[1-9]\d{0,8})$/.exec(name) ?? []
  if (stem === undefined || digits === undefined) return { name, stem: name, number: Number.NaN }
  return { name, stem, number: Number(digits) }
}

function compare(one: Numbered, two: Numbered): number {
  if (one.stem !== two.stem) return one.stem < two.stem ? -1 : 1
  return one.number - two.number || (one.name < two.name ? -1 : 1)
}

function follows(before: Numbered | undefined, { stem, number }: Numbered): boolean {
  return before?.stem === stem && before.number + 1 === number
}
