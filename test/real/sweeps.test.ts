// Checks the workflows and manifests in docs/examples with the real validators, and runs their
// commands on this machine.

import { generateKeyPairSync } from 'node:crypto'
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { parse, parseAllDocuments } from 'yaml'
import { PACKAGE_FOLDER } from '../../src/harness/files/package.ts'
import { requireInput } from '../support/required-input.ts'
import { Child, run } from './child.ts'
import { isInstalled, KUBERNETES } from './needed-programs.ts'
import { scenarioPath, serve } from './served-world.ts'

type Command = readonly [program: string, ...args: string[]]

const WORKFLOWS = join(PACKAGE_FOLDER, 'docs/examples/sweep-github-actions')
const OWN_WORKFLOW = join(PACKAGE_FOLDER, '.github/workflows/ci.yml')
const MANIFESTS = join(PACKAGE_FOLDER, 'docs/examples/sweep-kubernetes')
const SCENARIOS = join(PACKAGE_FOLDER, 'docs/examples/etcd-scenarios')

const hasKubernetes = requireInput(KUBERNETES)

const hasActionlint = requireInput({
  name: 'actionlint',
  isPresent: isInstalled('actionlint'),
  hint: 'Put actionlint on the PATH, for example from conda-forge.',
})

const createFolder = (): string => mkdtempSync(join(tmpdir(), 'sweep-'))

/** Returns the command of the workflow step whose `id` is `id`. */
function workflowCommand(file: string, job: string, id: string): Command {
  const steps: { id?: string; run: string }[] = parse(readFileSync(join(WORKFLOWS, file), 'utf8'))
    .jobs[job].steps
  return ['bash', '-ec', steps.find((step) => step.id === id)?.run ?? 'false']
}

const readManifests = (file: string) =>
  parseAllDocuments(readFileSync(join(MANIFESTS, file), 'utf8')).map((document) => document.toJS())

const jobOf = (file: string) => readManifests(file).find(({ kind }) => kind === 'Job').spec

/** Creates a working directory with the example's scenarios, in which `etcdsim` and `npx etcdsim` run the sources. */
function createProject(): { readonly cwd: string; readonly env: NodeJS.ProcessEnv } {
  const cwd = createFolder()
  const bin = join(cwd, 'bin')
  const start = join(PACKAGE_FOLDER, 'scripts/start.js')
  const writeScript = (name: string, command: string): void =>
    writeFileSync(join(bin, name), `#!/bin/sh\nexec ${command} "$@"\n`, { mode: 0o755 })
  cpSync(SCENARIOS, join(cwd, 'etcd-scenarios'), { recursive: true })
  mkdirSync(bin)
  writeScript('etcdsim', `'${process.execPath}' '${start}'`)
  writeScript('npx', '')
  return { cwd, env: { PATH: bin + delimiter + process.env.PATH } }
}

test.runIf(hasActionlint)(
  'actionlint accepts the workflows, and rejects a broken one',
  async () => {
    const broken = join(createFolder(), 'broken.yml')
    const [sweep, scenarios] = [join(WORKFLOWS, 'sweep.yml'), join(WORKFLOWS, 'scenarios.yml')]
    writeFileSync(broken, readFileSync(sweep, 'utf8').replace('matrix.shard', 'matrix.shart'))

    expect(await run(['actionlint', sweep, scenarios, OWN_WORKFLOW])).toMatchObject({
      code: 0,
      out: '',
    })
    expect((await run(['actionlint', broken])).out).toContain('"shart" is not defined')
  },
)

test('the pull request workflow runs scenarios and writes its reports', async () => {
  const project = createProject()

  const { code, err } = await run(
    workflowCommand('scenarios.yml', 'scenarios', 'scenarios'),
    project,
  )

  expect(code, err).toBe(0)
  expect(existsSync(join(project.cwd, 'out/report.html'))).toBe(true)
})

