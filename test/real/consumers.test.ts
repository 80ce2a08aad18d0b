// Runs the examples in which large, unmodified programs use `etcdsim serve` as their etcd.

import { existsSync, readFileSync } from 'node:fs'
import { describe, type TestContext, test } from 'vitest'
import { requireInput } from '../support/required-input.ts'
import { Child } from './child.ts'
import { isInstalled, KUBERNETES } from './needed-programs.ts'
import { scenarioPath, serve } from './served-world.ts'

const hasKubernetes = requireInput(KUBERNETES)

const hasPatroni = requireInput({
  name: 'patroni',
  isPresent: isInstalled('patroni') && existsSync('/usr/lib/postgresql'),
  hint: 'On Debian, install patroni, python3-etcd and postgresql.',
})

const readExample = (name: string, file: string): string =>
  readFileSync(new URL(`../../docs/examples/${name}/${file}`, import.meta.url), 'utf8')

interface Example {
  readonly name: string
  /** The loopback address of the example's own servers. */
  readonly address: string
  /** The user to run as if the tests run as root. */
  readonly user?: string
}

/** Checks that an example prints what its README says, and that no invariant is violated. */
async function checkExample(
  { name, address, user }: Example,
  { expect, onTestFinished }: TestContext,
) {
  const world = await serve(scenarioPath('etcd-3.6.yaml'))
  const env = {
    ETCD_ENDPOINTS: world.endpoints.join(),
    ETCDSIM_CONTROL: world.control,
    ADDRESS: address,
  }
  const asUser =
    user !== undefined && process.getuid?.() === 0
      ? [`--reuid=${user}`, `--regid=${user}`, '--clear-groups']
      : []
  // SIGTERM lets the script stop its servers. It is passed as text, which any user can read.
  const script = new Child(
    ['setpriv', ...asUser, '--pdeathsig=TERM', 'bash', '-c', readExample(name, 'run.sh')],
    { env: { ...env, HOME: '/' }, cwd: '/' },
  )
  onTestFinished(async () => void (await Promise.all([script.stop(), world.stop()])))

  const { code, out, err } = await script.ended
  const state = JSON.parse(await (await fetch(`${world.control}/_sim/state`)).text())

  const [, documented] = /```text\n(.*?)```/s.exec(readExample(name, 'README.md')) ?? []
  expect([code, out], err).toEqual([0, documented])
  expect([state.violations, world.process.err]).toEqual([[], ''])
}

describe('on `etcdsim serve`', { timeout: 600_000 }, () => {
  test.runIf(hasKubernetes)(
    'kube-apiserver keeps its objects through a partition and a leader loss',
    (context) => checkExample({ name: 'kubernetes', address: '127.77.20.1' }, context),
  )

  test.runIf(hasPatroni)(
    'Patroni fails over when the member of the primary is partitioned',
    (context) =>
      checkExample({ name: 'patroni', address: '127.77.21.1', user: 'postgres' }, context),
  )
})
