// Finds where the deployment files configure each member, so that a fix can edit them.

import { createSourceText, type SourceText } from '../../base/text/source.ts'
import { normalizeText } from '../run/fixes/diff.ts'
import { type ClusterText, expandAddresses, type Section } from '../run/fixes/edit-files.ts'
import { toFileSection } from '../run/fixes/scenario-text.ts'
import type { Scenario } from '../scenario/scenario.ts'
import type { Position } from './deployment.ts'
import { getSetting } from './settings.ts'
import { type PlacedMember, restoreAddresses, type Topology } from './topology.ts'

export function locateInDeployment(
  topology: Topology,
  { machines }: Scenario,
  readOriginal: (file: string) => string,
): ClusterText {
  const read = (file: string) => normalizeText(readOriginal(file))
  return {
    read,
    restoreAddresses: (text) => restoreAddresses(text, topology),
    locate(name) {
      const member = topology.members.find((own) => own.name === name)
      if (member === undefined || member.platform.kind === 'assumed') return undefined
      if (member.platform.kind !== 'user-data') {
        const expand = (flag: string, written: string) => getSetting(member, flag)?.text ?? written
        return { sections: listSections(member, read), expand }
      }
      const { privateIpv4 = '', publicIpv4 } = machines.find((own) => own.name === name) ?? {}
      return {
        sections: [],
        userData: toFileSection(member.at.source.file, read),
        expand: (_, written) => expandAddresses(written, [privateIpv4, publicIpv4 ?? privateIpv4]),
      }
    },
  }
}

/**
 * Returns the parts of the files that configure a member. A `Position` may refer to an excerpt of a
 * file, so only its file name and line number are used.
 */
function listSections(member: PlacedMember, read: ClusterText['read']): readonly Section[] {
  const toSection = ({ file }: SourceText, first: number, last: number): Section => {
    const { text, lineStarts } = createSourceText(file, read(file))
    return { file, from: lineStarts[first - 1] ?? 0, to: lineStarts[last] ?? text.length }
  }
  if (member.configFile !== null) {
    const { source } = member.configFile
    const lines = source.text.trimEnd().split('\n')
    const first = lines.findIndex((line) => line !== '') + 1
    return [{ ...toSection(source, first, lines.length), hasKeys: true }]
  }
  const positions = [...member.env.values(), ...member.args].map(({ at }) => at)
  // The files of a host describe only one member, but a YAML file may describe several.
  const toOwnSection = ({ source, line }: Position): Section =>
    member.platform.kind === 'systemd'
      ? toSection(source, 1, Infinity)
      : toSection(source, line, line)
  return positions.map(toOwnSection)
}
