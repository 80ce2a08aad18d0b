import {
  createServer,
  type Server as HttpServer,
  type RequestListener,
  type ServerResponse,
} from 'node:http'
import type { AddressInfo, Server, Socket } from 'node:net'
import { throwIssue } from '../../base/errors.ts'
import type { OpenPort } from '../../world/runtime/view.ts'
import {
  answerAlone,
  isHttp,
  ofOneHost,
  type ParseError,
  readUnusual,
  refuseExpectation,
  refuseMalformed,
} from './malformed.ts'
import { type StreamListener, sharedEntrance } from './protocol-mux.ts'

/** Where a simulated port is found outside. */
export interface Door {
  /** Name of the machine, or "discovery". */
  readonly host: string
  readonly address: string
  readonly port: number
}

/** Makes what answers the requests that come in by a door. */
export type AnswerAt = (door: Door) => RequestListener

/** What doors lead to. */
export interface DoorOptions {
  readonly answerAt: AnswerAt
  /**
   * Takes the calls of gRPC at a door that several protocols share: what is none of them gets no answer there.
   * Undefined where there is HTTP/1.1 alone.
   */
  readonly callsAt: (door: Door) => StreamListener | undefined
  /** Whether a door is also open where clients look that are told no address. */
  readonly isUsual?: (door: Door) => boolean
  /** Called when a port cannot be opened while the world runs; once, until it could be. */
  readonly onTrouble: (trouble: Error) => void
}

/** Where clients of etcd look that are told no address. */
const USUAL_PLACE = '127.0.0.1:2379'

/** A port that another program has is tried again after this time. */
const RETRY_MS = 1000

/** The most bytes of a request line and its headers. Source: Go 1.19, net/http, DefaultMaxHeaderBytes. */
const MAX_HEADER_BYTES = 1_048_576

/**
 * Real listeners for simulated ones: they open and close with them, so that a port nobody listens on
 * refuses, and the connections of a dead process are reset.
 */
export class Doors {
  private readonly options: DoorOptions
  /** Ports that could not be opened, with the real time of the next try. */
  private readonly retries = new Map<string, number>()
  private readonly doors = new Map<string, Door>()
  private readonly servers = new Map<string, Server>()
  private readonly sockets = new Map<string, Set<Socket>>()
  private opening: Promise<unknown>[] = []

  constructor(options: DoorOptions) {
    this.options = options
  }

  /** All that are open. */
  get places(): readonly Door[] {
    return [...this.doors].filter(([key]) => key !== USUAL_PLACE).map(([, door]) => door)
  }

  /** Whether clients get in that are told no address. */
  get isUsualOpen(): boolean {
    return this.doors.has(USUAL_PLACE)
  }

  /** Those that another program has, as `address:port`. */
  get taken(): ReadonlySet<string> {
    return new Set([...this.retries.keys()].filter((key) => key !== USUAL_PLACE))
  }

  /** Opens and closes real ports until they match; ends when all that are new take connections. */
  async match(ports: readonly OpenPort[]): Promise<void> {
    const wanted = new Map<string, Door>()
    for (const { host, addresses, port, mode } of ports) {
      if (mode === 'refusing' || mode === 'absent') continue
      for (const address of addresses) {
        if (address.startsWith('127.')) wanted.set(`${address}:${port}`, { host, address, port })
      }
    }
    const usual = [...wanted.values()].find((door) => this.options.isUsual?.(door) === true)
    if (usual !== undefined && !wanted.has(USUAL_PLACE)) wanted.set(USUAL_PLACE, usual)
    for (const key of [...this.servers.keys()]) if (!wanted.has(key)) this.shut(key)
    for (const key of [...this.retries.keys()]) if (!wanted.has(key)) this.retries.delete(key)
    for (const [key, door] of wanted) {
      const isDue = performance.now() >= (this.retries.get(key) ?? 0)
      if (!this.servers.has(key) && isDue) this.open(key, door)
    }
    const opening = this.opening
    this.opening = []
    await Promise.all(opening)
  }

  /** Closes everything and resets all connections. */
  closeAll(): void {
    for (const key of [...this.servers.keys()]) this.shut(key)
  }

