// Conformance driver for the datadriven tests of etcd-io/raft's `quorum` package.
//
// A directive gives a majority or joint configuration and one value per voter. `committed` computes
// the commit index (committed.ts) and `vote` the election result (vote.ts).

import type { ConformanceKind } from '../../kind.ts'
import { type Directive, keyedValues, parseCount } from '../datadriven/directive.ts'
import { playFile } from '../datadriven/play.ts'
import { UsageError } from '../datadriven/usage-error.ts'
import { describeCommitted } from './committed.ts'
import { NO, type QuorumCase, YES } from './quorum-case.ts'
import { describeVote } from './vote.ts'

/** A command, the key of the argument that holds its per-voter values, and their parser. */
interface Command {
  readonly key: string
  parse(value: string): number
  run(input: QuorumCase): string
}

const COMMANDS: ReadonlyMap<string, Command> = new Map([
  ['committed', { key: 'idx', parse: parseIndex, run: describeCommitted }],
  ['vote', { key: 'votes', parse: parseVote, run: describeVote }],
])

const VOTES: ReadonlyMap<string, number> = new Map([
  ['n', NO],
  ['y', YES],
])

export const raftQuorum: ConformanceKind = {
  extension: '.txt',
  play: (text) => playFile(text, handleQuorumDirective),
}

/** Executes one directive and returns its output. */
export function handleQuorumDirective(directive: Directive): string {
  const command = COMMANDS.get(directive.command)
  if (command === undefined) throw new UsageError(`unknown command ${directive.command}`)
  const incoming: number[] = []
  const outgoing: number[] = []
  const inputs: number[] = []
  let isJoint = false
  for (const { key, value } of keyedValues(directive.args)) {
    if (key === 'cfg') incoming.push(parseCount(value))
    else if (key === command.key) inputs.push(value === '_' ? 0 : command.parse(value))
    else if (key !== 'cfgj') throw new UsageError(`unknown argument ${key}`)
    else {
      isJoint = true
      if (value !== 'zero') outgoing.push(parseCount(value))
    }
  }
  const voters = [...new Set([...incoming, ...outgoing])]
  if (voters.length !== inputs.length) return mismatch(voters, inputs)
  const values = new Map(
    voters.flatMap((id, position) => {
      const value = inputs[position] ?? 0
      return value === 0 ? [] : [[id, value]]
    }),
  )
  return command.run({ incoming, outgoing: isJoint ? outgoing : undefined, values })
}

/** Formats upstream's error for a wrong number of values, in Go's map and slice syntax. */
function mismatch(voters: readonly number[], inputs: readonly number[]): string {
  const set = [...voters].sort((a, b) => a - b).map((id) => `${id}:{}`)
  return (
    'error: mismatched input (explicit or _) for voters ' +
    `map[${set.join(' ')}]: [${inputs.join(' ')}]`
  )
}

function parseIndex(value: string): number {
  const index = parseCount(value)
  if (index === 0) throw new UsageError('index 0 is invalid: use _ for an unknown index')
  return index
}

function parseVote(value: string): number {
  const vote = VOTES.get(value)
  if (vote === undefined) throw new UsageError(`"${value}" is not a valid vote: use y, n or _`)
  return vote
}
