import { formatHttpDate } from '../../base/date.ts'
import type { StartOptions } from '../../sim/host/program.ts'
import type { System } from '../../sim/host/system.ts'
import type { ExchangeId, Headers } from '../../sim/network/http.ts'

/** An answer that a service gives by itself. */
export interface OwnAnswer {
  readonly status: number
  readonly headers: Headers
  /** Bytes. */
  readonly body: string
}

/** Ports of the public services: behind the name's TLS, and the application's own. */
const PORTS = [80, 443, 8087]
/** Source: discovery.etcd.io of 2019, README, "Configuration". */
export const PUBLIC_URL_VARIABLE = 'DISC_HOST'
const PUBLIC_URL = 'https://discovery.etcd.io'

/** Opens the ports of a public service. @returns What `/new` puts before a token. */
export function openService(system: System, { env }: StartOptions): string {
  for (const port of PORTS) system.listen(port)
  return env.get(PUBLIC_URL_VARIABLE) ?? PUBLIC_URL
}

const DOCUMENTATION = 'https://coreos.com/docs/cluster-management/setup/etcd-cluster-discovery/'
const TEXT: Headers = [['Content-Type', 'text/plain; charset=utf-8']]

/** Answers a client with date and length in front of the answer's own headers. */
export function answerLocally(client: ExchangeId, answer: OwnAnswer, system: System): void {
  const { status, headers, body } = answer
  const own: Headers = [
    ['Date', formatHttpDate(system.wallClock())],
    ['Content-Length', String(body.length)],
    ...headers,
  ]
  system.answer(client, { status, headers: own }, body)
}

/** An answer of plain text. */
export function textAnswer(status: number, body: string): OwnAnswer {
  return { status, headers: TEXT, body }
}

/** Sends a reader on to the documentation. */
export function documentationAnswer(): OwnAnswer {
  return {
    status: 301,
    headers: [
      ['Location', DOCUMENTATION],
      ['Content-Type', 'text/html; charset=utf-8'],
    ],
    body: `<a href="${DOCUMENTATION}">Moved Permanently</a>.\n\n`,
  }
}

/** A fresh token: 32 lowercase hexadecimal digits. */
export function drawToken(system: System): string {
  let token = ''
  for (let group = 0; group < 8; group += 1) {
    token += system.draw('token', 0, 0xffff).toString(16).padStart(4, '0')
  }
  return token
}
