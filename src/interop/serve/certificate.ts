// Node can verify X.509 certificates but not create them. This file writes the one fixed structure
// that a self-signed certificate needs (RFC 5280, section 4.1), in DER.

import { generateKeyPairSync, randomBytes, sign, X509Certificate } from 'node:crypto'
import { isIpv4 } from '../../base/address.ts'

/** A certificate and its private key, in PEM format. */
export interface KeyPair {
  readonly cert: string
  readonly key: string
}

const TAG = {
  integer: 0x02,
  bitString: 0x03,
  octetString: 0x04,
  oid: 0x06,
  utf8String: 0x0c,
  utcTime: 0x17,
  sequence: 0x30,
  set: 0x31,
  dnsName: 0x82,
  ipAddress: 0x87,
  version: 0xa0,
  extensions: 0xa3,
} as const

const OID = {
  ecdsaWithSha256: '2a8648ce3d040302',
  commonName: '550403',
  altName: '551d11',
} as const

const DAY_MS = 86_400_000

function encode(tag: number, ...parts: readonly Uint8Array[]): Buffer {
  const content = Buffer.concat(parts)
  const { length } = content
  const prefix =
    length < 0x80 ? [length] : length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff]
  return Buffer.concat([Uint8Array.of(tag, ...prefix), content])
}

const sequence = (...parts: readonly Uint8Array[]): Buffer => encode(TAG.sequence, ...parts)
const oid = (hex: string): Buffer => encode(TAG.oid, Buffer.from(hex, 'hex'))

const daysFromNow = (days: number): Buffer => {
  const digits = new Date(Date.now() + days * DAY_MS).toISOString().replace(/\D/g, '')
  return encode(TAG.utcTime, Buffer.from(`${digits.slice(2, 14)}Z`))
}

const altName = (host: string): Buffer =>
  isIpv4(host)
    ? encode(TAG.ipAddress, Uint8Array.from(host.split('.'), Number))
    : encode(TAG.dnsName, Buffer.from(host))

/**
 * Creates a self-signed certificate that is valid for a year, like etcd's `--auto-tls`.
 * @param hosts The DNS names and IPv4 addresses that it is valid for.
 */
export function createSelfSignedCertificate(hosts: readonly string[]): KeyPair {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  const algorithm = sequence(oid(OID.ecdsaWithSha256))
  const commonName = sequence(oid(OID.commonName), encode(TAG.utf8String, Buffer.from('etcdsim')))
  const name = sequence(encode(TAG.set, commonName))
  const altNames = encode(TAG.octetString, sequence(...hosts.map(altName)))
  const content = sequence(
    encode(TAG.version, encode(TAG.integer, Uint8Array.of(2))),
    // The leading byte keeps the serial number positive.
    encode(TAG.integer, Uint8Array.of(1), randomBytes(15)),
    algorithm,
    name,
    sequence(daysFromNow(-1), daysFromNow(365)),
    name,
    publicKey.export({ type: 'spki', format: 'der' }),
    encode(TAG.extensions, sequence(sequence(oid(OID.altName), altNames))),
  )
  const signature = encode(TAG.bitString, Uint8Array.of(0), sign('sha256', content, privateKey))
  return {
    cert: new X509Certificate(sequence(content, algorithm, signature)).toString(),
    key: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
  }
}
