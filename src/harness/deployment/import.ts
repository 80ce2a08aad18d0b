import { throwIssue } from '../../base/errors.ts'
import type { SourceText } from '../../base/text/source.ts'
import {
  type Deployment,
  type ImportOptions,
  type Member,
  mergeDeployments,
  throwNotUnderstood,
} from './deployment.ts'
import { detectFormat, type FileFormat } from './formats.ts'
import { throwShell } from './importers/command.ts'
import { importCompose } from './importers/compose.ts'
import { findLine } from './importers/environment.ts'
import { findBrokenCommands, importHostFiles } from './importers/host.ts'
import { importKubernetes } from './importers/kubernetes.ts'
import { importUserData } from './importers/user-data.ts'
import { getSetting } from './settings.ts'

/**
 * Imports the files of one cluster.
 * @throws {SimError} DEPLOYMENT_NOT_UNDERSTOOD, DEPLOYMENT_NO_ETCD, `YAML_*` and `TEXT_*`.
 */
export function importDeployment(
  sources: readonly SourceText[],
  options: ImportOptions,
): Deployment {
  for (const source of sources) validateFormat(source)
  const referenced = new Set<string>()
  const readRelative: ImportOptions['readRelative'] = (from, path) => {
    const source = options.readRelative(from, path)
    if (source !== undefined) referenced.add(source.file)
    return source
  }
  const ofFormat = (...formats: readonly FileFormat[]) =>
    sources.filter(
      ({ file, text }) => formats.includes(detectFormat(text)) && !referenced.has(file),
    )
  // Import Compose files first, so that the files they refer to are not imported as separate
  // members.
  const composed = ofFormat('compose').map((source) =>
    importCompose(source, { ...options, readRelative }),
  )
  const deployment = mergeDeployments([
    ...composed,
    importKubernetes(ofFormat('kubernetes')),
    { obstacles: ofFormat('systemd unit').flatMap(findBrokenCommands) },
    importHostFiles({
      units: ofFormat('systemd unit'),
      environments: ofFormat('environment file'),
      configs: ofFormat('etcd configuration'),
    }),
    ...ofFormat('user-data', 'butane').map((source) =>
      importUserData(source, sources.length === 1),
    ),
  ])
  for (const member of deployment.members) rejectIpv6(member)
  if (deployment.members.length > 0) return deployment
  return throwIssue({
    code: 'DEPLOYMENT_NO_ETCD',
    message: `Nothing in ${sources.map(({ file }) => file).join(', ')} runs the etcd server.`,
    hint: 'Pass a file that has an etcd image or runs the etcd command.',
  })
}

/**
 * Rejects a member that uses an IPv6 address other than the wildcard or loopback, because simulated
 * machines have none.
 */
function rejectIpv6(member: Member): void {
  for (const flag of [
    'listen-peer-urls',
    'listen-client-urls',
    'initial-advertise-peer-urls',
    'initial-cluster',
  ]) {
    const setting = getSetting(member, flag)
    if (setting === undefined || !/\/\/\[(?!::1?\])[\da-f]*:/i.test(setting.text)) continue
    throwNotUnderstood(
      setting.at,
      'IPv6 addresses are not simulated.',
      'Replace them with IPv4 addresses or host names in a copy of the file.',
    )
  }
}

/** Helm, Jinja and ERB tags, and Terraform's `${var.name}`. Does not match Docker's `--format {{.ID}}`. */
const TEMPLATE_TAG =
  /(?<!(?:--format|-f)[= ]["']?)\{\{[-\s]*[\w.$]|\{%|<%=|\$\{(?:var|local|each|count)\./

function validateFormat(source: SourceText): void {
  const start = { source, line: 1 }
  const format = detectFormat(source.text)
  if (format === 'shell script') throwShell(start)
  if (format === 'log')
    throwNotUnderstood(
      start,
      'This is a log.',
      'Pass logs to `etcdsim diagnose` without other files.',
    )
  const tag = findLine(source, (line) => TEMPLATE_TAG.test(line))
  // Helm's rendered output has a `# Source:` comment for each object. Braces that remain in such a
  // file are not Helm tags, but are meant for another program.
  if (tag !== undefined && !/^# Source: /m.test(source.text)) {
    throwNotUnderstood(
      tag,
      'This file is a template, and etcdsim does not interpret templates.',
      'Pass the rendered file, such as the output of `helm template`.',
    )
  }
  if (format === 'scenario')
    throwNotUnderstood(start, 'A scenario describes a whole cluster.', 'Pass it on its own.')
  if (format === 'unknown') {
    throwNotUnderstood(
      start,
      'The format of this file is not recognized.',
      'Pass a Compose file, a Kubernetes manifest, a systemd unit, a file of ETCD_* variables, an etcd configuration file, cloud-config, Butane, a scenario or a log of etcd.',
    )
  }
}
