import type { Picture } from '../../../analysis/render/playback/frames.ts'
import { formatRfc3339 } from '../../../base/date.ts'
import { picture, reel } from '../state.ts'
import { addressOf } from './registry-card.tsx'

type Row = Picture['list'][string]

/** What stands under the token, as anybody can read it with curl. */
export function List() {
  const { list } = picture.value
  const { service, directory } = reel.value
  const { _state: state, ...rows } = list
  if (directory === null) return <p class="quiet">Nobody has written a list.</p>
  const { key, index } = directory
  const nodes = Object.entries(rows).map(([name, row]) => nodeOf(`${key}/${name}`, row))
  const node = {
    key,
    dir: true,
    // etcd leaves an empty list out.
    ...(nodes.length === 0 ? {} : { nodes }),
    modifiedIndex: index,
    createdIndex: index,
  }
  const last = Object.values(rows).at(-1)
  return (
    <>
      <p class="command">$ curl https://{service}</p>
      <pre data-testid="list">{sayAnswer(node)}</pre>
      {state !== undefined && (
        <>
          <p class="command">$ curl https://{service}/_state</p>
          <pre data-testid="state">
            {sayAnswer(nodeOf(`${key}/_state`, { ...state, value: 'started' }))}
          </pre>
        </>
      )}
      <p class="quiet">
        {last === undefined
          ? 'There is no address on the list.'
          : `${nodes.length} ${nodes.length === 1 ? 'address' : 'addresses'}, the last one ${addressOf(last.value)}. An address says that a machine was there, not that it still is.`}
      </p>
    </>
  )
}

const sayAnswer = (node: object): string => JSON.stringify({ action: 'get', node }, null, 2)

/** An entry as etcd shows it. What makes one anew gives it both indices. */
function nodeOf(key: string, { value, until, index }: Row) {
  const lifetime =
    until === null
      ? {}
      : {
          expiration: formatRfc3339(reel.value.startUs + until, 9),
          ttl: Math.ceil((until - picture.value.t) / 1e6),
        }
  return { key, value, ...lifetime, modifiedIndex: index, createdIndex: index }
}
