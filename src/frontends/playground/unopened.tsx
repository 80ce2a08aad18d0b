import { Dialogs } from './header.tsx'
import { openRun } from './open-file.tsx'
import { ReportLink } from './report/report.tsx'
import type { RunSpec } from './run-spec.ts'
import { canRunUnchanged, defaultRunSpec, isBusy, openDialog } from './state.ts'
import { readWorkspace } from './url-state.ts'

/** Takes the place of a user's file that has errors, which `notices.tsx` lists above it. */
export function UnopenedPage({ spec }: { spec: RunSpec }) {
  // In the same workspace, the editor still has the edits.
  const openUnchanged = () => openRun(defaultRunSpec(spec.scenarioName), readWorkspace())
  return (
    <main class="report" aria-busy={isBusy.value}>
      <ReportLink />
      <h1>{spec.file}</h1>
      <p>Correct the file, and reload this page. Your edits and added steps are kept.</p>
      <p class="buttons">
        {canRunUnchanged.value && (
          <button type="button" onClick={() => void openUnchanged()}>
            Run it without my changes
          </button>
        )}
        <button type="button" onClick={() => (openDialog.value = 'scenarios')}>
          Open something else
        </button>
      </p>
      <Dialogs />
    </main>
  )
}
