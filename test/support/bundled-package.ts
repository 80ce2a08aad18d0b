import { copyFileSync, mkdtempSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Metafile } from 'esbuild'
import { bundlePackage } from '../../scripts/build/bundle.ts'
import { PACKAGE_FOLDER } from '../../src/harness/files/package.ts'

export interface BundledPackage {
  /** The folder with etcdsim.js, worker.js and the entry points of the library. */
  readonly dist: string
  readonly metafile: Metafile
}

/**
 * Bundles the current sources into a temporary folder. A process starts several times faster from
 * the bundle than through tsx.
 */
export async function createBundledPackage(): Promise<BundledPackage> {
  const root = mkdtempSync(join(tmpdir(), 'etcdsim-build-'))
  for (const name of ['node_modules', 'scenarios']) {
    symlinkSync(join(PACKAGE_FOLDER, name), join(root, name), 'junction')
  }
  copyFileSync(join(PACKAGE_FOLDER, 'package.json'), join(root, 'package.json'))
  const dist = join(root, 'dist')
  return { dist, metafile: await bundlePackage(dist) }
}
