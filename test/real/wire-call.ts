import { connect, type Socket } from 'node:net'

/** A raw HTTP request. All strings are byte strings (one character per byte). */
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
 * A minimal HTTP/1.1 client: one request on its own connection, with the response received so far.
 * Node's client cannot be used, because it rejects the invalid methods and paths under test and
 * treats a response to CONNECT as a tunnel.
 */
export class WireCall {
  head: WireHead | null = null
  body = ''
  end: 'none' | 'whole' | 'failed' = 'none'
  private readonly socket: Socket
  private readonly method: string
  private readonly listeners = new Set<() => void>()
  private rest = ''

  constructor(url: string, { method, path, headers, body }: WireRequest) {
    const { hostname, port } = new URL(url)
    this.method = method
    this.socket = connect({ host: hostname, port: Number(port) })
    this.socket.setEncoding('latin1')
    const hasBody = body !== '' || ['PUT', 'POST', 'PATCH'].includes(method)
    const all = [['Host', `${hostname}:${port}`] as const, ...headers]
    if (hasBody) all.push(['Content-Length', String(body.length)])
    const lines = all.map(([name, value]) => `${name}: ${value}\r\n`).join('')
    this.socket.write(`${method} ${path} HTTP/1.1\r\n${lines}\r\n${body}`, 'latin1')
    this.socket.on('data', (bytes) => this.handleData(String(bytes)))
    this.socket.on('error', () => this.finish('failed'))
    this.socket.on('close', () => this.finish(this.isUntilClose() ? 'whole' : 'failed'))
  }

  /** Resolves when the condition holds, the request fails or the timeout expires. */
  until(holds: () => boolean, timeoutMs = 60_000): Promise<void> {
    return new Promise((resolve) => {
      const done = (): void => {
        clearTimeout(timer)
        this.listeners.delete(check)
        resolve()
      }
      const check = (): void => {
        if (holds() || this.end === 'failed') done()
      }
      const timer = setTimeout(done, timeoutMs)
      this.listeners.add(check)
      check()
    })
  }

  disconnect(): void {
    this.finish('failed')
    this.socket.destroy()
  }

  private handleData(bytes: string): void {
    this.rest += bytes
    if (this.head === null) this.readHead()
    if (this.head !== null && this.end === 'none') this.readBody(this.head)
    for (const check of this.listeners) check()
  }

  private readHead(): void {
    const length = this.rest.indexOf('\r\n\r\n')
    if (length < 0) return
    const [first = '', ...lines] = this.rest.slice(0, length).split('\r\n')
    this.rest = this.rest.slice(length + 4)
    const status = Number(first.split(' ')[1])
    // Skip "100 Continue": the final response follows.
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
    for (const check of this.listeners) check()
  }
}

function readHeader(line: string): readonly [string, string] {
  const colon = line.indexOf(':')
  return [line.slice(0, colon), line.slice(colon + 1).trim()]
}
