import type { EtcdStart } from '../../facts/facts.ts'
import { isLikelyTypo, tokenOf } from '../../facts/separate-cluster.ts'
import { advice, newTokenAdvice } from '../../fixes/fix.ts'
import { isOneOf } from '../../one-of.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { type Symptom, symptomsOn } from '../../symptom.ts'

/** The errors that etcd 3.4 logs for a token that does not exist. */
const UNKNOWN = /Key not found \(|unable to GET cluster size|size key not found|token not found/i

type BootstrapSymptom = Extract<
  Symptom,
  { readonly kind: 'exited' | 'separate-cluster' | 'waiting' }
>

/**
 * A machine's discovery token does not exist, or is a typo of the token that the other machines
 * use.
 */
export const unknownToken: DiagnosisRule = {
  names: ['unknown-token', 'misspelt-token'],
  detect: (facts, symptoms) =>
    symptoms
      .filter((symptom): symptom is BootstrapSymptom =>
        isOneOf(symptom.kind, 'exited', 'separate-cluster', 'waiting'),
      )
      .flatMap(({ kind, start }): readonly Finding[] => {
        const { machine, config, at, seq } = start
        const token = tokenOf(config.discovery)
        const isUnknown = !facts.tokens.includes(token) && UNKNOWN.test(start.errorMessage)
        if (token === '' || /[<>]/.test(token) || (kind !== 'separate-cluster' && !isUnknown))
          return []
        const right = [...facts.tokens, ...earlierTokens(facts.starts, start)].find((other) =>
          isLikelyTypo(other, token),
        )
        if (right === undefined && !isUnknown) return []
        // Machines with the correct token may be waiting for this one.
        const waiting = symptoms.filter(
          (symptom) =>
            symptom.kind === 'waiting' && tokenOf(symptom.start.config.discovery) === right,
        )
        const explains = [...symptomsOn(symptoms, machine), ...waiting]
        const common = { machine, at, seq, explains, isProven: true }
        if (right === undefined && config.discovery.includes('/v2/keys/')) {
          return [{ ...common, ...describeMissingSize(config.discovery, facts.addresses.size) }]
        }
        if (right === undefined) {
          return [
            {
              ...common,
              name: 'unknown-token',
              causeText: `The token ${token} does not exist on the discovery service. It was never generated, or it has been deleted.`,
              problemKey: token,
              fix: newTokenAdvice(facts),
            },
          ]
        }
        return [
          {
            ...common,
            name: 'misspelt-token',
            causeText: `The discovery token of ${machine} appears to be mistyped: it is ${token}, but the other machines use ${right}.`,
            fix: advice(
              `Copy the complete discovery URL to ${machine}, and restart it with its data directory moved aside.`,
            ),
          },
        ]
      }),
}

/** On a self-hosted discovery service, the operator must write the token's `_config/size` key. */
function describeMissingSize(
  discovery: string,
  size: number,
): Pick<Finding, 'name' | 'causeText' | 'fix' | 'fixParams' | 'problemKey'> {
  const url = `${discovery.replace(/\/+$/, '')}/_config/size`

  return {
    name: 'unknown-token',
    causeText: `Your discovery service has no _config/size key for the token ${tokenOf(discovery)}, so etcd cannot determine the cluster size.`,
    fixParams: [url],
    problemKey: tokenOf(discovery),
    fix: advice(`Set the size first: "curl -X PUT ${url} -d value=${size}".`),
  }
}

const earlierTokens = (starts: readonly EtcdStart[], own: EtcdStart): readonly string[] =>
  starts.filter(({ at }) => at < own.at).map(({ config }) => tokenOf(config.discovery))
