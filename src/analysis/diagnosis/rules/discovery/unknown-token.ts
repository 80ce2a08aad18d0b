import { seconds } from '../../../../base/time.ts'
import type { Start } from '../../facts/facts.ts'
import { isAlmost, tokenOf } from '../../facts/separate-cluster.ts'
import { inTurn, withToken } from '../../fixes/fix.ts'
import { isOneOf } from '../../one-of.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { on, type Symptom } from '../../symptom.ts'

/** What etcd 3.4 says about a token that nobody has made. */
const UNKNOWN = /Key not found \(|unable to GET cluster size|size key not found|token not found/i

type Lost = Extract<Symptom, { readonly kind: 'ended' | 'apart' | 'waits' }>

/** A machine was given a token that the others do not have, or that does not exist at all. */
export const unknownToken: DiagnosisRule = {
  names: ['unknown-token', 'misspelt-token'],
  detect: (facts, symptoms) =>
    symptoms
      .filter((one): one is Lost => isOneOf(one.kind, 'ended', 'apart', 'waits'))
      .flatMap(({ kind, start }): readonly Finding[] => {
        const { machine, config, at, seq } = start
        const token = tokenOf(config.discovery)
        const isUnknown = !facts.tokens.includes(token) && UNKNOWN.test(start.words)
        if (token === '' || /[<>]/.test(token) || (kind !== 'apart' && !isUnknown)) return []
        const right = [...facts.tokens, ...others(facts.starts, start)].find((one) =>
          isAlmost(one, token),
        )
        if (right === undefined && !isUnknown) return []
        // Whoever has the right token may wait for this one.
        const waiting = symptoms.filter(
          (one) => one.kind === 'waits' && tokenOf(one.start.config.discovery) === right,
        )
        const explains = [...on(symptoms, machine), ...waiting]
        const common = { machine, at, seq, explains, isProven: true }
        if (right === undefined && config.discovery.includes('/v2/keys/')) {
          return [{ ...common, ...withoutSize(config.discovery, facts.addresses.size, machine) }]
        }
        if (right === undefined) {
          return [
            {
              ...common,
              name: 'unknown-token',
              sentence: `The discovery service knows no token ${token}: nobody has asked for it, or it was thrown away.`,
              problemKey: token,
              remedy:
                'Ask for a token ("curl https://discovery.etcd.io/new?size=3") and give its whole URL to every machine.',
              fixes: [{ kind: 'rebuild', changes: withToken(facts, [machine]) }],
            },
          ]
        }
        return [
          {
            ...common,
            name: 'misspelt-token',
            sentence: `The token of ${machine} is not that of the others, but almost: it has ${token}, and they have ${right}.`,
            remedy: `Copy the whole discovery URL to ${machine}, empty its data directory, and start it again.`,
            fixes: [{ kind: 'rebuild', changes: withToken(facts, [machine], right) }],
          },
        ]
      }),
}

/** On a discovery service of one's own nobody says for whom a token is, unless one does so. */
function withoutSize(
  discovery: string,
  size: number,
  machine: string,
): Pick<Finding, 'name' | 'sentence' | 'remedy' | 'remedyParams' | 'problemKey' | 'fixes'> {
  const url = `${discovery.replace(/\/+$/, '')}/_config/size`
  const request = { kind: 'request', id: 'cure:size', via: machine, method: 'PUT', url } as const
  const headers = [['Content-Type', 'application/x-www-form-urlencoded']] as const
  const asked = { headers, body: `value=${size}`, redirects: 1, timeoutUs: seconds(5) }
  return {
    name: 'unknown-token',
    sentence: `The discovery service of your own has no size for the token ${tokenOf(discovery)}: nobody has written _config/size, so etcd does not know for how many machines it is.`,
    remedyParams: [url],
    problemKey: tokenOf(discovery),
    remedy: `Write it first: "curl -X PUT ${url} -d value=${size}".`,
    fixes: [inTurn([[{ ...request, ...asked }]])],
  }
}

const others = (starts: readonly Start[], own: Start): readonly string[] =>
  starts.filter(({ at }) => at < own.at).map(({ config }) => tokenOf(config.discovery))
