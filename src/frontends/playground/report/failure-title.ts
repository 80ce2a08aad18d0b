import { isNotSimulated, type RunFailure } from '../../../harness/engine/failure.ts'
import { formatLine } from '../../../harness/report/format-failures.ts'

/** Names a failure in a few words. */
export function formatFailureTitle({ kind, name, location }: RunFailure): string {
  const where = location === null ? '' : ` on line ${formatLine(location)}`
  switch (kind) {
    case 'expectation':
      if (name === 'expected-failure') return 'The expected failure does not occur'
      return `${location === null ? 'An' : 'The'} assertion${where} fails`
    case 'step':
      return `${location === null ? 'A' : 'The'} step${where} fails`
    case 'test':
      return `The test fails${where}`
    case 'invariant':
      return `The invariant ${name} is violated`
    case 'property':
      return `The property "${name}" is violated`
    case 'narration':
      return `Narration ${name} never happens`
    case 'system':
      return name === 'exit' ? 'etcd exits' : 'The cluster does not run'
    case 'warning':
      return 'A warning fails the strict run'
    case 'limit':
      return isNotSimulated({ kind, name })
        ? 'A part of the scenario is not simulated'
        : 'The run reaches a limit'
  }
}
