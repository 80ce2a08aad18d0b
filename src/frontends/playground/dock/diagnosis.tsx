import { useSignal } from '@preact/signals'
import { useEffect } from 'preact/hooks'
import { type DiagnosisText, formatEffects } from '../../../analysis/render/format-diagnosis.ts'
import { diagnose } from '../player/player.ts'
import type { RunSpec } from '../run-spec.ts'
import { runSpec } from '../state.ts'

const requests = new WeakMap<RunSpec, ReturnType<typeof diagnose>>()

/**
 * Shows the causes and fixes that `etcdsim walk --explain` prints. The worker computes them when
 * this component first appears.
 */
export function Diagnoses() {
  const spec = runSpec.value
  const found = useSignal<{ spec: RunSpec; list: readonly DiagnosisText[] | null } | null>(null)
  useEffect(() => {
    const request = requests.get(spec) ?? diagnose(spec)
    requests.set(spec, request)
    void request.then((list) => (found.value = { spec, list }))
  }, [spec, found])
  const list = found.value?.spec === spec ? found.value.list : undefined
  return (
    <section class="diagnoses" data-testid="diagnosis" aria-busy={list === undefined}>
      <h3>Diagnosis</h3>
      {list === undefined && <p class="quiet">Diagnosing the run …</p>}
      {list === null && <p class="quiet">This run cannot be diagnosed.</p>}
      {list?.length === 0 && <p class="quiet">No known problem was found in the cluster.</p>}
      {list?.map((diagnosis) => (
        <Diagnosis key={diagnosis.cause} diagnosis={diagnosis} />
      ))}
    </section>
  )
}

function Diagnosis({ diagnosis }: { diagnosis: DiagnosisText }) {
  const { cause, fix } = diagnosis
  const effects = formatEffects(diagnosis)
  return (
    <dl>
      <dt>Cause</dt>
      <dd>{cause}</dd>
      {effects !== '' && (
        <>
          <dt>Effect</dt>
          <dd>{effects}</dd>
        </>
      )}
      {fix !== null && (
        <>
          <dt>Advice</dt>
          <dd>{fix.text.replace('with "etcdsim inspect journal"', 'in the Journal tab')}</dd>
        </>
      )}
    </dl>
  )
}
