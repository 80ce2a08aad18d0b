import { readFirstObject } from '../../../base/go/json-syntax.ts'
import type { System } from '../../../sim/host/system.ts'
import type { ExchangeId, HttpRequest } from '../../../sim/network/http.ts'
import { changedBy, renderClusterConfig } from '../apply/cluster-config.ts'
import {
  type ConfigCommand,
  command,
  type EtcdCommand,
  type RemoveCommand,
} from '../apply/command.ts'
import type { Member } from '../member.ts'
import { propose } from '../raft/raft-driver.ts'
import { clusterConfigOf, findMember, isRegistered, listMembers } from '../registry.ts'
import type { Server, Waiting } from '../state.ts'
import { textOf } from './keys-api.ts'
import { noLeader } from './pending-requests.ts'
import { type Answer, internalError, json, redirect, sendAnswer } from './responses.ts'

const MACHINES = '/v2/admin/machines'
const MACHINE = /^(?:\/v2\/admin\/machines|\/remove)\/([^/]+)$/

/**
 * Answers the administration paths of the peer port; false when the path is none of them.
 *
 * Source: etcd v0.4.9, server/peer_server_handlers.go.
 */
export function handleAdmin(
  server: Server,
  exchange: ExchangeId,
  request: HttpRequest,
  path: string,
  system: System,
): boolean {
  const { method } = request
  if (path === '/v2/admin/config' && (method === 'GET' || method === 'PUT')) {
    if (method === 'GET') sendAnswer(system, exchange, configAnswer(server))
    else changeConfig(server, exchange, request, system)
    return true
  }
  if (path === MACHINES && method === 'GET') {
    const machines = listMembers(server).map((member) => describe(server, member))
    sendAnswer(system, exchange, json(`${JSON.stringify(machines)}\n`))
    return true
  }
  const name = MACHINE.exec(path)?.[1]
  if (name === undefined) return false
  if (method === 'DELETE') {
    const removal = command<RemoveCommand>({ name: 'etcd:remove', member: name })
    dispatch(server, { exchange, request, kind: 'removal' }, removal, system)
    return true
  }
  if (method !== 'GET' || !path.startsWith(MACHINES)) return false
  const member = isRegistered(server, name) ? findMember(server, name) : undefined
  const body = member === undefined ? 'null' : JSON.stringify(describe(server, member))
  sendAnswer(system, exchange, json(`${body}\n`))
  return true
}

function configAnswer(server: Server): Answer {
  return json(`${renderClusterConfig(clusterConfigOf(server))}\n`)
}

/** Members of the JSON in upstream's order. */
function describe(server: Server, member: Member): object {
  const { name, clientUrl, peerUrl } = member
  const state = name === server.raft.leader ? 'leader' : 'follower'
  return { name, state, clientURL: clientUrl, peerURL: peerUrl }
}

function changeConfig(
  server: Server,
  exchange: ExchangeId,
  request: HttpRequest,
  system: System,
): void {
  const change = readFirstObject(textOf(request.body), 'map[string]interface {}')
  if (change.kind === 'refused') {
    sendAnswer(system, exchange, internalError(change.complaint))
    return
  }
  const config = changedBy(clusterConfigOf(server), change.fields)
  const changing = command<ConfigCommand>({ name: 'etcd:setClusterConfig', config })
  dispatch(server, { exchange, request, kind: 'config' }, changing, system)
}

/** Puts a command into the log, or leads the way to the leader's peer port. */
function dispatch(
  server: Server,
  asked: {
    readonly exchange: ExchangeId
    readonly request: HttpRequest
    readonly kind: Waiting['kind']
  },
  written: EtcdCommand,
  system: System,
): void {
  const { exchange, request, kind } = asked
  const { raft } = server
  if (raft.state === 'leader') {
    propose(server, written, system, { exchange, waiting: { kind, isHead: false } })
    return
  }
  if (raft.leader === '') {
    sendAnswer(system, exchange, noLeader(server, kind))
    return
  }
  const leader = findMember(server, raft.leader)?.peerUrl ?? ''
  const answer = redirect(leader + request.path)
  sendAnswer(system, exchange, kind === 'config' ? withConfigBody(server, answer) : answer)
}

/** The handler goes on after its redirect and writes the present settings behind it: measured. */
function withConfigBody(server: Server, answer: Answer): Answer {
  const type = ['Content-Type', 'text/plain; charset=utf-8'] as const
  return { ...answer, headers: [...answer.headers, type], body: configAnswer(server).body }
}
