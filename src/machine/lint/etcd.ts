import { parseRequestUri, splitHostPort } from '../../base/go/url.ts'
import type { LibyamlNode } from '../../base/go/yaml-node.ts'
import { followAlias } from '../../base/go/yaml-value.ts'
import { lintWarning } from './messages.ts'
import { entriesOf, type Lint, note, textAt, valueAt } from './node.ts'

/** The public service hands out tokens of 32 hexadecimal digits. */
const PUBLIC_SERVICE = /^https?:\/\/discovery\.etcd\.io(?::\d+)?\/(.*)$/

/** Other ways than a token by which an etcd finds its cluster. */
const OTHER_WAYS = ['peers', 'peers_file', 'initial_cluster', 'discovery_srv', 'proxy'] as const

/** Looks through `coreos: etcd:` for what is applied without a word and yet keeps a cluster from forming. */
export function lintEtcd(lint: Lint): void {
  const coreos = valueAt(lint, lint.document.root ?? undefined, 'coreos')
  const etcd2 = valueAt(lint, coreos, 'etcd2')
  if (etcd2 !== undefined && followAlias(lint.document, etcd2)?.kind === 'map') {
    lintDiscovery(lint, etcd2)
    lintPeerUrls(lint, etcd2)
  }
  const etcd = valueAt(lint, coreos, 'etcd')
  if (etcd === undefined || followAlias(lint.document, etcd)?.kind !== 'map') return
  lintDiscovery(lint, etcd)
  for (const { written, value } of entriesOf(lint, etcd)) lintQuoting(lint, written, value)
  for (const name of ['addr', 'peer_addr', 'bind_addr', 'peer_bind_addr']) {
    lintAddress(lint, valueAt(lint, etcd, name), name.replaceAll('_', '-'))
  }
  lintReach(lint, etcd)
}

function lintDiscovery(lint: Lint, etcd: LibyamlNode): void {
  const discovery = valueAt(lint, etcd, 'discovery')
  const text = textAt(lint, discovery)
  if (discovery === undefined || text === undefined || text === '') {
    if (OTHER_WAYS.some((way) => (textAt(lint, valueAt(lint, etcd, way)) ?? '') !== '')) return
    note(lint, (discovery ?? etcd).at, lintWarning('NO_DISCOVERY', {}))
    return
  }
  const problem = discoveryProblem(text)
  if (problem !== undefined) note(lint, discovery.at, problem)
}

function discoveryProblem(text: string) {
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

/** Addresses that mean the machine itself to whoever calls them. */
const LOOPBACK = /^(127\.\d+\.\d+\.\d+|localhost|0\.0\.0\.0|\[?::1?\]?)$/

/** Etcd 2: where other members are to call, and where they are heard. */
function lintPeerUrls(lint: Lint, etcd2: LibyamlNode): void {
  if ((textAt(lint, valueAt(lint, etcd2, 'discovery')) ?? '') === '') return
  for (const option of ['initial-advertise-peer-urls', 'listen-peer-urls']) {
    const value = valueAt(lint, etcd2, option.replaceAll('-', '_'))
    const text = textAt(lint, value) ?? ''
    const isHidden = text
      .split(',')
      .every((url) => /^https?:\/\/(?:127\.|localhost\b|\[::1\])/.test(url.trim()))
    if (value === undefined || !isHidden) continue
    note(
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

/** What a machine gives out must lead to it from others; the default does not. */
function lintReach(lint: Lint, etcd: LibyamlNode): void {
  const missing: string[] = []
  for (const option of ['addr', 'peer-addr']) {
    const value = valueAt(lint, etcd, option.replace('-', '_'))
    const text = textAt(lint, value) ?? ''
    if (text === '' || value === undefined) missing.push(option)
    else if (LOOPBACK.test(splitHostPort(text)?.host ?? '')) {
      note(
        lint,
        value.at,
        lintWarning('LOOPBACK_ADDRESS', {
          source: 'option',
          option,
          value: text,
          replacement: reachable(option),
        }),
      )
    }
  }
  if (missing.length === 0) return
  note(
    lint,
    etcd.at,
    lintWarning('LOOPBACK_ADDRESS', {
      source: 'default',
      options: missing,
      replacements: missing.map(reachable),
    }),
  )
}

const reachable = (option: string): string =>
  `$private_ipv4:${option.startsWith('peer') ? 7001 : 4001}`

/** Values go into the drop-in as they are: what systemd takes for its own there is not escaped. */
function lintQuoting(lint: Lint, option: string, node: LibyamlNode): void {
  const odd = /["%]/.exec(textAt(lint, node) ?? '')?.[0]
  if (odd === undefined) return
  note(lint, node.at, lintWarning('QUOTE_IN_OPTION', { option, character: odd }))
}

function lintAddress(lint: Lint, node: LibyamlNode | undefined, option: string): void {
  const text = textAt(lint, node)
  if (node === undefined || text === undefined || text === '') return
  const filled = text.replaceAll(/\$(?:private|public)_ipv[46]/g, '10.10.10.1')
  // Where it listens, the port of the advertised address is taken.
  const isBound = option.endsWith('bind-addr')
  const address = { option, value: text, replacement: reachable(option) }
  if (/^[a-z]+:\/\//.test(text)) {
    note(lint, node.at, lintWarning('ADDRESS_WITH_SCHEME', address))
  } else if (/\$/.test(filled)) {
    note(lint, node.at, lintWarning('UNKNOWN_VARIABLE', { source: 'option', ...address }))
  } else if (splitHostPort(filled)?.host === '') {
    note(
      lint,
      node.at,
      lintWarning(
        'ADDRESS_WITHOUT_HOST',
        isBound ? { ...address, replacement: '0.0.0.0' } : address,
      ),
    )
  } else if (splitHostPort(filled) === undefined && !isBound) {
    note(lint, node.at, lintWarning('ADDRESS_WITHOUT_PORT', address))
  }
}
