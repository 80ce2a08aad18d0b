/** A group of related scenarios, in the recommended reading order. */
export interface Lesson {
  readonly title: string
  /** Names of built-in scenarios, or the name of `TWO_WORLDS`. */
  readonly scenarios: readonly string[]
}

/** The one lesson that is not a scenario. It plays two variants of `base` that `machine` cannot tell apart. */
export const TWO_WORLDS = {
  name: 'two-worlds',
  title: 'Two worlds: a dead cluster or a partition?',
  etcdVersion: '0.4',
  base: 'stale-token',
  /** The scenarios that show one of the two worlds each. */
  scenarios: ['stale-token', 'split-brain'] as readonly string[],
  machine: 'm4',
} as const

/** A reader may begin with either of the first two parts. Each lesson teaches its terms before a later one uses them. */
const COURSE_PARTS: readonly Lesson[] = [
  {
    title: 'The course, part 1: how machines find each other',
    scenarios: [
      'new-cluster',
      'stale-token',
      'split-brain',
      TWO_WORLDS.name,
      'ttl-expiry',
      'dead-cluster',
      'service-loses-data',
    ],
  },
  {
    title: 'The course, part 2: Raft (you can start here)',
    scenarios: [
      'first-election',
      'one-write',
      'reboot-leader',
      'stale-log',
      'lost-write',
      'leader-partition',
      'add-a-member',
    ],
  },
  {
    title: 'The course, part 3: discovery today',
    scenarios: ['new-cluster-v2-discovery', 'new-cluster-v3-discovery'],
  },
]

/** The lessons of the course, in order. */
export const COURSE: readonly string[] = COURSE_PARTS.flatMap(({ scenarios }) => scenarios)

/** Returns the position of a lesson in the course, from 1, or undefined for another scenario. */
export const findLessonNumber = (name: string): number | undefined =>
  COURSE.indexOf(name) + 1 || undefined

/** Returns the command that walks through a scenario, preceded by its number if it is in the course. */
export function formatWalkCommand(name: string, program: string): string {
  const number = findLessonNumber(name)
  return `${number === undefined ? '' : `lesson ${number} of ${COURSE.length}: `}${program} walk ${name}`
}

/** The course, and then the other built-in scenarios by topic. No two of them have the same takeaway. */
export const LESSONS: readonly Lesson[] = [
  ...COURSE_PARTS,
  {
    title: 'More on Raft',
    scenarios: [
      'rolling-restart',
      'two-members',
      'quorum-lost',
      'partition-without-pre-vote',
      'majority-but-unavailable',
    ],
  },
  {
    title: 'Discovery in etcd 0.4',
    scenarios: [
      'racing-for-a-token',
      'late-joiner',
      'thirty-machines',
      'own-discovery-service',
      'token-state-without-cluster',
      'wiped-disk-same-name',
      'new-name-same-address',
    ],
  },
  {
    title: 'Why etcd fails to start',
    scenarios: [
      'invalid-cloud-config',
      'cloud-config-errors',
      'ssh-key-lost',
      'token-placeholder',
      'no-private-address',
      'datasource-order',
      'metadata-late',
      'started-too-early',
      'custom-variables-missing',
    ],
  },
  {
    title: 'Peer addresses and firewalls',
    scenarios: [
      'firewall',
      'wrong-peer-address',
      'unreachable-member',
      'loopback-address',
      'bind-address',
      'listening-ports',
      'several-peer-urls',
      'service-unreachable',
    ],
  },
  {
    title: 'Discovery in etcd 3',
    scenarios: [
      'half-bootstrap',
      'fourth-machine-becomes-proxy',
      'stale-token-v2-discovery',
      'duplicate-name',
      'wrong-url-spelling',
      'reboot-without-discovery',
      'stale-token-v3-discovery',
      'service-old-backup',
    ],
  },
  {
    title: 'Replacing members, and disaster recovery',
    scenarios: [
      'replace-a-dead-member',
      'add-before-remove',
      'reconfigure-by-discovery',
      'promote-a-proxy',
      'learner-too-early',
      'wrong-cluster-id',
      'removed-member-returns',
      'quorum-lost-force-new-cluster',
      'quorum-lost-restore',
      'one-bad-url',
    ],
  },
  {
    title: 'Versions and upgrades',
    scenarios: [
      'rolling-upgrade',
      'skipped-version',
      'flatcar-on-each-version',
      'discovery-variable-ignored',
    ],
  },
  {
    title: 'Writing applications on etcd',
    scenarios: [
      'two-counters',
      'timed-out-and-stored',
      'stale-read',
      'lease-lives-twice',
      'two-election-winners',
      'paused-lock-holder',
      'watch-resume',
      'database-full',
      'defragmented-leader',
    ],
  },
]

/** Maps scenarios that are mainly tests to the lesson scenario on the same topic. */
const RELATED_LESSON_SCENARIOS: ReadonlyMap<string, string> = new Map([
  ['thirty-machines-v2-discovery', 'fourth-machine-becomes-proxy'],
  ['service-unreachable-v2-discovery', 'service-unreachable'],
  ['reboot-all', 'reboot-without-discovery'],
  ['two-regions-v2-discovery', 'unreachable-member'],
])

/** Pairs of scenarios that show the same situation in etcd 0.4 and 3.5. */
const VERSION_PAIRS: readonly (readonly string[])[] = [
  ['new-cluster', 'new-cluster-v2-discovery'],
  ['late-joiner', 'fourth-machine-becomes-proxy'],
  ['stale-token', 'stale-token-v2-discovery'],
]

/**
 * Returns the scenario that shows the same situation in the other etcd version, if there is one.
 */
export const findVersionCounterpart = (name: string): string | undefined =>
  VERSION_PAIRS.find((pair) => pair.includes(name))?.find((candidate) => candidate !== name)

/**
 * Returns the scenario to read next. Returns undefined for the last scenario of the lessons and for
 * scenarios unrelated to them.
 */
export function findNextScenario(name: string): string | undefined {
  const order = LESSONS.flatMap(({ scenarios }) => scenarios)
  const index = order.indexOf(name)
  return index < 0 ? RELATED_LESSON_SCENARIOS.get(name) : order[index + 1]
}
