import { argumentAt, type Directive, parseCount } from '../datadriven/directive.ts'
import { describeEntries } from '../format/entry.ts'
import { describeProgresses } from '../format/progress.ts'
import { roleName } from '../format/ready.ts'
import { type Cluster, firstNode, type Node, throwIfError } from './cluster.ts'

/** `raft-log ID`: prints the entries in stable storage. */
export function showLog(cluster: Cluster, directive: Directive): void {
  writeLog(cluster, firstNode(cluster, directive))
}

/** `compact ID INDEX`: discards the entries up to and including INDEX, and prints the rest. */
export function compact(cluster: Cluster, directive: Directive): void {
  const node = firstNode(cluster, directive)
  throwIfError(node.storage.compact(parseCount(argumentAt(directive, 1).key)))
  writeLog(cluster, node)
}

function writeLog({ output }: Cluster, { storage }: Node): void {
  const { firstIndex, lastIndex } = storage
  if (lastIndex < firstIndex) {
    output.write(`log is empty: first index=${firstIndex}, last index=${lastIndex}`)
    return
  }
  const entries = storage.entries(firstIndex, lastIndex + 1, Number.POSITIVE_INFINITY)
  output.write(describeEntries(entries))
}

/** `raft-state`: prints each node's role and whether it is a voter in its own configuration. */
export function showState({ nodes, output }: Cluster): void {
  for (const { raft, config } of nodes) {
    const { role, term, leader, members } = raft
    const voter = members.voters.some(({ id }) => id === config.id) ? '(Voter)' : '(Non-Voter)'
    output.write(`${config.id}: ${roleName(role)} ${voter} Term:${term} Lead:${leader}\n`)
  }
}

/** `status ID`: prints a leader's progress for each peer. Prints nothing for other roles. */
export function showStatus(cluster: Cluster, directive: Directive): void {
  const { role, members } = firstNode(cluster, directive).raft
  cluster.output.write(describeProgresses(role === 'leader' ? members.all : []))
}
