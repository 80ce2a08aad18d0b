import type { Program } from '../../../src/sim/host/program.ts'
import type { Headers } from '../../../src/sim/network/http.ts'

/** State of the fake etcd: values by key, and the store index. */
export interface Storage {
  readonly values: Map<string, string>
  index: number
  /** Received requests, as `METHOD path`. */
  readonly requests: string[]
}

/**
 * A fake etcd with just what the discovery service needs: create, set, list and delete. A watch
 * (`wait=true`) gets headers and one event, and then stays open.
 */
export const storage: Program<Storage, { port: number }> = {
  name: 'storage',
  timers: [],
  start(system, { port }) {
    system.listen(port)
    return { values: new Map(), index: 2, requests: [] }
  },
  handle(state, input, system) {
    if (input.kind === 'aborted') state.requests.push('aborted')
    if (input.kind !== 'request') return
    const { method, path, body } = input.request
    state.requests.push(`${method} ${path}`)
    const [target = '', query = ''] = path.split('?')
    const key = target.slice('/v2/keys'.length)
    if (query.includes('wait=true')) {
      system.writeHead(input.exchange, { status: 200, headers: headersOf(state) })
      system.write(input.exchange, '{"action":"set"}')
      return
    }
    const [status, response] = execute(state, method, key, query, String(body))
    system.sendResponse(
      input.exchange,
      { status, headers: headersOf(state) },
      JSON.stringify(response),
    )
  },
  clone: ({ values, index, requests }) => ({
    values: new Map(values),
    index,
    requests: [...requests],
  }),
}

const headersOf = (state: Storage): Headers => [
  ['Content-Type', 'application/json'],
  ['X-Etcd-Index', String(state.index)],
]

function execute(
  state: Storage,
  method: string,
  key: string,
  query: string,
  form: string,
): [number, object] {
  const fail = (status: number, errorCode: number, message: string): [number, object] => [
    status,
    { errorCode, message, cause: key, index: state.index },
  ]
  const existed = state.values.has(key)
  if (method === 'PUT') {
    if (existed && query.includes('prevExist=false')) return fail(412, 105, 'Key already exists')
    state.index += 1
    const value = decodeURIComponent(/(?:^|&)value=([^&]*)/.exec(form)?.[1] ?? '')
    state.values.set(key, value)
    return [existed ? 200 : 201, { action: 'set', node: { key, value } }]
  }
  const children = [...state.values].filter(([childKey]) => childKey.startsWith(`${key}/`))
  if (!existed && children.length === 0) return fail(404, 100, 'Key not found')
  if (method === 'DELETE') {
    for (const [childKey] of [...children, [key]]) state.values.delete(String(childKey))
    return [200, { action: 'delete', node: { key } }]
  }
  const nodes = children
    .filter(([childKey]) => !childKey.includes('/_state'))
    .map(([childKey, value]) => ({ key: childKey, value }))
  return [200, { action: 'get', node: { key, value: state.values.get(key), nodes } }]
}
