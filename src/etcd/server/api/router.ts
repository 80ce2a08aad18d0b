import type { System } from '../../../sim/host/system.ts'
import type { ExchangeId, HttpRequest } from '../../../sim/network/http.ts'
import { tell } from '../../shared/emit.ts'
import { attributesPath, renderAttributes } from '../apply/membership.ts'
import { logRequest } from '../apply/v2.ts'
import { say } from '../logger.ts'
import { boundAddress } from '../options/urls.ts'
import type { Outcome, Purpose, PurposeKind } from '../raft/pending-requests.ts'
import { beginReads, proposeRequest } from '../raft/propose.ts'
import { takeReports } from '../raft/raft-node.ts'
import { serveRaftRequest } from '../transport/handlers.ts'
import { handleClientRequest } from './client.ts'
import { HEALTH_ANSWERS } from './health.ts'
import { handlePeerRequest } from './peer.ts'
import { PROMOTION_ANSWERS } from './promotion.ts'
import type { AnswersTo, ApiMember, HeldRequest } from './state.ts'
import { readAuthFlag } from './v2-auth.ts'
import { KEYS_ANSWERS } from './v2-keys.ts'
import { MEMBERS_ANSWERS } from './v2-members.ts'
import { goOn } from './v3/continuations.ts'
import { settleCalls } from './v3/serve.ts'

/** Bytes of a request's first line, without its end, that the client port reads to tell protocols apart. */
const MAX_FIRST_LINE = 4094
const VERSION = ' HTTP/1.1'

/** Source: cmux v0.1.4, matchers.go, matchHTTP1; measured with etcd 3.4.23. */
const isTooLong = ({ method, path }: HttpRequest): boolean =>
  method.length + 1 + path.length + VERSION.length > MAX_FIRST_LINE

/** Handles a request to either port; one to the client port waits until that is open. */
export function serve(server: ApiMember, asked: HeldRequest, system: System): void {
  const { config, serving, transport } = server
  const { exchange, port, request } = asked
  if (config.clientListen.some((address) => address.port === port)) {
    if (isTooLong(request)) {
      system.drop(exchange)
      return
    }
    if (serving.isReady) handleClientRequest(server, exchange, request, system)
    else serving.held = [...serving.held, asked]
  } else if (/^\/raft(\/|\?|$)/.test(request.path)) {
    takeReports(server, serveRaftRequest(transport, exchange, request, system), system)
  } else handlePeerRequest(server, exchange, request, system)
}

/** What follows when a request is over: each API has its own answers, and so has the member itself. */
const ANSWERS: AnswersTo<PurposeKind> = {
  ...KEYS_ANSWERS,
  ...MEMBERS_ANSWERS,
  ...PROMOTION_ANSWERS,
  ...HEALTH_ANSWERS,
  v3: (server, { purpose }, outcome, system) => goOn(server, purpose.task, outcome, system),
  publish: (server, _, outcome, system) => {
    if (outcome.kind === 'timed-out') {
      say(system, 'E', 'etcdserver', 'publish error: etcdserver: request timed out')
      publish(server, system)
    } else openClientPort(server, system)
  },
  'cluster-version': () => {},
  'remote-call': (_, { exchange }, { kind }, system) => {
    const isDone = kind === 'done' || kind === 'stored'
    system.answer(exchange, { status: isDone ? 200 : 503, headers: [] }, '')
  },
}

/**
 * Answers all requests whose entries were applied, or that have reached their time limits, and tells watchers what has
 * changed.
 */
export function answerConcluded(server: ApiMember, system: System): void {
  const { requests, driver } = server
  do {
    answerAll(server, system)
    if (!driver.isStopped) settleCalls(server, system)
    // What locks and elections ask then may be answered at once.
  } while (requests.concluded.length > 0 && !driver.isStopped)
}

function answerAll(server: ApiMember, system: System): void {
  const { requests, driver } = server
  while (requests.concluded.length > 0 && !driver.isStopped) {
    const { concluded } = requests
    requests.concluded = []
    for (const { waiting, outcome } of concluded) {
      answerWaiting(server, waiting, outcome, system)
    }
    beginReads(server, system)
  }
}

/** Generic, so that the compiler sees that purpose and answer belong together. */
function answerWaiting<K extends PurposeKind>(
  server: ApiMember,
  { exchange, purpose }: { readonly exchange: ExchangeId; readonly purpose: Purpose<K> },
  outcome: Outcome,
  system: System,
): void {
  ANSWERS[purpose.kind](server, { exchange, purpose }, outcome, system)
}

/**
 * Writes this member's name and client URLs into the log, again and again until it is applied.
 *
 * Source: etcd v3.4.23, etcdserver/server.go, publish.
 */
export function publish(server: ApiMember, system: System): void {
  const { config, id } = server
  const value = renderAttributes({ name: config.name, clientUrls: config.advertiseClientUrls })
  const request = logRequest({ method: 'PUT', path: attributesPath(id), value })
  const startedUs = system.monotonic()
  proposeRequest(server, request, { exchange: 0, purpose: { kind: 'publish' }, startedUs }, system)
}

/** Most turns of a publication that finds its server stopping; chance ends it long before. */
const MAX_TURNS = 20

/**
 * The server stops before its publication was applied. Two things end each try, that its request is
 * cancelled and that the server stops, and Go picks any: only the second one ends the tries. A request
 * that a leader has taken waits for the second alone.
 *
 * Source: etcd v3.4.23, etcdserver/server.go, publish and run; v2_server.go, processRaftRequest.
 */
export function abortPublication({ serving, raft }: ApiMember, system: System): void {
  if (serving.isReady) return
  const isCancelled = () => raft.leader === 0 && system.draw('go-select', 0, 1) === 1
  for (let turn = 0; turn < MAX_TURNS && isCancelled(); turn += 1) {
    say(system, 'E', 'etcdserver', 'publish error: etcdserver: request cancelled')
  }
  say(system, 'I', 'etcdserver', 'aborting publish because server is stopped')
}

/**
 * The publication was applied: the client port opens, and requests that came before are handled. The
 * store counts one failed read by then (measured on etcd 3.4.23).
 */
function openClientPort(server: ApiMember, system: System): void {
  const { config, membership, serving } = server
  const urls = config.advertiseClientUrls.join(' ')
  const what = `{Name:${config.name} ClientURLs:[${urls}]}`
  say(system, 'I', 'etcdserver', `published ${what} to cluster ${membership.clusterId}`)
  if (serving.isReady) return
  serving.isReady = true
  system.notifyReady()
  readAuthFlag(server, system)
  say(system, 'I', 'embed', 'ready to serve client requests')
  for (const address of config.clientListen) {
    const where = boundAddress(address)
    const advice = 'this is strongly discouraged!'
    if (/^(?:http|unix)s:/.test(address.url)) {
      say(system, 'I', 'embed', `serving client requests on ${where}`)
    } else say(system, 'N', 'embed', `serving insecure client requests on ${where}, ${advice}`)
  }
  const clientUrl = config.advertiseClientUrls[0] ?? ''
  const peerUrl = config.advertisePeerUrls[0] ?? ''
  tell(system, { kind: 'server.listening', name: config.name, clientUrl, peerUrl })
  const { held } = serving
  serving.held = []
  for (const request of held) serve(server, request, system)
}
