import type { TraceEvent, TraceRecord } from '../../world/runtime/trace-record.ts'
import type { BoundStep, Narration } from './narration.ts'

/** An upstream document that the built-in walkthroughs follow. */
export type DocumentName = 'CoreOS cluster discovery' | 'Flatcar cluster discovery'

/** A statement from an upstream document, compared with what etcd actually does. */
export interface DocComparison {
  readonly document: DocumentName
  readonly section: string
  /** The step number in the document or, in an unnumbered section, the statement's position. */
  readonly step: number
  /**
   * Returns true if the event demonstrates the statement. Set for unnumbered sections only; in the
   * numbered section, narration steps are matched by number.
   */
  readonly isShownBy?: (event: TraceEvent) => boolean
  /** The statement, paraphrased. */
  readonly statement: string
  /** The actual behaviour of etcd 0.4.9. */
  readonly actual: string
  /** True if etcd behaves as documented, so `actual` only adds detail. */
  readonly isConfirmed?: boolean
}

/** A note printed under a narration step. */
export interface StepNote {
  readonly label: string
  readonly text: string
  /** True if the note contradicts the document. */
  readonly isCorrection?: boolean
}

type Statement = Omit<DocComparison, 'document' | 'section'>

const TIMELINE: readonly Statement[] = [
  {
    step: 1,
    statement: 'All machines boot with the same user-data.',
    isConfirmed: true,
    actual:
      'True. Only names and addresses differ. The first machine to create "_state" becomes the leader.',
  },
  {
    step: 2,
    statement:
      'The first machine requests information about the cluster, then submits its peer address.',
    actual:
      'The order is reversed: it registers its peer address first (a full URL with a TTL of 604800 s), then tries to create "_state". The machine that bootstraps the cluster never reads the list of peers.',
  },
  {
    step: 3,
    statement:
      'No state is recorded yet, so the first machine becomes the leader and records the state as "started".',
    actual:
      'This is one atomic create, which fails if the key exists: the machine that creates "_state" becomes the leader. Only the word "started" is stored, not the leader\'s name, and there is no election for term 0.',
  },
  {
    step: 4,
    statement:
      "The second machine submits its peer address and reads back only the first machine's.",
    actual: 'The response contains both peer addresses; the client filters out its own.',
  },
  {
    step: 5,
    statement: 'The second machine connects and becomes a follower.',
    isConfirmed: true,
    actual:
      'True: it sends four requests to port 7001 and is a follower about 10 ms later. It receives the log with the next append.',
  },
  {
    step: 6,
    statement:
      'The third machine picks one peer address and receives the full member list from that peer.',
    actual:
      'It tries the peer addresses in the order of the response, which is partly random, until one works. The join response is only 8 bytes; the member list comes from the replicated log.',
  },
  {
    step: 7,
    statement: 'The cluster is bootstrapped, with one leader and two followers.',
    isConfirmed: true,
    actual: 'True.',
  },
]

const EXISTING: readonly Statement[] = [
  {
    step: 1,
    isShownBy: ({ kind }) => kind === 'discovery.registered',
    statement: 'A machine with the same discovery URL joins an existing cluster automatically.',
    isConfirmed: true,
    actual:
      'True for up to nine active members. Later machines run as standbys, which redirect clients and do not take part in Raft.',
  },
  {
    step: 2,
    isShownBy: ({ kind }) => kind === 'cluster.join-accepted',
    statement:
      'New machines see that a cluster exists and join through one of the registered peer addresses.',
    isConfirmed: true,
    actual:
      'True. The member list holds all members, not just healthy ones: a dead member counts towards the quorum size until it is removed after 30 minutes.',
  },
  {
    step: 3,
    isShownBy: ({ kind }) => kind === 'store.expired' || kind === 'discovery.heartbeat-sent',
    statement: 'Each entry at the discovery URL has a TTL of 7 days.',
    isConfirmed: true,
    actual:
      'True for peer addresses, whose TTL a running etcd refreshes every 21 hours. "_state" never expires.',
  },
  {
    step: 4,
    isShownBy: (event) => event.kind === 'discovery.peers-listed' && event.peers.length > 1,
    statement: 'Stale peer addresses do no harm, since one live peer is enough to join.',
    actual:
      'Mostly true, but each unresponsive peer that is tried first adds a 1.35 s timeout per round.',
  },
  {
    step: 5,
    isShownBy: (event) => event.kind === 'discovery.failed' && event.reason === 'no-peer-listed',
    statement:
      'A discovery URL with no peer addresses represents a dead cluster and no longer works.',
    isConfirmed: true,
    actual:
      'True, but the failing machine registers itself first. The next machine finds that peer address and fails to join through it.',
  },
]

