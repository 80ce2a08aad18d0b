import type { Issue } from '../../base/errors.ts'
import { issueAt, type SourceText } from '../../base/text/source.ts'

/** Sections that only a Container Linux Config has. */
const SECTION = /^(etcd|flannel|locksmith|update|networkd|docker):/m
const WRAPPER = '/usr/lib/flatcar/etcd-wrapper'

/**
 * Returns an issue if the document is a Container Linux Config, the predecessor of Butane. No other
 * issue should then be reported: with a variant added, Butane would accept the document but ignore
 * its etcd section.
 *
 * Source: container-linux-config-transpiler 0.9, doc/configuration.md.
 */
export function detectContainerLinuxConfig(source: SourceText): Issue | undefined {
  const { text } = source
  const section = SECTION.exec(text)
  if (section === null || /^variant:/m.test(text)) return undefined
  const line = text.slice(0, section.index).split('\n').length
  const message = 'This is a Container Linux Config (for the `ct` transpiler), not a Butane config'
  return issueAt(
    source,
    { line, column: 1 },
    {
      code: 'BUTANE_CONTAINER_LINUX_CONFIG',
      message: `${message}. Butane has no "${section[1]}" section.`,
      hint: hintFor(text),
    },
  )
}

function hintFor(text: string): string {
  const flags = etcdSectionToFlags(text)
  const command = `"ExecStart=${[WRAPPER, ...flags].join(' ')}"`
  const etcd = `add a drop-in for etcd-member.service with "ExecStart=" and ${command}`
  const enabled = /^\s+(- )?enable:/m.test(text) ? '. Rename "enable" to "enabled"' : ''
  return `Start with "variant: flatcar" and "version: 1.0.0", then ${etcd}${enabled}.`
}

/**
 * Converts the `etcd` section to flags. Source: container-linux-config-transpiler 0.9,
 * config/types/etcd.go.
 */
function etcdSectionToFlags(text: string): readonly string[] {
  const [, body = ''] = /^etcd:[ \t]*\n((?:[ \t]+.*\n?|\n)*)/m.exec(text) ?? []
  return [...body.matchAll(/^[ \t]+([a-z_]+):[ \t]*["']?([^"'\n]*?)["']?[ \t]*$/gm)]
    .filter(([, key]) => key !== 'version')
    .map(([, key = '', value]) => `--${key.replaceAll('_', '-')}=${value}`)
}
