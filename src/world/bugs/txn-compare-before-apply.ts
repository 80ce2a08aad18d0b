import type { Mvcc } from '../../etcd/mvcc/mvcc.ts'
import { COMPARE_RESULT, COMPARE_TARGET, type TxnRequest } from '../../etcd/mvcc/request.ts'
import { comparesWell } from '../../etcd/mvcc/transaction.ts'
import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: Raft paper, section 2: what a request does is decided in the order of the log. */
export const COMPARED_WHEN_ASKED: InjectedBug = {
  name: 'txn-compare-before-apply',
  replaces: 'member.logsTransaction',
  plant: (rules) => ({
    ...rules,
    member: { ...rules.member, logsTransaction: decideNow },
  }),
  story:
    'A transaction compares when it is asked for, not when its turn has come. Two clients that ' +
    'ask at once both find the lock free.',
}

/** No key has a negative version. */
const NEVER_HOLDS = {
  key: '\0',
  rangeEnd: '',
  target: COMPARE_TARGET.VERSION,
  result: COMPARE_RESULT.LESS,
  version: 0,
  createRevision: 0,
  modRevision: 0,
  value: '',
  lease: '0',
}

const decideNow = <T extends TxnRequest>(request: T, keys: Mvcc): T => ({
  ...request,
  compare: comparesWell(keys, request) ? [] : [NEVER_HOLDS],
})
