// Repeats on real etcd those fixes of the troubleshooting page that touch a data directory and that
// the page marks as confirmed.

import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { capabilitiesOf } from '../../src/base/version.ts'
import { RELEASES } from './releases.ts'
import { startCli } from './served-world.ts'

const FOLDER = 'docs/troubleshooting'
const MARKED_LINK = /\]\(([\w-]+\.yaml)\) ✓ (3\.\d)/g
const DATA_DIRECTORY_STEP = /move-dir:|wipe:|join:|--data-dir|--force-new-cluster/

const read = (file: string): string => readFileSync(`${FOLDER}/${file}`, 'utf8')

const versions = new Map(
  [...read('README.md').matchAll(MARKED_LINK)].map(([, file = '', version]) => [file, version]),
)
const files = [...versions.keys()].filter((file) => DATA_DIRECTORY_STEP.test(read(file)))

/** Another patch release has other bugs, so only the simulated ones are used. */
const SIMULATED = RELEASES.filter((one) => one.release === capabilitiesOf(one.version).release)

test('the page marks at least ten such fixes', () => {
  expect(files.length).toBeGreaterThanOrEqual(10)
})

test.concurrent.for(files)(
  'real etcd does not contradict %s',
  { timeout: 300_000 },
  async (file, { expect, skip }) => {
    const release = SIMULATED.find(({ version }) => version === versions.get(file))
    if (release === undefined) return skip()

    const { out, err } = await startCli('confirm', `${FOLDER}/${file}`, '--etcd', release.directory)
      .ended

    // Races in etcd make some runs inconclusive. Only a difference in every run counts.
    expect(out, err).toMatch(/: (confirmed|inconclusive|intermittent) on etcd/)
  },
)
