import type { Recorded } from '../../../../world/trace/event.ts'
import type { Diagnoser, KnownProblem } from '../../discovery/diagnosis.ts'
import { oncePerMachine } from '../../discovery/once-per-machine.ts'

/** The discovery URL in a machine's user-data still holds the placeholder of the document. */
export const tokenPlaceholder: Diagnoser = {
  name: 'token-placeholder',
  find: (events) => oncePerMachine(events.flatMap(diagnose)),
}

/** What the user-data are, by the code of the flaw. */
const DOCUMENTS: ReadonlyMap<string, string> = new Map([
  ['CLOUD_CONFIG_TOKEN_PLACEHOLDER', 'cloud-config'],
  ['BUTANE_TOKEN_PLACEHOLDER', 'Butane document'],
])

function diagnose({ machine, seq, event }: Recorded): readonly KnownProblem[] {
  if (event.kind !== 'config.flawed' || machine === null) return []
  const document = DOCUMENTS.get(event.code)
  if (document === undefined) return []
  return [
    {
      name: 'token-placeholder',
      machine,
      sentence: `Line ${event.line} of ${machine}'s ${document} has no token, only the place for one: the discovery service knows nothing of it and answers 404.`,
      remedy:
        'Ask for a token ("curl https://discovery.etcd.io/new") and write it there, the same for every machine of the cluster.',
      evidence: [seq],
    },
  ]
}
