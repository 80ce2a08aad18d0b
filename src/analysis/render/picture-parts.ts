// What a paragraph of a lesson can ask to see. The playground draws the machines and these parts,
// and the terminal prints the rows that belong to them.

/** The parts that need only a name, with their descriptions for the reference. */
export const PICTURE_PARTS = {
  registry: 'the discovery registry, and the requests to it',
  ttls: 'the time to live of each registration and lease, and the keep-alives',
  peers: 'the other HTTP requests between machines, such as those to join',
  'last-join':
    'the address through which the newest member has joined, and the member list as it arrives',
  members: "each member's member list, and the quorum",
  clusters: 'an outline around each cluster',
  exits: 'how often etcd has exited, and its restarts',
  terms: "each member's term",
  timers: 'the election timeouts',
  heartbeats: "the leader's heartbeats",
  votes: 'the requests for votes, the responses and their count',
  logs: 'the newest entries of each log, and whether they are committed',
  appends: 'the messages that carry entries, and their acknowledgements',
  'last-entries': 'the term and index of the last entry of each log, which a voter compares',
  requests: 'the requests of clients, and their results',
  bug: 'the injected bug',
} as const

export type PartName = keyof typeof PICTURE_PARTS

/** A part of the picture, as a scenario writes it. */
export type PicturePart =
  | PartName
  /** The lines of the user-data that contain one of these words. */
  | { readonly config: readonly string[] }
  /** The value of this key on the members. */
  | { readonly value: string }
  /** An outline around these machines or aliases. */
  | { readonly majority: readonly string[]; readonly label: string }
  /** The violation of this invariant. */
  | { readonly violation: string }

type PartKey = 'config' | 'value' | 'majority' | 'violation'

/** Returns the parts that have this key. */
export const listParts = <K extends PartKey>(show: readonly PicturePart[], key: K) =>
  show.filter(
    (part): part is Extract<PicturePart, Record<K, unknown>> =>
      typeof part === 'object' && key in part,
  )

/** Returns true if a picture has any of these parts. Undefined stands for a paragraph without `show`. */
export const hasPart = (show: readonly PicturePart[] | undefined, ...names: PartName[]) =>
  names.some((name) => show?.includes(name))

/** Returns the lines of some user-data that the part `config` selects, without comments and indentation. */
export function selectConfigLines(show: readonly PicturePart[], userData: string): string[] {
  const words = listParts(show, 'config').flatMap(({ config }) => config)
  return userData
    .split('\n')
    .map((line) => line.trim().replace(/ \\$/, ''))
    .filter((line) => !line.startsWith('#') && words.some((word) => line.includes(word)))
}

/** The position of the last entry of a log. */
export interface LastEntry {
  readonly term: number
  readonly index: number
}

export const formatLastEntry = ({ term, index }: LastEntry): string =>
  `term ${term}, index ${index}`

/**
 * Says that a candidate's log is behind that of a voter. Undefined if it is not.
 *
 * Source: the Raft paper, section 5.4.1.
 */
export function describeStaleLog(candidate: LastEntry, voter: LastEntry): string | undefined {
  const isBehind = (candidate.term - voter.term || candidate.index - voter.index) < 0
  return isBehind ? `${formatLastEntry(candidate)} is behind ${formatLastEntry(voter)}` : undefined
}
