// Recognizes the files that `validate` cannot check.

import type { Issue } from '../../../base/errors.ts'
import { isUtf16, UTF16_ISSUE } from '../../../base/text/encoding.ts'
import { detectDocumentKind } from '../../../harness/scenario/lint-document.ts'
import { looksLikeIgnition } from '../../../machine/cloudinit/user-data.ts'
import { isTraceFile } from '../saved-trace.ts'

/** Other files that configure etcd. YAML formats come first, because they may embed the others. */
const OTHER_FORMATS: readonly (readonly [name: string, signature: RegExp])[] = [
  ['a Kubernetes manifest', /(^|[{,])[ \t]*"?apiVersion"?\s*:/m],
  ['a Compose file', /^services\s*:|"services"\s*:\s*\{|^[ \t]+image:/m],
  ['a systemd unit', /^[ \t]*\[(Unit|Service|Container)\]/m],
  ['an environment file', /^[ \t]*(export\s+)?ETCD_\w+\s*=/m],
  [
    'an etcd configuration file',
    /(^|")(data-dir|[a-z-]+-(peer|client)-urls|initial-cluster[a-z-]*)"?\s*:/m,
  ],
]

/** Matches a script, or a cloud-config even if its header is missing or misspelt. */
const USER_DATA_SIGNATURE =
  /^#!|^\W{0,9}cloud.?config|^(coreos|write[_-]files|ssh[_-]authorized[_-]keys|users|hostname)\s*:/im

/** Returns an error for a file that the linter would mistake for a scenario or a cloud-config. */
export function checkFormat(file: string, raw: string): Issue | undefined {
  if (isTraceFile(file))
    return describeUnsupported(file, 'a trace', 'To read it, pass it to `walk` or `playground`.')
  if (isUtf16(raw)) return { severity: 'error', ...UTF16_ISSUE, file }
  if (detectDocumentKind(raw) !== 'user-data') return undefined
  if (looksLikeIgnition(raw) || USER_DATA_SIGNATURE.test(raw)) return undefined
  // The linter has its own messages for empty and compressed user-data.
  if (raw.trim() === '' || raw.startsWith('\x1f\x8b')) return undefined
  const [format = 'another kind of file'] =
    OTHER_FORMATS.find(([, signature]) => signature.test(raw)) ?? []
  const hint =
    'To test its etcd flags, put them in a scenario: `cluster: { size: 3, flags: [...] }`.'
  return describeUnsupported(file, format, hint)
}

function describeUnsupported(file: string, format: string, hint: string): Issue {
  return {
    severity: 'error',
    code: 'FILE_UNSUPPORTED_FORMAT',
    file,
    message: `This looks like ${format}, but only scenarios and user-data (cloud-config, Butane or Ignition) can be validated.`,
    hint,
  }
}
