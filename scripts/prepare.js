// npm's `prepare` script. It builds the package if another project installs it from a git URL, for
// which npm does not run `prepack`. `npm ci` in a checkout also runs it, and needs no build.

import { execSync } from 'node:child_process'
import { realpathSync } from 'node:fs'
import { sep } from 'node:path'

/** The folder in which the user has started npm. */
const origin = realpathSync(process.env.INIT_CWD ?? '.')

if (!(origin + sep).startsWith(realpathSync('.') + sep))
  execSync('npm run build', { stdio: 'inherit' })
