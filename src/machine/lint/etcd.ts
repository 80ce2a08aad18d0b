import { isLocalAddress, isLoopbackAddress } from '../../base/address.ts'
import { parseRequestUri, splitHostPort } from '../../base/go/url.ts'
import type { GoYamlNode } from '../../base/go/yaml-node.ts'
import { followAlias } from '../../base/go/yaml-value.ts'
import { lintWarning } from './messages.ts'
import { type LintContext, mapEntries, mapValue, reportIssue, scalarText } from './node.ts'

/** The public discovery service, whose tokens are 32 hexadecimal digits. */
const PUBLIC_SERVICE = /^https?:\/\/discovery\.etcd\.io(?::\d+)?\/(.*)$/

/** Options that let etcd find its cluster without a discovery URL. */
const DISCOVERY_ALTERNATIVES = [
  'peers',
  'peers_file',
  'initial_cluster',
  'discovery_srv',
  'proxy',
] as const

/**
 * Checks `coreos.etcd` and `coreos.etcd2` for settings that are accepted but prevent a cluster from
 * forming.
 */
export function lintEtcd(lint: LintContext): void {
  const coreos = mapValue(lint, lint.document.root ?? undefined, 'coreos')
  const etcd2 = mapValue(lint, coreos, 'etcd2')
  if (etcd2 !== undefined && followAlias(lint.document, etcd2)?.kind === 'map') {
    lintDiscovery(lint, etcd2)
    lintPeerUrls(lint, etcd2)
  }
  const etcd = mapValue(lint, coreos, 'etcd')
  if (etcd === undefined || followAlias(lint.document, etcd)?.kind !== 'map') return
  lintDiscovery(lint, etcd)
  for (const { written, value } of mapEntries(lint, etcd)) lintQuoting(lint, written, value)
  for (const name of ['addr', 'peer_addr', 'bind_addr', 'peer_bind_addr']) {
    lintAddress(lint, mapValue(lint, etcd, name), name.replaceAll('_', '-'))
  }
  lintAdvertisedAddresses(lint, etcd)
}

function lintDiscovery(lint: LintContext, etcd: GoYamlNode): void {
  const discovery = mapValue(lint, etcd, 'discovery')
  const text = scalarText(lint, discovery)
  if (discovery === undefined || text === undefined || text === '') {
    if (
      DISCOVERY_ALTERNATIVES.some(
        (option) => (scalarText(lint, mapValue(lint, etcd, option)) ?? '') !== '',
      )
    )
      return
    reportIssue(lint, (discovery ?? etcd).at, lintWarning('NO_DISCOVERY', {}))
    return
  }
  const problem = validateDiscoveryUrl(text)
  if (problem !== undefined) reportIssue(lint, discovery.at, problem)
}

function validateDiscoveryUrl(text: string) {
  if (/<[^>]*>/.test(text)) {
    return lintWarning('TOKEN_PLACEHOLDER', { source: 'option', value: text })
  }
  const isUrl = parseRequestUri(text).kind === 'url'
  if (!isUrl || !/^https?:\/\/[^/]/.test(text)) {
    return lintWarning('DISCOVERY_URL', { value: text })
  }
  const token = PUBLIC_SERVICE.exec(text)?.[1]
  if (token === undefined || /^[0-9a-f]{32}\/?$/.test(token)) return undefined
  return lintWarning('TOKEN_SHAPE', { value: token })
}

/** Warns about loopback peer URLs in an etcd 2 section that uses discovery. */
function lintPeerUrls(lint: LintContext, etcd2: GoYamlNode): void {
  if ((scalarText(lint, mapValue(lint, etcd2, 'discovery')) ?? '') === '') return
  for (const option of ['initial-advertise-peer-urls', 'listen-peer-urls']) {
    const value = mapValue(lint, etcd2, option.replaceAll('-', '_'))
    const text = scalarText(lint, value) ?? ''
    const isLoopback = text.split(',').every((url) => isLoopbackAddress(url.trim()))
    if (value === undefined || !isLoopback) continue
    reportIssue(
      lint,
      value.at,
      lintWarning('LOOPBACK_ADDRESS', {
        source: 'option',
        option,
        value: text,
        replacement: 'http://$private_ipv4:2380',
      }),
    )
  }
}

/**
 * Checks that the advertised addresses are reachable from other machines. The default, 127.0.0.1,
 * is not.
 */
function lintAdvertisedAddresses(lint: LintContext, etcd: GoYamlNode): void {
  const missing: string[] = []
  for (const option of ['addr', 'peer-addr']) {
    const value = mapValue(lint, etcd, option.replace('-', '_'))
    const text = scalarText(lint, value) ?? ''
    if (text === '' || value === undefined) missing.push(option)
    else if (isLocalAddress(splitHostPort(text)?.host ?? '')) {
      reportIssue(
        lint,
        value.at,
        lintWarning('LOOPBACK_ADDRESS', {
          source: 'option',
          option,
          value: text,
          replacement: suggestAddress(option),
        }),
      )
    }
  }
  if (missing.length === 0) return
  reportIssue(
    lint,
    etcd.at,
    lintWarning('LOOPBACK_ADDRESS', {
      source: 'default',
      options: missing,
      replacements: missing.map(suggestAddress),
    }),
  )
}

const suggestAddress = (option: string): string =>
  `$private_ipv4:${option.startsWith('peer') ? 7001 : 4001}`

/**
 * Warns about `"` and `%`, which are special to systemd and are copied into the drop-in unescaped.
 */
function lintQuoting(lint: LintContext, option: string, node: GoYamlNode): void {
  const special = /["%]/.exec(scalarText(lint, node) ?? '')?.[0]
  if (special === undefined) return
  reportIssue(lint, node.at, lintWarning('QUOTE_IN_OPTION', { option, character: special }))
}

function lintAddress(lint: LintContext, node: GoYamlNode | undefined, option: string): void {
  const text = scalarText(lint, node)
  if (node === undefined || text === undefined || text === '') return
  const substituted = text.replaceAll(/\$(?:private|public)_ipv[46]/g, '10.10.10.1')
  // A bind address may omit the port; it defaults to that of the advertised address.
  const isBindAddress = option.endsWith('bind-addr')
  const address = { option, value: text, replacement: suggestAddress(option) }
  if (/^[a-z]+:\/\//.test(text)) {
    reportIssue(lint, node.at, lintWarning('ADDRESS_WITH_SCHEME', address))
  } else if (/\$/.test(substituted)) {
    reportIssue(lint, node.at, lintWarning('UNKNOWN_VARIABLE', { source: 'option', ...address }))
  } else if (splitHostPort(substituted)?.host === '') {
    reportIssue(
      lint,
      node.at,
      lintWarning(
        'ADDRESS_WITHOUT_HOST',
        isBindAddress ? { ...address, replacement: '0.0.0.0' } : address,
      ),
    )
  } else if (splitHostPort(substituted) === undefined && !isBindAddress) {
    reportIssue(lint, node.at, lintWarning('ADDRESS_WITHOUT_PORT', address))
  }
}
