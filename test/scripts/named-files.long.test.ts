import { spawnSync } from 'node:child_process'
import { expect, test } from 'vitest'

test.each([
  ['test/property', 'test:long'],
  ['test/page/sandbox.test.ts', 'test:page'],
])('npm test refuses %s, and names the script that runs it', (path, script) => {
  const args = ['node_modules/vitest/vitest.mjs', 'run', '--config', 'test/vitest.config.ts', path]
  const { status, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' })

  expect(stderr).toContain(`Run: npm run ${script} -- ${path}`)
  expect(status).toBe(2)
})
