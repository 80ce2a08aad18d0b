import { findKnownMessages } from '../../analysis/diagnosis/log-messages.ts'
import { isButane, looksLikeIgnition } from '../../machine/cloudinit/user-data.ts'

/** The kinds of file that `diagnose` and `validate` tell apart. */
export type FileFormat =
  | 'scenario'
  | 'user-data'
  | 'butane'
  | 'compose'
  | 'kubernetes'
  | 'systemd unit'
  | 'environment file'
  | 'etcd configuration'
  | 'shell script'
  | 'log'
  | 'unknown'

const CONFIG_KEYS =
  /^\s*\{?\s*["']?(data-dir|(listen|advertise|initial-advertise)-(peer|client)-urls|initial-cluster[\w-]*)["']?\s*:/m

/** A line of zap (JSON or console), of capnslog, of etcd 0.4 or of journalctl, with any prefix. */
const LOG_LINE =
  /^[^#\n]{0,200}?(?:"level\\?":\\?"\w+\\?",\\?"ts|\dZ?\t(?:info|warn|error|fatal|panic)\t|:\d\d\.\d+ [CEWNID] \| |\[etcd\] \w{3} +\d|:\d\d\S* \S+ [\w.-]+\[\d+\]: )/m

/**
 * The test that recognizes each format. The first match wins. YAML formats come first, because they
 * may embed any of the others.
 */
const SIGNATURES: readonly (readonly [FileFormat, (text: string) => boolean])[] = [
  ['user-data', (text) => /^\ufeff?#cloud-config/.test(text) || looksLikeIgnition(text)],
  ['shell script', (text) => text.startsWith('#!')],
  ['log', (text) => LOG_LINE.test(text)],
  ['butane', isButane],
  ['kubernetes', (text) => /^\s*\{?\s*"?apiVersion"?\s*:/m.test(text) && /\bkind"?\s*:/.test(text)],
  ['compose', (text) => /^services\s*:|^\s*\{[\s\S]*"services"\s*:\s*\{/m.test(text)],
  [
    'scenario',
    (text) =>
      /^(title|etcd-version|seed|cluster|machines|steps|expect|narration|duration):/m.test(text) ||
      /^\s*(?:#.*\r?\n\s*)*\{[\s\S]*\bduration["']?\s*:/.test(text),
  ],
  // A cloud-config that lacks its header.
  [
    'user-data',
    (text) => /^(coreos|write[_-]files|ssh[_-]authorized[_-]keys|users|hostname)\s*:/m.test(text),
  ],
  // The first Compose format has its services at the top level.
  ['compose', (text) => /^[\w.-]+:\s*\n(?:[ \t].*\n)*?[ \t]+image:/m.test(text)],
  ['systemd unit', (text) => /^\s*\[(Service|Container)\]/m.test(text)],
  ['environment file', (text) => /^\s*(export\s+)?ETCD_\w+\s*=/m.test(text)],
  ['etcd configuration', (text) => CONFIG_KEYS.test(text)],
  // An excerpt of a log, or an error that etcd prints before it has a logger.
  ['log', (text) => findKnownMessages(text).length > 0],
]

/** Recognizes a file by its content. Names such as `etcd.conf` are used for several formats. */
export const detectFormat = (text: string): FileFormat =>
  SIGNATURES.find(([, matches]) => matches(text))?.[0] ?? 'unknown'
