import type { Issue } from '../../base/errors.ts'
import { issueAt, type SourceText } from '../../base/text/source.ts'

/** Sections that only a Container Linux Config has. */
const SECTION = /^(etcd|flannel|locksmith|update|networkd|docker):/m
const WRAPPER = '/usr/lib/flatcar/etcd-wrapper'

/**
 * What to say of a document for the older transpiler; undefined for any other. Butane takes it once it has a
 * variant, and leaves its etcd out: so this is all that is said.
 *
 * Source: container-linux-config-transpiler 0.9, doc/configuration.md.
 */
export function olderTranspiler(source: SourceText): Issue | undefined {
  const { text } = source
  const section = SECTION.exec(text)
  if (section === null || /^variant:/m.test(text)) return undefined
  const line = text.slice(0, section.index).split('\n').length
  const message = 'This is a Container Linux Config, for the transpiler `ct`'
  return issueAt(
    source,
    { line, column: 1 },
    {
      code: 'BUTANE_OLDER_TRANSPILER',
      message: `${message}: Butane has no section "${section[1]}".`,
      hint: hintFor(text),
    },
  )
}

function hintFor(text: string): string {
  const flags = flagsOf(text)
  const command = `"ExecStart=${[WRAPPER, ...flags].join(' ')}"`
  const etcd = `write a drop-in of etcd-member.service with "ExecStart=" and ${command}`
  const enabled = /^\s+(- )?enable:/m.test(text) ? ', and "enabled" for "enable"' : ''
  return `Begin with "variant: flatcar" and "version: 1.0.0", ${etcd}${enabled}.`
}

/** The settings of the section about etcd as flags. Source: the same, config/types/etcd.go. */
function flagsOf(text: string): readonly string[] {
  const [, body = ''] = /^etcd:[ \t]*\n((?:[ \t]+.*\n?|\n)*)/m.exec(text) ?? []
  return [...body.matchAll(/^[ \t]+([a-z_]+):[ \t]*["']?([^"'\n]*?)["']?[ \t]*$/gm)]
    .filter(([, key]) => key !== 'version')
    .map(([, key = '', value]) => `--${key.replaceAll('_', '-')}=${value}`)
}
