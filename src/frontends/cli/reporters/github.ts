import { appendFileSync } from 'node:fs'
import { relative, resolve } from 'node:path'
import { type FailedLine, FailedLines, sayWhen } from './failed-lines.ts'
import { summaryOf } from './github-summary.ts'
import { prettyReporter } from './pretty.ts'
import type { ReportedJob, Reporter, ReportOutput } from './reporter.ts'

/**
 * What the pretty reporter prints; at the end an annotation for each line with a failure, which GitHub shows
 * there; and a summary on the page of the job. Source: docs.github.com, "Workflow commands for GitHub Actions".
 */
export function githubReporter(output: ReportOutput, job: ReportedJob): Reporter {
  const { out, env } = output
  const pretty = prettyReporter(output, job)
  const failed = new FailedLines(job, output.name)
  const count = { passed: 0, failed: 0, known: 0 }
  return {
    ...pretty,
    add(report) {
      pretty.add(report)
      count[report.verdict === 'died' ? 'failed' : report.verdict] += 1
      failed.add(report)
    },
    end(end) {
      for (const line of failed.inTurns()) out(`${annotation(line, env.GITHUB_WORKSPACE)}\n`)
      pretty.end(end)
      const page = env.GITHUB_STEP_SUMMARY
      if (page === undefined || page === '') return
      appendFileSync(page, summaryOf({ job, end, count, lines: failed.inTurns() }))
    },
  }
}

function annotation(failed: FailedLine, workspace: string | undefined): string {
  const { name, file, line, column, text, diagnoses, command } = failed
  const when = sayWhen(failed)
  const properties = [
    `file=${property(fromRoot(file, workspace))}`,
    ...(line === undefined ? [] : [`line=${line}`]),
    ...(column === undefined ? [] : [`col=${column}`]),
    `title=${property(when === '' ? name : `${name}, ${when}`)}`,
  ]
  const repeat = command === undefined ? '' : `\nRepeat it: ${command}`
  return `::error ${properties.join(',')}::${data(`${[text, ...diagnoses].join('\n')}${repeat}`)}`
}

/** GitHub wants paths from the root of the repository, whatever the working directory is. */
function fromRoot(file: string, workspace: string | undefined): string {
  return workspace === undefined || workspace === '' ? file : relative(workspace, resolve(file))
}

const data = (text: string): string =>
  text.replaceAll('%', '%25').replaceAll('\r', '%0D').replaceAll('\n', '%0A')

const property = (text: string): string => data(text).replaceAll(':', '%3A').replaceAll(',', '%2C')