const STALE: readonly Statement[] = [
  {
    step: 1,
    isShownBy: ({ kind }) => kind === 'discovery.state-found',
    statement: 'With a stale token, a new machine assumes that it should join an existing cluster.',
    isConfirmed: true,
    actual: 'True: "_state" exists, so it never bootstraps a cluster.',
  },
  {
    step: 2,
    isShownBy: (event) => event.kind === 'discovery.failed' && event.reason === 'no-peer-answers',
    statement: 'It tries each old peer address, and bootstrapping fails.',
    isConfirmed: true,
    actual:
      'True: three rounds, 2 to 4 s apart, then exit code 1. systemd restarts etcd ten seconds later, and each attempt refreshes the TTL of its own entry.',
  },
  {
    step: 3,
    isShownBy: ({ kind }) => kind === 'cluster.join-failed' || kind === 'cluster.created',
    statement:
      'A full outage looks like a network partition, so starting a new cluster could cause a split-brain.',
    isConfirmed: true,
    actual: 'True. etcd never reports a stale token, because it cannot detect one.',
  },
  {
    step: 4,
    isShownBy: ({ kind }) => kind === 'dial.blocked',
    statement: 'To rule out a firewall, curl each peer address from each machine.',
    isConfirmed: true,
    actual:
      'True. In the log, a DROP rule looks like a dead machine, and a REJECT rule like a machine that is not running etcd.',
  },
]

const INVALID: readonly Statement[] = [
  {
    step: 1,
    isShownBy: ({ kind }) => kind === 'config.rejected',
    statement: 'An invalid cloud-config is not applied.',
    isConfirmed: true,
    actual: 'True, none of it is: no unit file is written and etcd never starts.',
  },
  {
    step: 2,
    isShownBy: ({ kind }) => kind === 'journal.line',
    statement: 'The coreos-cloudinit log shows which line is invalid.',
    actual: 'It shows the line where parsing failed, which may be the line after the error.',
  },
  {
    step: 3,
    isShownBy: ({ kind }) => kind === 'config.warning',
    statement: 'A YAML validator finds the errors in a new cloud-config.',
    actual:
      'Not all of them: a wrong key or type is still valid YAML. The rest of the config is applied, and nothing is logged.',
  },
]

const OVERVIEW: readonly Statement[] = [
  {
    step: 1,
    isShownBy: ({ kind }) => kind === 'config.applied',
    statement: 'A machine only needs a cloud-config with a fresh, unique discovery token.',
    isConfirmed: true,
    actual:
      'True. But the token is not validated: with a placeholder, the discovery service responds with 404 and etcd exits.',
  },
  {
    step: 2,
    isShownBy: ({ kind }) => kind === 'config.warning',
    statement: 'Not all providers support the $private_ipv4 substitution.',
    actual:
      'On those providers it expands to an empty string without a warning, and etcd rejects ":4001" on every start.',
  },
]

const COMMUNICATING: readonly Statement[] = [
  {
    step: 1,
    isShownBy: ({ kind }) => kind === 'discovery.failed',
    statement: 'Discovery does not work without access to the public discovery service.',
    isConfirmed: true,
    actual:
      'True for a new machine: two attempts (0.4 s if refused, 2.4 s if they time out), then exit code 1. systemd restarts etcd ten seconds later.',
  },
  {
    step: 2,
    isShownBy: ({ kind }) => kind === 'cluster.join-accepted',
    statement: 'Such a cluster needs its own discovery service.',
    actual:
      'Only to add new machines. A restarting member logs a warning and uses the peer addresses in its Raft log.',
  },
]

