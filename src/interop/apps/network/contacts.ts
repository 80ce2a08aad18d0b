/** `error` comes from etcd's API, whereas a `misdirected` request has a wrong port or path. */
export type AnswerKind = 'success' | 'error' | 'misdirected'

/** The network activity of an application, across its restarts. */
export interface Contacts {
  /** The first name that it failed to resolve, or the first address that it dialled. */
  firstTarget: string | undefined
  hasDialled: boolean
  /** The number of its requests that reached a simulated program. */
  etcdCalls: number
  /** The timeline text of the last response of each kind, recorded until a request succeeds. */
  readonly answers: Map<AnswerKind, string>
  /** True once it has asked the world for a URL of etcd. */
  hasReadUrl: boolean
  /** The number of connections that it opened to an application. */
  opened: number
  /** The number of connections that it accepted. */
  accepted: number
}
