import type { Mvcc } from '../../etcd/mvcc/mvcc.ts'
import { COMPARE_RESULT, COMPARE_TARGET, type TxnRequest } from '../../etcd/mvcc/request.ts'
import { evaluateCompares } from '../../etcd/mvcc/transaction.ts'
import type { InjectedBug } from '../runtime/bug-hooks.ts'

/** Source: Raft paper, section 2: state machines execute commands in log order. */
export const TXN_COMPARE_BEFORE_APPLY: InjectedBug = {
  name: 'txn-compare-before-apply',
  replaces: 'member.txnToPropose',
  inject: (hooks) => ({
    ...hooks,
    member: { ...hooks.member, txnToPropose: evaluateComparesEarly },
  }),
  description:
    'A txn evaluates its comparisons when it is proposed instead of when it is applied. Two ' +
    'concurrent clients can both acquire the same lock.',
}

/** A comparison that always fails, because no key has a negative version. */
const ALWAYS_FALSE = {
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

const evaluateComparesEarly = <T extends TxnRequest>(request: T, keys: Mvcc): T => ({
  ...request,
  compare: evaluateCompares(keys, request) ? [] : [ALWAYS_FALSE],
})
