/**
 * So many clients ask at once, and again as soon as they are answered. Members save and send many writes together then:
 * one after the other costs real ones six times as much.
 */
export const CLIENTS = 64

const KEYS = 100

/** Either API, over HTTP. */
export type Api = 'v2' | 'v3'

/** What is asked of a member. */
export interface Write {
  readonly method: 'PUT' | 'POST'
  readonly path: string
  readonly headers: readonly (readonly [string, string])[]
  readonly body: string
}

/** The count-th write: a small value under one of a hundred keys. */
export const writeOf = (api: Api, count: number): Write =>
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
