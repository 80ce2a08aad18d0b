import { build, type Metafile } from 'esbuild'
import { PACKAGE_FOLDER } from '../../src/harness/files/package.ts'

/**
 * Bundles the three library entry points, the CLI and its worker into `outdir`. Shared code goes into
 * chunks, so that a command loads only what it uses. Dependencies stay external.
 */
export async function bundlePackage(outdir: string): Promise<Metafile> {
  const { metafile } = await build({
    absWorkingDir: PACKAGE_FOLDER,
    entryPoints: {
      index: 'src/index.ts',
      node: 'src/node.ts',
      testing: 'src/frontends/testing/testing.ts',
      etcdsim: 'src/frontends/cli/main.ts',
      worker: 'src/frontends/cli/worker.ts',
    },
    outdir,
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    target: 'es2022',
    packages: 'external',
    sourcemap: true,
    sourcesContent: false,
    metafile: true,
    logLevel: 'warning',
  })
  return metafile
}
