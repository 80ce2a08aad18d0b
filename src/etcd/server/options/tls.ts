import { type Settings, settingOf } from './flags.ts'

/**
 * What a port is told about TLS.
 *
 * Departure: nothing is encrypted here. These settings decide whether etcd starts, and no line tells of them.
 */
export interface TlsSettings {
  /** Empty: none, as with every file here. */
  readonly certFile: string
  readonly keyFile: string
  readonly trustedCaFile: string
}

/** Whom a port serves. */
export type TlsSide = 'client' | 'peer'

/** The settings of one side; certificates that etcd makes itself lie in its data directory. */
export function tlsSettingsOf(settings: Settings, side: TlsSide, dataDir: string): TlsSettings {
  const prefix = side === 'peer' ? 'peer-' : ''
  const get = (flag: string): string => settingOf(settings, `${prefix}${flag}`)
  const isSelfMade = get('auto-tls') === 'true' && get('cert-file') === '' && get('key-file') === ''
  const made = (file: string): string => `${dataDir}/fixtures/${side}/${file}`
  return {
    certFile: isSelfMade ? made('cert.pem') : get('cert-file'),
    keyFile: isSelfMade ? made('key.pem') : get('key-file'),
    trustedCaFile: get('trusted-ca-file'),
  }
}

/** Whether there is neither a certificate nor a key. Source: pkg/transport/listener.go, Empty. */
export function isWithoutTls({ certFile, keyFile }: TlsSettings): boolean {
  return certFile === '' && keyFile === ''
}

const KEY_EXCHANGES = 'ECDHE_(?:RSA|ECDSA)'
const SUITE = new RegExp(
  `^TLS_(?:AES_128_GCM_SHA256|AES_256_GCM_SHA384|CHACHA20_POLY1305_SHA256|${[
    '(?:RSA|ECDHE_RSA)_WITH_3DES_EDE_CBC_SHA',
    `(?:RSA|${KEY_EXCHANGES})_WITH_(?:RC4_128_SHA|AES_(?:128|256)_CBC_SHA|AES_128_CBC_SHA256)`,
    `(?:RSA|${KEY_EXCHANGES})_WITH_AES_(?:128_GCM_SHA256|256_GCM_SHA384)`,
    `${KEY_EXCHANGES}_WITH_CHACHA20_POLY1305(?:_SHA256)?`,
  ].join('|')})$`,
)

/** Whether Go knows a suite of ciphers by this name. Source: Go 1.19, crypto/tls, CipherSuites. */
export function isCipherSuite(name: string): boolean {
  return SUITE.test(name)
}
