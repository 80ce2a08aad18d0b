// The answer to a what-if: how a changed run differs from the original, and what stood in the way of
// its requests. The playground and `walk --without` show the same sentences.

import { hasSucceeded } from '../../analysis/requests/outcome.ts'
import { hostOf } from '../../base/address.ts'
import { capitalize } from '../../base/text/capitalize.ts'
import { formatNameList } from '../../base/text/name-list.ts'
import { ms, type SimTime } from '../../base/time.ts'
import { clusterStatus } from '../../sim/host/cluster-status.ts'
import { withoutTrigger } from '../../world/actions/triggers.ts'
import { clusterVoters, holdMajority } from '../../world/voters.ts'
import { formatTimeMs } from '../engine/assertions/actual.ts'
import { rewind } from '../engine/rewind.ts'
import type { Simulation } from '../engine/simulation.ts'
import { describeDifference, describeRequest, type RunOutcome, readOutcome } from './outcome.ts'
import { describeIdleSteps, listSkippedSteps } from './skipped-steps.ts'
import { isUncommittedWrite, type KeyChange, listKeyChanges, type Write } from './writes.ts'

/** Each obstacle costs a repetition of the run up to its request. */
const MAX_OBSTACLES = 4

/** A request that has not ended after this time has met its obstacle. */
const PROMPT_US = ms(100)

export const NO_DIFFERENCE =
  "The results of the scenario's requests, the stored values and the members are as in the original run."

/** Returns the differences between two runs that have ended, first those of the cluster. Never empty. */
export function describeWhatIf(original: Simulation, changed: Simulation): readonly string[] {
  const outcome = readWithObstacles(changed)
  // An added step prolongs the run, which by itself must not count as a longer outage.
  const before = { ...readWithObstacles(original), endedAt: outcome.endedAt }
  const difference = describeDifference(before, outcome)
  const skipped = listSkippedSteps(original, changed)
  const unskipped = before.requests.filter(({ id }) => !skipped.some(({ ids }) => ids.includes(id)))
  const [listed, listedBefore] = [formatRegistry(changed), formatRegistry(original)]
  const kept = listStepIds(changed)
  const removed = listStepIds(original).filter((id) => !kept.includes(id))
  const sentences = [
    ...skipped.map(({ text }) => text),
    ...difference.requests,
    ...describeOtherRequests({ ...before, requests: unskipped }, outcome, removed),
    ...difference.details,
    ...(listed === listedBefore
      ? []
      : [
          `At the end, the discovery registry lists ${listed}. In the original run, it lists ${listedBefore}.`,
        ]),
  ]
  const added = outcome.requests.filter(({ id }) => !before.requests.some((one) => one.id === id))
  const writers = listKeyChanges(changed).flatMap(({ sources }) =>
    sources.map((one) => one.outcome.action.id),
  )
  const isSame = difference.cluster.length + sentences.length === 0
  // A request that waits or writes changes the course of a run, even if the run ends as usual.
  const notable = added.filter(
    ({ id, obstacle, sentAt, endedAt }) =>
      obstacle !== undefined ||
      (isSame && (writers.includes(id) || (endedAt ?? Infinity) - sentAt > PROMPT_US)),
  )
  return [
    ...difference.cluster,
    ...notable.map(describeRequest),
    ...(isSame ? [NO_DIFFERENCE] : sentences),
    ...describeIdleSteps(original, changed),
  ]
}

const listStepIds = ({ steps }: Simulation): readonly string[] =>
  steps
    .flatMap(({ actions }) => actions.map(withoutTrigger))
    .flatMap((action) => ('id' in action ? (action.id ?? []) : []))

/** A step that addresses a role, such as the leader, may reach another machine. */
function describeOtherRequests(
  original: RunOutcome,
  { requests }: RunOutcome,
  removedIds: readonly string[],
): readonly string[] {
  const added = requests.filter(({ id }) => !original.requests.some((one) => one.id === id))
  return original.requests.flatMap(({ id, subject, via, sentAt }) => {
    const other = requests.find((one) => one.id === id)?.via
    if (other === via) return []
    const substitute = other === undefined && added.find((one) => one.subject === subject)
    if (substitute)
      return `${capitalize(subject)} was sent at ${formatTimeMs(substitute.sentAt)} instead of ${formatTimeMs(sentAt)}, by another step.`
    if (removedIds.includes(id)) return `This run leaves out ${subject} at ${formatTimeMs(sentAt)}.`
    return other === undefined
      ? `${capitalize(subject)} was never sent. In the original run, it was sent at ${formatTimeMs(sentAt)}.`
      : `${capitalize(subject)} went to ${other} instead of ${via}, because the scenario chooses that machine by its role.`
  })
}

