import { connect, type Socket } from 'node:net'

/** A request as it goes over the wire; texts are bytes, one character each. */
export interface WireRequest {
  readonly method: string
  readonly path: string
  readonly headers: readonly (readonly [name: string, value: string])[]
  readonly body: string
}

export interface WireHead {
  readonly status: number
  readonly headers: readonly (readonly [name: string, value: string])[]
}

/**
 * One request on a connection of its own, and what was heard of its answer so far. Node's own client
 * refuses methods and paths that a server has to refuse, and takes the answer to CONNECT for a tunnel.
 */
export class WireCall {
  head: WireHead | null = null
  body = ''
  end: 'none' | 'whole' | 'failed' = 'none'
  private readonly socket: Socket
  private readonly method: string
  private readonly hearers = new Set<() => void>()
  private rest = ''

  constructor(url: string, { method, path, headers, body }: WireRequest) {
    const { hostname, port } = new URL(url)
    this.method = method
    this.socket = connect({ host: hostname, port: Number(port) })
    this.socket.setEncoding('latin1')
    const isBodied = body !== '' || ['PUT', 'POST', 'PATCH'].includes(method)
    const all = [['Host', `${hostname}:${port}`] as const, ...headers]
    if (isBodied) all.push(['Content-Length', String(body.length)])
    const lines = all.map(([name, value]) => `${name}: ${value}\r\n`).join('')
    this.socket.write(`${method} ${path} HTTP/1.1\r\n${lines}\r\n${body}`, 'latin1')
    this.socket.on('data', (bytes) => this.hear(String(bytes)))
    this.socket.on('error', () => this.finish('failed'))
    this.socket.on('close', () => this.finish(this.isUntilClose() ? 'whole' : 'failed'))
  }

  /** Resolves when something holds, the answer is over or the time is up. */
  until(holds: () => boolean, timeoutMs = 60_000): Promise<void> {
    return new Promise((resolve) => {
      const done = (): void => {
        clearTimeout(timer)
        this.hearers.delete(look)
        resolve()
      }
      const look = (): void => {
        if (holds() || this.end === 'failed') done()
      }
      const timer = setTimeout(done, timeoutMs)
      this.hearers.add(look)
      look()
    })
  }

  hangUp(): void {
    this.finish('failed')
    this.socket.destroy()
  }

  private hear(bytes: string): void {
    this.rest += bytes
    if (this.head === null) this.readHead()
    if (this.head !== null && this.end === 'none') this.readBody(this.head)
    for (const look of this.hearers) look()
  }

  private readHead(): void {
    const length = this.rest.indexOf('\r\n\r\n')
    if (length < 0) return
    const [first = '', ...lines] = this.rest.slice(0, length).split('\r\n')
    this.rest = this.rest.slice(length + 4)
    const status = Number(first.split(' ')[1])
    // What "100 Continue" announces is still to come.
    if (status === 100) this.readHead()
    else this.head = { status, headers: lines.map(readHeader) }
  }

  private readBody({ status }: WireHead): void {
    if (this.method === 'HEAD' || status === 204 || status === 304) this.finish('whole')
    else if (this.header('transfer-encoding') === 'chunked') this.readChunks()
    else {
      this.body += this.rest
      this.rest = ''
      if (this.body.length === Number(this.header('content-length') ?? Infinity)) {
        this.finish('whole')
      }
    }
  }

  private readChunks(): void {
    for (;;) {
      const [line, size] = /^([0-9a-f]+)\r\n/i.exec(this.rest) ?? []
      if (line === undefined || size === undefined) return
      const length = Number.parseInt(size, 16)
      if (this.rest.length < line.length + length + 2) return
      this.body += this.rest.slice(line.length, line.length + length)
      this.rest = this.rest.slice(line.length + length + 2)
      if (length === 0) this.finish('whole')
    }
  }

  private header(name: string): string | undefined {
    return this.head?.headers.find(([key]) => key.toLowerCase() === name)?.[1]
  }

  private isUntilClose(): boolean {
    const names = ['content-length', 'transfer-encoding']
    return this.head !== null && names.every((name) => this.header(name) === undefined)
  }

  private finish(end: 'whole' | 'failed'): void {
    if (this.end !== 'none') return
    this.end = end
    this.socket.destroy()
    for (const look of this.hearers) look()
  }
}

function readHeader(line: string): readonly [string, string] {
  const place = line.indexOf(':')
  return [line.slice(0, place), line.slice(place + 1).trim()]
}
