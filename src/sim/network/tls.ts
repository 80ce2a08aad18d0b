// A model of TLS that covers only its configuration. Nothing is encrypted and every certificate
// counts as valid, so a handshake depends only on the schemes of the two ends and on whether the
// client has a certificate.

/**
 * What a listener accepts: `off` is plain text, `on` is TLS, `mutual` is TLS with a client
 * certificate, and `optional` is both plain text and TLS on one port.
 */
export type ListenerTls = 'off' | 'on' | 'mutual' | 'optional'

/** How a client connects: in plain text (`off`), or by TLS without or with a client certificate. */
export type ClientTls = 'off' | 'anonymous' | 'certificate'

/** Why a handshake failed: only one end uses TLS, or the client has no certificate. */
export type HandshakeFailure = 'scheme-mismatch' | 'certificate-required'

/**
 * Returns the reason that a handshake fails, or undefined if it succeeds. It always succeeds if the
 * client or the listener has no TLS mode.
 */
export function checkHandshake(
  client: ClientTls | undefined,
  listener: ListenerTls | undefined,
): HandshakeFailure | undefined {
  if (client === undefined || listener === undefined || listener === 'optional') return undefined
  if ((client === 'off') !== (listener === 'off')) return 'scheme-mismatch'
  return listener === 'mutual' && client === 'anonymous' ? 'certificate-required' : undefined
}