function formatRegistry(simulation: Simulation): string {
  const hosts = simulation.registry()?.entries.map(({ url }) => hostOf(url))
  return formatNameList([...new Set(hosts)].sort()) || 'no address'
}

function readWithObstacles(simulation: Simulation): RunOutcome {
  const outcome = readOutcome(simulation)
  const failed = outcome.requests.filter(({ state }) => state !== 'succeeded')
  const requests = outcome.requests.map((request) => {
    if (!failed.slice(0, MAX_OBSTACLES).includes(request)) return request
    const at = Math.min(request.sentAt + PROMPT_US, request.endedAt ?? simulation.now)
    const text = findObstacle(simulation, at, request.via)
    return text === undefined ? request : { ...request, obstacle: { at, text } }
  })
  const lost = listLostWrites(listKeyChanges(simulation))
  return {
    ...outcome,
    requests: requests.map((one) =>
      one.state === 'failed' && lost.includes(one.id) ? { ...one, isCommitted: false } : one,
    ),
  }
}

/** Returns the IDs of the writes whose key has since been changed only by acknowledged puts. */
function listLostWrites(changes: readonly KeyChange[]): readonly string[] {
  const writes = changes.flatMap(({ sources }) => sources)
  // An acknowledged put has made a change. If only one can be its own, nothing else made that one.
  const isAuthor = (write: Write) =>
    write.outcome.action.kind === 'etcdctl' &&
    write.changes[0]?.name.startsWith('v3 put') &&
    hasSucceeded(write.outcome) &&
    writes.indexOf(write) === writes.lastIndexOf(write)
  const unexplained = changes.filter(({ sources }) => !sources.some(isAuthor))
  return writes.flatMap(({ outcome: { action, sentAt } }) =>
    isUncommittedWrite(action, sentAt, unexplained) ? action.id : [],
  )
}

/** Returns what kept a machine from serving a client at some time, if the state of the cluster shows it. */
function findObstacle(run: Simulation, at: SimTime, machine: string): string | undefined {
  const then = rewind(run, at)
  if (then.now !== at) return undefined
  const { connectivity } = then.world
  const running = then.members().map((one) => one.machine)
  if (then.machine(machine)?.power === 'off') return `${machine} had no power`
  if (then.machine(machine)?.paused) return `${machine} was paused`
  if (machine !== '' && !running.includes(machine)) return `${machine} was not a running member`
  const { current } = then.world.membership
  if (current.clusterId === null) return 'the cluster had not formed'
  const { leader, following, notFollowing, starting } = clusterStatus(then.members())
  if (starting.some((one) => one.machine === machine))
    return current.members.includes(machine)
      ? `etcd on ${machine} was still starting`
      : `${machine} had not joined the cluster`
  const inRaft = [...following, ...notFollowing].map((one) => one.machine)
  const voters = clusterVoters(current)
  const runningVoters = current.voters.filter((one) => inRaft.includes(one))
  const outage = run.world.availability.outages.find(
    ({ from, until }) => from <= at && at < (until ?? Infinity),
  )
  if (outage?.lacks === 'quorum') {
    if (runningVoters.length === 0) return 'no member was running'
    const group = connectivity.findLargestGroup(runningVoters)
    const count = holdMajority(group, voters) ? 'no majority' : `only ${group.length}`
    return `${count} of the ${voters.count} members could work together`
  }
  const isCut = (one: string) => !connectivity.canHear(machine, one)
  if (runningVoters.includes(machine) && runningVoters.some(isCut)) {
    const reached = runningVoters.filter((one) => !isCut(one))
    if (!holdMajority(reached, voters)) return `${machine} was cut off from the majority`
    if (leader && isCut(leader.machine)) return `${machine} was cut off from the leader`
  }
  return outage && 'the cluster had no leader'
}
