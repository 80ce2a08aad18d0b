// Turns the scenarios of a job into subjects of the search. Imported on demand, because an ordinary
// `run` does not need the search.

import { statSync } from 'node:fs'
import { unlessInvalid } from '../../../base/errors.ts'
import type { EtcdVersion } from '../../../base/version.ts'
import type { Scenario } from '../../../harness/scenario/scenario.ts'
import type { Extensions } from '../../../search/attempt.ts'
import {
  documentFromScenario,
  documentFromText,
  type ScenarioDocument,
} from '../../../search/document.ts'
import { createGeneratedSubject } from '../../../search/generated.ts'
import {
  type CaseOptions,
  type CaseResult,
  ScenarioSubject,
} from '../../../search/scenario-subject.ts'
import { IncludedFiles, readDocument } from '../../files/load-scenario.ts'
import { resolveScenarioFile } from '../scenario-files.ts'
import type { PlannedRun } from './plan.ts'

interface SubjectSettings {
  readonly etcdVersion: EtcdVersion | undefined
  readonly search: CaseOptions | undefined
}

export class Subjects {
  private readonly settings: SubjectSettings
  private readonly documents = new Map<Scenario, ScenarioDocument>()
  private latest: { scenario: Scenario; seed: string; subject: ScenarioSubject } | undefined

  constructor(settings: SubjectSettings) {
    this.settings = settings
  }

  /** Returns a scenario as it is written, unless it came from a pipe, which can be read only once. */
  documentOf(scenario: Scenario): ScenarioDocument {
    const document = this.documents.get(scenario) ?? this.read(scenario)
    this.documents.set(scenario, document)
    return document
  }

  /** Runs the baseline of a seed. Consecutive calls for one seed share it. */
  open(scenario: Scenario, seed: string, extensions: Extensions): ScenarioSubject {
    if (this.latest?.scenario === scenario && this.latest.seed === seed) return this.latest.subject
    const options = { ...this.settings.search, extensions }
    const subject = scenario.fuzz
      ? createGeneratedSubject(scenario.fuzz, seed, options)
      : new ScenarioSubject(this.documentOf(scenario), seed, options)
    this.latest = { scenario, seed, subject }
    return subject
  }

  run(
    { scenario, seed, fault = 1 }: Omit<PlannedRun, 'group'>,
    extensions: Extensions,
  ): CaseResult {
    return this.open(scenario, seed, extensions).run(fault - 1)
  }

  private read(scenario: Scenario): ScenarioDocument {
    const file = scenario.file ?? scenario.name
    const path = unlessInvalid(() => resolveScenarioFile(file).path)
    if (path === undefined || !statSync(path).isFile()) return documentFromScenario(scenario)
    const { read, readBytes } = new IncludedFiles(path)
    const { etcdVersion } = this.settings
    return documentFromText(readDocument(path), { file, read, readBytes, etcdVersion })
  }
}