  private open(key: string, door: Door): void {
    const onStream = this.options.callsAt(door)
    const http = this.httpServer(door, onStream !== undefined)
    const server = onStream === undefined ? http : sharedEntrance(http, onStream)
    const sockets = new Set<Socket>()
    server.on('connection', (socket: Socket) => {
      // A request is answered in many small steps; none of them waits for another.
      socket.setNoDelay(true)
      sockets.add(socket)
      socket.on('close', () => sockets.delete(socket))
      socket.on('error', () => socket.destroy())
    })
    this.doors.set(key, door)
    this.servers.set(key, server)
    this.sockets.set(key, sockets)
    const [address = '', port] = key.split(':')
    const opened = listen(server, address, Number(port)).then(
      () => void this.retries.delete(key),
      (trouble: Error) => this.giveUp(key, server, trouble),
    )
    this.opening.push(opened)
  }

  private httpServer(door: Door, isShared: boolean): HttpServer {
    const options = { maxHeaderSize: MAX_HEADER_BYTES, requireHostHeader: false }
    // Go takes a line feed alone, and chunks beside a length.
    const lenient = { ...options, insecureHTTPParser: true }
    const server = createServer({ ...lenient, keepAliveTimeout: 0, requestTimeout: 0 })
    server.headersTimeout = 0
    // A client that has said all may close its half and wait for the answer.
    Object.assign(server, { httpAllowHalfOpen: true })
    const answer = inTurn(ofOneHost(this.options.answerAt(door)))
    server.on('request', answer)
    server.on('checkContinue', (request, response) => {
      response.writeContinue()
      answer(request, response)
    })
    server.on('checkExpectation', (request) => refuseExpectation(request.socket))
    server.on('connect', (request, socket) => answerAlone(answer, request, socket as Socket))
    server.on('clientError', (error: ParseError, socket) => {
      const request = readUnusual(error, socket as Socket)
      if (request === undefined && isShared && !isHttp(error)) {
        socket.destroy()
      } else if (request === undefined) refuseMalformed(error, socket)
      else answerAlone(answer, request, socket as Socket)
    })
    return server
  }

  private giveUp(key: string, server: Server, trouble: Error): void {
    if (this.servers.get(key) === server) this.shut(key)
    const isTold = this.retries.has(key)
    this.retries.set(key, performance.now() + RETRY_MS)
    if (!isTold && key !== USUAL_PLACE) this.options.onTrouble(trouble)
  }

  private shut(key: string): void {
    this.servers.get(key)?.close()
    for (const socket of this.sockets.get(key) ?? []) socket.resetAndDestroy()
    this.doors.delete(key)
    this.servers.delete(key)
    this.sockets.delete(key)
  }
}

/**
 * Opens a port.
 *
 * @returns The port; another one than asked for when that was 0.
 * @throws {SimError} GATEWAY_PORT_TAKEN, GATEWAY_NO_ADDRESS, GATEWAY_CANNOT_LISTEN.
 */
export function listen(server: Server, address: string, port: number): Promise<number> {
  return new Promise((resolve, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) => {
      try {
        refusePort(address, port, error)
      } catch (refusal) {
        reject(refusal)
      }
    })
    server.listen(port, address, () => {
      resolve((server.address() as AddressInfo).port)
    })
  })
}

function refusePort(address: string, port: number, error: NodeJS.ErrnoException): never {
  const place = `${address}:${port}`
  switch (error.code) {
    case 'EADDRINUSE':
      return throwIssue({
        code: 'GATEWAY_PORT_TAKEN',
        message: `Another program listens on ${place}.`,
        hint: 'End it, or choose another block of addresses, such as `--base 127.0.7`.',
      })
    case 'EADDRNOTAVAIL':
      return throwIssue({
        code: 'GATEWAY_NO_ADDRESS',
        message: `This system has no address ${address}: some have 127.0.0.1 only.`,
        hint: `Add it first, as in \`sudo ifconfig lo0 alias ${address}\`.`,
      })
    default:
      return throwIssue({
        code: 'GATEWAY_CANNOT_LISTEN',
        message: `Nothing can listen on ${place}: ${error.message}.`,
        hint: 'Choose another block of addresses, such as `--base 127.0.7`.',
      })
  }
}

/**
 * Answers the requests of one connection one after the other: a client may send the next before it has
 * heard of the last, and a read behind a write must find what was written.
 *
 * Source: Go 1.19, net/http/server.go, conn.serve.
 */
function inTurn(answer: RequestListener): RequestListener {
  const last = new WeakMap<Socket, ServerResponse>()
  return (request, response) => {
    const before = last.get(request.socket)
    last.set(request.socket, response)
    const isFree = before === undefined || before.writableFinished || before.destroyed
    if (isFree) answer(request, response)
    else before.once('close', () => answer(request, response))
  }
}
