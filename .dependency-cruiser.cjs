// The layering of src/. docs/architecture.md explains it; `npm run check:layers` enforces it.

/** Folders of each group, in dependency order. */
const GROUPS = {
  base: [],
  sim: ['kernel', 'network', 'host'],
  etcd: [
    'raft',
    'goraft',
    'v2store',
    'mvcc',
    'lease',
    'auth',
    'api',
    'client',
    'shared',
    'discovery',
    'v04',
    'server',
    'etcdctl',
    'workload',
  ],
  machine: ['image', 'systemd', 'cloudinit', 'ignition', 'init', 'lint'],
  world: [],
  analysis: ['models', 'invariants', 'linearizability', 'requests', 'health', 'render'],
  harness: ['scenario', 'files', 'engine', 'verdict', 'report', 'run', 'view'],
  search: [],
  interop: ['wire', 'apps', 'serve', 'exec', 'confirm'],
  frontends: ['testing', 'playground', 'cli'],
}
const SERVER_FOLDERS = ['options', 'transport', 'apply', 'raft', 'api', 'proxy', 'boot']
const CORES = '^src/etcd/(raft|goraft|v2store|mvcc|lease|auth)/'

/** The engine labels a lack of progress with its known bug while the state is still there. */
const KNOWN_BUGS = '^src/harness/verdict/known-bugs/explain\\.ts$'

const anyOf = (names) => `(${names.join('|')})`
const forbid = (name, from, to) => ({ name, severity: 'error', from, to })

/** Forbids each folder under `parent` to import from the folders listed after it. */
const ordered = (name, parent, folders) =>
  folders.slice(0, -1).map((folder, index) =>
    forbid(
      name,
      { path: `^${parent}/${folder}/` },
      {
        path: `^${parent}/${anyOf(folders.slice(index + 1))}/`,
        ...(folder === 'engine' && { pathNot: KNOWN_BUGS }),
      },
    ),
  )

const knownFolders = Object.entries(GROUPS).map(([group, folders]) =>
  folders.length === 0 ? group : `${group}/${anyOf(folders)}`,
)

module.exports = {
  forbidden: [
    forbid('no-cycles', {}, { circular: true }),
    forbid('no-unresolved', {}, { couldNotResolve: true }),
    forbid('unlisted-folder', {}, { path: '^src/.+/', pathNot: `^src/${anyOf(knownFolders)}/` }),
    ...ordered('group-order', 'src', Object.keys(GROUPS)),
    ...Object.entries(GROUPS).flatMap(([group, folders]) =>
      ordered('folder-order', `src/${group}`, folders),
    ),
    ...ordered('server-order', 'src/etcd/server', SERVER_FOLDERS),
    forbid('machine-knows-no-etcd', { path: '^src/machine/' }, { path: '^src/etcd/' }),
    forbid(
      'cores-import-base-only',
      { path: CORES },
      { path: '^src/', pathNot: '^src/(base|etcd/$1)/' },
    ),
    forbid(
      'world-order',
      { path: '^src/world/(?!bugs/|trace/)' },
      { path: '^src/world/(bugs|trace)/' },
    ),
    ...ordered('world-order', 'src/world', ['bugs', 'trace']),
    // Importing a barrel would make every CLI command load the whole simulator.
    forbid('no-barrel-imports', { path: '^src/.+/' }, { path: '^src/(index|node)\\.ts$' }),
    // Renderings are functions of the trace: they may know the types of the
    // simulated programs, but must not run their code.
    forbid(
      'views-import-types-only',
      { path: '^src/(world/trace|analysis/(requests|render))/' },
      {
        path: '^src/(sim/(network|host)|etcd|machine|world(?!/trace/))/',
        pathNot: [
          // Pure functions of a record or of the members' views.
          '^src/world/(pattern|actions/(action-properties|impact|repetition)|host-roles|processes/is-etcd)\\.ts$',
          '^src/sim/host/cluster-status\\.ts$',
          // The names of files and of disk steps.
          '^src/sim/host/disk(-steps)?\\.ts$',
          // The names of the requests to the discovery service, and of those for a lock.
          '^src/etcd/shared/(discovery-event|lock-purpose)\\.ts$',
          // The IDs of a workload's requests.
          '^src/etcd/workload/config\\.ts$',
          // The parsers of etcdctl's arguments and input, which the trace records as they were written.
          '^src/etcd/etcdctl/(command-line|id-variables|txn)\\.ts$',
          // The parser of HTTP requests, for the same reason.
          '^src/etcd/api/route\\.ts$',
          // The parser of recorded responses, and the rules by which a client classifies them.
          '^src/etcd/(api/methods|client/(read-call|conclusion))\\.ts$',
          '^src/sim/network/http\\.ts$',
        ],
        dependencyTypesNot: ['type-only'],
      },
    ),
    // A checker that ran the code it checks could not find an error that all members share.
    forbid(
      'models-are-independent',
      { path: '^src/analysis/models/' },
      { path: '^src/', pathNot: '^src/(base|etcd/api|analysis/models)/' },
    ),
    forbid(
      'checkers-run-no-etcd-code',
      { path: '^src/analysis/(invariants|linearizability)/' },
      { path: '^src/etcd/', pathNot: '^src/etcd/api/', dependencyTypesNot: ['type-only'] },
    ),
    forbid(
      'engine-runs-in-a-browser',
      {
        path: '^src/',
        pathNot: '^src/(harness/files|interop|frontends/(testing|cli))/',
      },
      { dependencyTypes: ['core'] },
    ),
    // The engine and the search work without interop/, and so does the playground.
    forbid(
      'playground-is-simulated-only',
      { path: '^src/frontends/playground/' },
      { path: '^src/(interop|harness/files|frontends/testing)/' },
    ),
    // The playground is bundled, so its UI libraries are development dependencies.
    forbid(
      'declared-dependencies',
      { path: '^src/', pathNot: '^src/frontends/playground/' },
      { dependencyTypes: ['npm-dev', 'npm-no-pkg'], dependencyTypesNot: ['npm-peer'] },
    ),
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    tsPreCompilationDeps: true,
    enhancedResolveOptions: { exportsFields: ['exports'], conditionNames: ['import', 'default'] },
  },
}
