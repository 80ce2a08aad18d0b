import { X509Certificate } from 'node:crypto'
import type { Server, Socket } from 'node:net'
import { createSecureContext, createServer } from 'node:tls'
import { errorMessage, throwIssue } from '../../base/errors.ts'
import { createSelfSignedCertificate, type KeyPair } from './certificate.ts'
import type { TlsOptions } from './served-cluster.ts'

/**
 * The ALPN protocols, in order of preference. HTTP/2 carries only gRPC here, and gRPC clients offer
 * only h2. Other clients, such as curl, offer both protocols and must get HTTP/1.1.
 */
const PROTOCOLS = ['http/1.1', 'h2']

/** Terminates TLS in front of the simulation, whose own traffic is never encrypted. */
export class TlsTerminator {
  private readonly trustedCa: string | undefined
  private readonly hosts: readonly string[]
  private keyPair: KeyPair | undefined

  /**
   * @param hosts The host names for the self-signed certificate that is used if the options have no
   *   `cert`.
   * @throws {SimError} SERVE_BAD_TLS.
   */
  constructor({ cert, key, trustedCa }: TlsOptions, hosts: readonly string[]) {
    this.trustedCa = trustedCa
    this.hosts = hosts
    if (cert !== undefined && key !== undefined) {
      validatePem('The certificate and key', () => createSecureContext({ cert, key }))
      validatePem('The certificate', () => new X509Certificate(cert))
      this.keyPair = { cert, key }
    } else if (cert !== undefined || key !== undefined) {
      throwBadTls('A certificate and its key must be given together.')
    }
    if (trustedCa !== undefined) validatePem('The trusted CA', () => new X509Certificate(trustedCa))
  }

  /** The server certificate in PEM format. */
  get certificate(): string {
    return this.getKeyPair().cert
  }

  /**
   * Returns a connection handler that completes the handshake and passes the decrypted socket to
   * `inner`.
   * @param needsCertificate Whether clients need a certificate even if there is no trusted CA.
   *   Without a trusted CA any certificate is accepted, because the simulation assumes that
   *   certificates are valid.
   */
  wrap(inner: Server, needsCertificate: boolean): (socket: Socket) => void {
    const { trustedCa: ca } = this
    const isVerified = ca !== undefined
    const requestCert = needsCertificate || isVerified
    const clientAuth = { ca, requestCert, rejectUnauthorized: isVerified }
    const options = { ...this.getKeyPair(), ...clientAuth, ALPNProtocols: PROTOCOLS }
    const server = createServer(options, (socket) => {
      socket.on('error', () => socket.destroy())
      if (requestCert && socket.getPeerCertificate().raw === undefined) socket.destroy()
      else inner.emit('connection', socket)
    })
    server.on('tlsClientError', (_, socket) => socket.destroy())
    return (socket) => void server.emit('connection', socket)
  }

  private getKeyPair(): KeyPair {
    this.keyPair ??= createSelfSignedCertificate(this.hosts)
    return this.keyPair
  }
}

function validatePem(subject: string, parse: () => unknown): void {
  try {
    parse()
  } catch (thrown) {
    throwBadTls(`${subject} cannot be used: ${errorMessage(thrown)}.`)
  }
}

function throwBadTls(message: string): never {
  throwIssue({
    code: 'SERVE_BAD_TLS',
    message,
    hint: 'Pass a certificate and its unencrypted key in PEM format, or use `--auto-tls` for a self-signed certificate.',
  })
}
