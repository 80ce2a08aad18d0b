import type { Frame } from '../../../analysis/render/playback/frames.ts'
import { formatRfc3339 } from '../../../base/date.ts'
import { currentFrame, currentRun } from '../state.ts'
import { addressOf } from './registry-card.tsx'

type Row = Frame['registry'][string]

/** Shows the discovery registry as `curl` or `etcdctl` would get it from the service. */
export function RegistryPanel() {
  const { registry } = currentFrame.value
  const { service, directory, v3Prefix, playback } = currentRun.value
  if (service !== null && playback.history.registries.length === 0)
    return <p class="quiet">A view-only trace does not have the contents of the registry.</p>
  if (v3Prefix !== null) return <V3Registry prefix={v3Prefix} rows={Object.values(registry)} />
  const { _state: state, ...rows } = registry
  if (directory === null) return <p class="quiet">The discovery registry is empty.</p>
  const { key, index } = directory
  const live = Object.entries(rows).filter(([, { isExpired }]) => !isExpired)
  const nodes = live.map(([name, row]) => toV2Node(`${key}/${name}`, row))
  const node = {
    key,
    dir: true,
    // etcd omits `nodes` for an empty directory.
    ...(nodes.length === 0 ? {} : { nodes }),
    modifiedIndex: index,
    createdIndex: index,
  }
  const last = live.at(-1)?.[1]
  return (
    <>
      <p class="command">$ curl https://{service}</p>
      <pre data-testid="registry">{formatGetResponse(node)}</pre>
      {state !== undefined && (
        <>
          <p class="command">$ curl https://{service}/_state</p>
          <pre data-testid="state">
            {formatGetResponse(toV2Node(`${key}/_state`, { ...state, value: 'started' }))}
          </pre>
        </>
      )}
      <p class="quiet">
        {last === undefined
          ? 'No peer addresses are registered.'
          : `${nodes.length} peer ${nodes.length === 1 ? 'address' : 'addresses'} registered, most recently ${addressOf(last.value)}. An entry can be stale: it remains until its TTL expires, even if the peer is gone.`}
      </p>
    </>
  )
}

function V3Registry({ prefix, rows }: { readonly prefix: string; readonly rows: readonly Row[] }) {
  return (
    <>
      <p class="command">$ etcdctl get --prefix --sort-by=CREATE --print-value-only {prefix}</p>
      <pre data-testid="registry">{rows.map(({ value }) => value).join('\n')}</pre>
      <p class="quiet">
        {rows.length === 0
          ? 'No peer addresses are registered.'
          : 'An entry has no TTL: it remains even if the peer is gone.'}
      </p>
    </>
  )
}

const formatGetResponse = (node: object): string => JSON.stringify({ action: 'get', node }, null, 2)

/** Builds the v2 API node for an entry. A refresh replaces the node, so both indexes are equal. */
function toV2Node(key: string, { value, until, index }: Row) {
  const expiry =
    until === null
      ? {}
      : {
          expiration: formatRfc3339(currentRun.value.startUs + until, 9),
          ttl: Math.ceil((until - currentFrame.value.t) / 1e6),
        }
  return { key, value, ...expiry, modifiedIndex: index, createdIndex: index }
}
