import { parseJsonObject } from '../../base/json.ts'
import { seconds } from '../../base/time.ts'
import { type BuiltInInvariant, type CheckerEvent, createViolation } from './invariant.ts'

const DEFAULTS = { activeSize: 9, removeDelay: 1800 }
const [ADMITTED, NO_MORE_PEERS, EXISTING_PEER_ADDRESS] = [0, 103, 109]

/**
 * etcd 0.4 admits a new member exactly if its peer URL is unused and the cluster is below its active
 * size. A registered name may always join again, even with the peer URL of another member. The
 * leader removes a member by itself only above the active size, or after the remove delay.
 *
 * Source: etcd v0.4.9, server/join_command.go; server/peer_server.go, monitorActiveSize and
 * monitorPeerActivity.
 */
export const activeSizeRespected: BuiltInInvariant<null> = {
  name: 'active-size-respected',
  label: 'a wrong join or removal',
  description:
    'etcd 0.4 admits members up to its active size, and by itself removes only surplus or silent ones.',
  kinds: ['member.join-applied', 'member.removal-proposed'],
  notOn: { '3.x': 'no active size' },
  unit: 'joins and removals',
  create: () => null,
  clone: () => null,
  onEvent(_, record) {
    const { event, machine, seq } = record
    const problem = findJoinProblem(event) ?? findRemovalProblem(event)
    if (problem === undefined || machine === null) return undefined
    return createViolation(record, {
      invariant: 'active-size-respected',
      message: `On ${machine}, ${problem}.`,
      data: { machines: [machine] },
      causes: [seq],
    })
  },
}

function readSetting(config: string, name: keyof typeof DEFAULTS): number {
  const value = parseJsonObject(config || '{}')?.[name]
  return typeof value === 'number' ? value : DEFAULTS[name]
}

function findJoinProblem(event: CheckerEvent['event']): string | undefined {
  if (event.kind !== 'member.join-applied') return undefined
  const { member, isRegistered, size, errorCode } = event
  const activeSize = readSetting(event.config, 'activeSize')
  let expected = ADMITTED
  if (!isRegistered && event.peerUrls.includes(event.peerUrl)) expected = EXISTING_PEER_ADDRESS
  else if (!isRegistered && size + 1 > activeSize) expected = NO_MORE_PEERS
  if (errorCode === expected) return undefined
  const [was, instead] = [errorCode, expected].map((code) =>
    code === ADMITTED ? 'admitted' : `refused (error ${code})`,
  )
  return `${member} was ${was} instead of ${instead}, with ${size} of ${activeSize} members`
}

function findRemovalProblem(event: CheckerEvent['event']): string | undefined {
  if (event.kind !== 'member.removal-proposed') return undefined
  const { member, size, config, silentUs } = event
  if (member === event.name) return 'the leader proposed its own removal'
  if (size > readSetting(config, 'activeSize')) return undefined
  if (silentUs > seconds(readSetting(config, 'removeDelay'))) return undefined
  return `the leader proposed to remove ${member}, which was neither surplus nor silent for the remove delay`
}