/** Starts kube-apiserver on a simulated etcd. Returns a function that creates an object. */
async function startApiServer() {
  const world = await serve(scenarioPath('etcd-3.6.yaml'))
  const cwd = createFolder()
  const address = '127.77.23.1'
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 })
  writeFileSync(join(cwd, 'sa.key'), privateKey.export({ type: 'pkcs1', format: 'pem' }))
  writeFileSync(join(cwd, 'tokens.csv'), 'secret,admin,1,system:masters\n')
  const server = new Child(
    [
      'kube-apiserver',
      `--etcd-servers=${world.endpoints.join()}`,
      `--bind-address=${address}`,
      '--advertise-address=127.0.0.1',
      '--endpoint-reconciler-type=none',
      '--cert-dir=certs',
      '--token-auth-file=tokens.csv',
      '--service-account-key-file=sa.key',
      '--service-account-signing-key-file=sa.key',
      '--service-account-issuer=https://localhost',
      '--service-cluster-ip-range=192.0.2.0/24',
    ],
    { cwd },
  )
  onTestFinished(async () => void (await Promise.all([server.stop('SIGKILL'), world.stop()])))
  const request = (path: string, ...args: string[]) =>
    run([
      'curl',
      '-sk',
      '-H',
      'Authorization: Bearer secret',
      ...args,
      `https://${address}:6443${path}`,
    ])
  for (const path of ['/readyz', '/api/v1/namespaces/default']) {
    await vi.waitUntil(async () => (await request(path, '--fail')).code === 0, {
      timeout: 240_000,
      interval: 500,
    })
  }
  return async (object: { apiVersion: string; kind: string }) => {
    const group = object.apiVersion === 'v1' ? '/api/v1' : `/apis/${object.apiVersion}`
    const path = `${group}/namespaces/default/${object.kind.toLowerCase()}s?fieldValidation=Strict`
    return JSON.parse((await request(path, '--json', JSON.stringify(object))).out)
  }
}

test.runIf(hasKubernetes)(
  'kube-apiserver accepts the manifests, and rejects a broken one',
  { timeout: 600_000 },
  async () => {
    const create = await startApiServer()
    const manifests = [...readManifests('sweep.yaml'), ...readManifests('merge.yaml')]
    const broken = JSON.stringify(manifests[1]).replace('completionMode', 'completionMod')

    expect((await create(JSON.parse(broken))).message).toContain('unknown field')
    for (const manifest of manifests) expect(await create(manifest)).toMatchObject(manifest)
  },
)

test('the Job has as many completions as shards', () => {
  const { completions, template } = jobOf('sweep.yaml')

  expect(template.spec.containers[0].env).toContainEqual({
    name: 'SHARDS',
    value: `${completions}`,
  })
})

test('the image has the scenarios where the Job looks for them', () => {
  const [, folder] =
    /^COPY .*etcd-scenarios (\S+)$/m.exec(readFileSync(join(MANIFESTS, 'Dockerfile'), 'utf8')) ?? []

  expect(jobOf('sweep.yaml').template.spec.containers[0].env).toContainEqual({
    name: 'SCENARIOS',
    value: folder,
  })
})

test.each([
  {
    name: 'GitHub Actions',
    shard: workflowCommand('sweep.yml', 'shard', 'fuzz'),
    merge: workflowCommand('sweep.yml', 'merge', 'merge'),
    variable: 'SHARD',
    indexes: ['1', '2'],
  },
  {
    name: 'Kubernetes',
    shard: jobOf('sweep.yaml').template.spec.containers[0].command,
    merge: jobOf('merge.yaml').template.spec.containers[0].command,
    variable: 'JOB_COMPLETION_INDEX',
    indexes: ['0', '1'],
  },
])(
  'a sweep on $name resumes a killed shard and merges the results',
  { timeout: 600_000 },
  async ({ shard, merge, variable, indexes: [first, second] }) => {
    const { cwd, env } = createProject()
    const job = { SCENARIOS, SEEDS: '1..24', SHARDS: '2' }
    const start = (index: string | undefined) =>
      new Child(shard, { cwd, env: { ...env, ...job, [variable]: index } })
    const results = join(cwd, `out/${second}.ndjson`)
    // The first line is the plan.
    const readRuns = () =>
      existsSync(results) ? readFileSync(results, 'utf8').split('\n').slice(1, -1) : []

    expect(await start(first).ended).toMatchObject({ code: 0 })
    const victim = start(second)
    await vi.waitUntil(() => readRuns().length > 0, { timeout: 240_000, interval: 10 })
    await victim.stop('SIGKILL')
    const finished = readRuns()
    const partial = await run(merge, { cwd, env })
    expect(await start(second).ended).toMatchObject({ code: 0 })
    const complete = await run(merge, { cwd, env })

    expect([partial.code, partial.out]).toEqual([1, expect.stringContaining('INCOMPLETE')])
    expect([complete.code, complete.out]).toEqual([0, expect.stringContaining('24 of 24')])
    for (const name of ['failover.yaml@3.5', 'failover.yaml@3.6', 'rolling-upgrade.yaml'])
      expect(complete.out).toContain(name)
    for (const line of finished)
      expect(readRuns().filter((other) => other === line)).toHaveLength(1)
  },
)