const PEER_ADDRESSES: readonly Statement[] = [
  {
    step: 1,
    isShownBy: ({ kind }) => kind === 'discovery.registered',
    statement: 'Each etcd submits its peer address, which all other peers must be able to reach.',
    isConfirmed: true,
    actual:
      'True. Neither the discovery service nor etcd checks the address before other peers use it.',
  },
  {
    step: 2,
    isShownBy: ({ kind }) => kind === 'dial.blocked',
    statement: 'A private address does not work between two regions.',
    isConfirmed: true,
    actual:
      'True, and the effect depends on the machine. On the first, no other machine can join. On the second, the cluster loses quorum. On the third, that member never receives a log entry.',
  },
]

const OWN_SERVICE: readonly Statement[] = [
  {
    step: 1,
    isShownBy: ({ kind }) => kind === 'discovery.state-created',
    statement:
      'The discovery service stores the result of the first leader election, so two machines cannot both become the initial leader.',
    actual:
      'The service records only that a cluster was started. The machine that atomically creates "_state" bootstraps it.',
  },
  {
    step: 2,
    isShownBy: (event) => event.kind === 'http.responded' && event.status === 307,
    statement: 'A discovery service is just an etcd cluster.',
    isConfirmed: true,
    actual:
      'True: the discovery URL is http://host:4001/v2/keys/ plus any path. Followers redirect writes to the leader, and the client follows the redirect.',
  },
]

const inSection = (section: string, statements: readonly Statement[]): readonly DocComparison[] =>
  statements.map((statement) => ({ document: 'CoreOS cluster discovery', section, ...statement }))

/** All documented statements that walkthroughs refer to. */
export const DOC_COMPARISONS: readonly DocComparison[] = [
  ...inSection('New Clusters', TIMELINE),
  ...inSection('Existing Clusters', EXISTING),
  ...inSection('Invalid Cloud-Config', INVALID),
  ...inSection('Stale Tokens', STALE),
  ...inSection('Overview', OVERVIEW),
  ...inSection('Communicating with discovery.etcd.io', COMMUNICATING),
  ...inSection('Setting Peer Addresses Correctly', PEER_ADDRESSES),
  ...inSection('Running Your Own Discovery Service', OWN_SERVICE),
]

/** The events from one narration step up to the next. */
export interface StepEvents {
  /** The step's number in the narration. */
  readonly number: number
  readonly events: readonly TraceEvent[]
}

/**
 * Returns the `--explain` notes for each step: the documented statement that it demonstrates, and
 * etcd's actual behaviour. Each statement is used at most once. A step gets no notes if `source`
 * names no known document and section, or if no statement matches.
 *
 * @param source - The narration's source, e.g. `CoreOS cluster discovery, "New Clusters"`.
 */
export function explainSteps(
  source: string,
  steps: readonly StepEvents[],
): readonly (readonly StepNote[])[] {
  const unused = new Set(
    DOC_COMPARISONS.filter(
      ({ document, section }) => source.startsWith(document) && source.includes(`"${section}"`),
    ),
  )
  let isNamed = false
  return steps.map(({ number, events }) => {
    const comparison = [...unused].find(({ step, isShownBy }) =>
      isShownBy === undefined ? step === number : events.some(isShownBy),
    )
    if (comparison === undefined) return []
    unused.delete(comparison)
    const { section, step, statement, actual, isConfirmed = false } = comparison
    // Only the first note names the document.
    const prefix = isNamed ? '' : `${comparison.document}, `
    isNamed = true
    return [
      { label: 'documented', text: `${prefix}"${section}", ${step}: ${statement}` },
      { label: 'actual', text: actual, isCorrection: !isConfirmed },
    ]
  })
}

/** Returns the `--explain` notes, keyed by the sequence number of each step's event. */
export function collectStepNotes(
  { source }: Narration,
  bound: readonly BoundStep[],
  all: readonly TraceRecord[],
): ReadonlyMap<number, readonly StepNote[]> {
  const stepEvents = bound.map(({ step, seq, collapse: isCollapsed }, position) => {
    const end = bound[position + 1]?.seq ?? Infinity
    // Collapsed steps are explained in other scenarios.
    const events =
      isCollapsed === true ? [] : all.filter((record) => record.seq >= seq && record.seq < end)
    return { number: step, events: events.map(({ event }) => event) }
  })
  const notes = explainSteps(source, stepEvents)
  return new Map(bound.map(({ seq }, position) => [seq, notes[position] ?? []]))
}
