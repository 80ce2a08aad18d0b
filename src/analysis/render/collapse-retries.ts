import { formatNameList } from '../../base/text/name-list.ts'
import type { ArrowRow, CollapsedRow, WalkRow } from './walk/row.ts'

/** A request and its response or failure, or a failure whose request has no row. */
type Exchange = readonly [ArrowRow, ...ArrowRow[]]

/**
 * Replaces the retries of a machine with one summary row, at the position of the last retry. A
 * retry is an exchange that the walkthrough has already shown with the same result. A series of
 * retries ends at any other row of that machine, at a note and at a narration step.
 */
export function collapseRetries(rows: readonly WalkRow[]): readonly WalkRow[] {
  const exchanges = findExchanges(rows)
  const shown = new Set<string>()
  const openSeries = new Map<string, Exchange[]>()
  const allSeries: Exchange[][] = []
  for (const row of rows) {
    if (row.kind !== 'arrow' && row.kind !== 'marker') {
      openSeries.clear()
      continue
    }
    const exchange = exchanges.get(row)
    if (exchange !== undefined && exchange[0] !== row) continue
    if (exchange === undefined || !shown.has(keyOf(exchange))) {
      if (exchange !== undefined) shown.add(keyOf(exchange))
      openSeries.delete(row.actor)
      continue
    }
    const series = openSeries.get(row.actor)
    if (series?.every((other) => kindOf(other) === kindOf(exchange))) series.push(exchange)
    else {
      const started = [exchange]
      openSeries.set(row.actor, started)
      allSeries.push(started)
    }
  }
  const replacements = new Map<WalkRow, readonly WalkRow[]>()
  for (const series of allSeries.filter(({ length }) => length > 1)) {
    const hidden = series.flat()
    for (const row of hidden) {
      replacements.set(row, row === hidden.at(-1) ? [summarize(series, row)] : [])
    }
  }
  return rows.flatMap((row) => replacements.get(row) ?? [row])
}

/** Returns the exchange of each row that is part of one. */
function findExchanges(rows: readonly WalkRow[]): ReadonlyMap<WalkRow, Exchange> {
  const exchanges = new Map<WalkRow, Exchange>()
  const requests = new Map<string, ArrowRow>()
  for (const row of rows) {
    if (row.kind === 'step') requests.clear()
    if (row.kind !== 'arrow' || row.isClient === true) continue
    const request = requests.get(row.actor)
    requests.delete(row.actor)
    if (request !== undefined && (row.isFailed ? row.to : row.from) === request.to) {
      for (const part of [request, row]) exchanges.set(part, [request, row])
    } else if (row.isFailed) exchanges.set(row, [row])
    else if (row.from === row.actor) requests.set(row.actor, row)
  }
  return exchanges
}

/**
 * Returns a key that is equal for an exchange and its retries. It uses the shortest labels, because
 * the longer ones list peers in a random order.
 */
const keyOf = (exchange: Exchange): string =>
  exchange.map(({ from, to, label }) => `${from} ${to} ${label.at(-1)}`).join('\n')

function kindOf(exchange: Exchange): 'failed' | 'discovery' | 'peer' {
  if (exchange.some(({ isFailed }) => isFailed)) return 'failed'
  return exchange[0].style === 'registry' ? 'discovery' : 'peer'
}

function summarize(series: readonly Exchange[], { t, actor }: ArrowRow): CollapsedRow {
  const summary = { kind: 'collapsed', t, rows: series.flat() } as const
  const requests = series.map(([request]) => request)
  const peers = formatNameList([...new Set(requests.map(({ to }) => to))].sort())
  const kinds = series.map(kindOf)
  if (kinds.includes('failed')) {
    return { ...summary, text: `${actor} fails ${series.length} more times to reach ${peers}` }
  }
  if (kinds.includes('peer'))
    return { ...summary, text: `${actor} repeats its requests to ${peers}` }
  return requests.every(({ isRegistration }) => isRegistration === true)
    ? { ...summary, text: `${actor} registers ${series.length} more times` }
    : { ...summary, text: `${actor} repeats its discovery requests` }
}
