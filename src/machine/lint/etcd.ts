import { parseRequestUri, splitHostPort } from '../../base/go/url.ts'
import type { LibyamlNode } from '../../base/go/yaml-node.ts'
import { followAlias } from '../../base/go/yaml-value.ts'
import { quoteShort } from '../../base/text/source.ts'
import { entriesOf, type Lint, note, textAt, valueAt } from './node.ts'

/** The public service hands out tokens of 32 hexadecimal digits. */
const PUBLIC_SERVICE = /^https?:\/\/discovery\.etcd\.io(?::\d+)?\/(.*)$/
const EXAMPLE = 'https://discovery.etcd.io/506f6c1bc729377252232a0121247119'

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
    note(lint, (discovery ?? etcd).at, {
      severity: 'warning',
      code: 'NO_DISCOVERY',
      message:
        'No discovery URL is given: every machine that boots with this founds a cluster of its own.',
      hint: `Add \`discovery: ${EXAMPLE}\` with a fresh token.`,
    })
    return
  }
  const problem = discoveryProblem(text)
  if (problem !== undefined) note(lint, discovery.at, problem)
}

function discoveryProblem(text: string) {
  const shown = quoteShort(text)
  if (/<[^>]*>/.test(text)) {
    return {
      severity: 'warning',
      code: 'TOKEN_PLACEHOLDER',
      message: `The discovery URL still holds the placeholder of the documentation: ${shown}.`,
      hint: 'Put a fresh token in its place; `curl https://discovery.etcd.io/new` gives one.',
    } as const
  }
  const isUrl = parseRequestUri(text).kind === 'url'
  if (!isUrl || !/^https?:\/\/[^/]/.test(text)) {
    return {
      severity: 'warning',
      code: 'DISCOVERY_URL',
      message: `The discovery URL ${shown} is no URL with a scheme and a host: etcd cannot ask it.`,
      hint: `Write it as in ${EXAMPLE}.`,
    } as const
  }
  const token = PUBLIC_SERVICE.exec(text)?.[1]
  if (token === undefined || /^[0-9a-f]{32}\/?$/.test(token)) return undefined
  return {
    severity: 'warning',
    code: 'TOKEN_SHAPE',
    message: `${quoteShort(token)} is no token of the public service: those are 32 digits from 0-9 and a-f.`,
    hint: `Write it as in ${EXAMPLE}.`,
  } as const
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
    note(lint, value.at, {
      severity: 'warning',
      code: 'LOOPBACK_ADDRESS',
      message: option.startsWith('listen')
        ? `etcd listens for the other members on ${quoteShort(text)}, where only its own machine can call it.`
        : `Other machines are told to find this one at ${quoteShort(text)}, which leads each of them to itself.`,
      hint: `Write \`${option}: http://$private_ipv4:2380\`.`,
    })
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
      note(lint, value.at, {
        severity: 'warning',
        code: 'LOOPBACK_ADDRESS',
        message: `Other machines are told to find this one at ${quoteShort(text)}, which leads each of them to itself.`,
        hint: `Write \`${option}: ${reachable(option)}\`.`,
      })
    }
  }
  if (missing.length === 0) return
  note(lint, etcd.at, {
    severity: 'warning',
    code: 'LOOPBACK_ADDRESS',
    message: `Without ${missing.map((option) => `"${option}"`).join(' and ')} this machine gives out 127.0.0.1, where no other machine finds it.`,
    hint: `Add ${missing.map((option) => `\`${option}: ${reachable(option)}\``).join(' and ')}.`,
  })
}

const reachable = (option: string): string =>
  `$private_ipv4:${option.startsWith('peer') ? 7001 : 4001}`

/** Values go into the drop-in as they are: what systemd takes for its own there is not escaped. */
function lintQuoting(lint: Lint, option: string, node: LibyamlNode): void {
  const odd = /["%]/.exec(textAt(lint, node) ?? '')?.[0]
  if (odd === undefined) return
  note(lint, node.at, {
    severity: 'warning',
    code: 'QUOTE_IN_OPTION',
    message:
      odd === '"'
        ? `The quote in the value of "${option}" ends it in the generated drop-in: systemd ignores the line.`
        : `The "%" in the value of "${option}" begins a specifier of systemd, such as %m for the machine id.`,
    hint: odd === '"' ? 'Leave it out.' : 'Write "%%" if a percent sign is meant.',
  })
}

function lintAddress(lint: Lint, node: LibyamlNode | undefined, option: string): void {
  const text = textAt(lint, node)
  if (node === undefined || text === undefined || text === '') return
  const filled = text.replaceAll(/\$(?:private|public)_ipv[46]/g, '10.10.10.1')
  // Where it listens, the port of the advertised address is taken.
  const isBound = option.endsWith('bind-addr')
  const example = `Write \`${option}: ${reachable(option)}\`.`
  if (/^[a-z]+:\/\//.test(text)) {
    note(lint, node.at, {
      severity: 'warning',
      code: 'ADDRESS_WITH_SCHEME',
      message: `The value of "${option}" is host and port; with the scheme in ${quoteShort(text)} etcd 0.4 does not start.`,
      hint: example,
    })
  } else if (/\$/.test(filled)) {
    note(lint, node.at, {
      severity: 'warning',
      code: 'UNKNOWN_VARIABLE',
      message: `${quoteShort(text)} holds a variable that is not replaced; only $private_ipv4, $public_ipv4 and their ipv6 are.`,
      hint: example,
    })
  } else if (splitHostPort(filled)?.host === '') {
    note(lint, node.at, {
      severity: 'warning',
      code: 'ADDRESS_WITHOUT_HOST',
      message: isBound
        ? `The value of "${option}" has a port and no host: with ${quoteShort(text)} etcd 0.4 does not start.`
        : `The value of "${option}" has a port and no host: ${quoteShort(text)} is no address that others can call.`,
      hint: isBound ? `Write \`${option}: 0.0.0.0\`.` : example,
    })
  } else if (splitHostPort(filled) === undefined && !isBound) {
    note(lint, node.at, {
      severity: 'warning',
      code: 'ADDRESS_WITHOUT_PORT',
      message: `The value of "${option}" must be host and port; ${quoteShort(text)} is not, and etcd 0.4 does not start.`,
      hint: example,
    })
  }
}
