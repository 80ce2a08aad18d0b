/**
 * Concurrent clients, each with one request in flight. Concurrency lets members batch writes:
 * sequential writes cost real etcd six times as much.
 */
export const CLIENTS = 64

const KEYS = 100

export type Api = 'v2' | 'v3'

export interface Write {
  readonly method: 'PUT' | 'POST'
  readonly path: string
  readonly headers: readonly (readonly [string, string])[]
  readonly body: string
}

/** Returns the `count`-th write request: a small value for one of 100 keys. */
export const writeRequest = (api: Api, count: number): Write =>
  api === 'v2'
    ? {
        method: 'PUT',
        path: `/v2/keys/a${count % KEYS}`,
        headers: [['Content-Type', 'application/x-www-form-urlencoded']],
        body: `value=${count}`,
      }
    : {
        method: 'POST',
        path: '/v3/kv/put',
        headers: [['Content-Type', 'application/json']],
        body: `{"key":"${btoa(`a${count % KEYS}`)}","value":"${btoa(String(count))}"}`,
      }
