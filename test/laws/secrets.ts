// Generates user-data with marked secrets in each format and encoding, and finds those in outputs.

import { createHash } from 'node:crypto'
import { constants, gunzipSync, gzipSync } from 'node:zlib'
import fc from 'fast-check'
import { stringify } from 'yaml'

/** Each secret begins with this word, which nothing distinguishes from any other. */
export const MARK = 'marmalade'

export const PROXY = `http://me:${MARK}@proxy.example`

interface Piece {
  readonly files?: Readonly<Record<string, string>>
  /** Lines of etcd's unit. */
  readonly etcd?: string
  readonly flags?: string
  /** Lines of a unit that etcd does not depend on. */
  readonly helper?: string
}

const listPieces = (word: string): readonly Piece[] => [
  {
    files: {
      '/etc/ssl/etcd/a.key': `-----BEGIN EC PRIVATE KEY-----\n/${word}+x\n${word}==\n-----END EC PRIVATE KEY-----\n`,
    },
  },
  { files: { '/etc/notes': word, '/root/.netrc': `machine a login b password ${word}\n` } },
  { files: { '/root/.docker/config.json': `{"auths":{"r.example":{"auth":"${word}"}}}` } },
  { files: { '/etc/other.env': `ANYTHING=${word}\n` }, helper: 'EnvironmentFile=/etc/other.env' },
  {
    files: {
      '/etc/etcd.env': `# was ${word}\nETCD_ROOT_PASSWORD="${word} ${word}"\nVAULT_TOKEN=${word}\nSTRIPE=${word}\nPEM='a\n${word}'\nETCD_SNAPSHOT_COUNT=500\n`,
    },
    etcd: 'EnvironmentFile=/etc/etcd.env',
  },
  {
    files: {
      '/opt/bin/prepare': `#!/bin/sh\n# ${word}\nlogin ${word}\nrm -rf /var/lib/etcd/member\n`,
    },
    helper: 'ExecStartPre=/opt/bin/prepare',
  },
  {
    etcd: `# ${word}\nEnvironment="DB_PASSWORD=${word} ${word}" AWS_SECRET_ACCESS_KEY=${word} GOMAXPROCS=2`,
  },
  { etcd: `Environment=HTTPS_PROXY=http://me:${word}@proxy.example:3128 NO_PROXY=*` },
  { etcd: `Environment=X=${word}\nExecStartPre=/usr/bin/curl -u me:\${X} https://vault.example/a` },
  {
    etcd: `ExecStartPre=/bin/sh -c 'curl -H "Authorization: Bearer ${word}" \\\n  -H "X-Vault-Token: ${word}" "https://a.example/b?sig=${word}&c=${word}"'`,
  },
  { etcd: `ExecStartPre=/usr/bin/docker login -u ci -p ${word} r.example` },
  { etcd: `ExecStartPre=/bin/sh -c 'echo ${word} | docker login --password-stdin r.example'` },
  { etcd: `ExecStartPre=/usr/bin/register ${word} https://hooks.example/${word}` },
  { etcd: `ExecStartPost=/usr/bin/etcdctl --user root:${word} user add app:${word}` },
  { etcd: `SetCredential=db:${word}` },
  { flags: `--discovery-user me --discovery-password ${word}` },
  { etcd: `Environment=ETCDCTL_USER=root:${word}` },
  {
    helper: `ExecStartPre=/usr/bin/agent enrol ${word} \\\n  "${word} ${word}"\nEnvironment=ANY=${word}`,
  },
  { helper: `ExecStartPre=/usr/bin/docker run --rm -e ANY=${word} -e "B=${word} ${word}" agent` },
  { helper: `ExecStartPre=/usr/bin/etcdctl put password ${word}` },
  { etcd: `ExecStop=/usr/bin/notify ${word}\nExecReload=/usr/bin/notify ${word}\nX-Note=${word}` },
  { etcd: `Environment=COLOUR=${word} ETCD_FLAVOUR=${word}\nSyslogIdentifier=${word}` },
  { etcd: `ExecStartPre=-/usr/bin/podman run --rm -e COLOUR=${word} agent ${word}` },
  {
    flags: `--initial-advertise-peer-urls http://10.0.0.1:2380 --discovery-proxy ${PROXY}`,
  },
  { helper: `ExecStartPre=/bin/sh -c 'echo ${word} > /var/lib/etcd/note'` },
  {
    files: {
      '/etc/systemd/network/10.network': `[Match]\nName=eth0\n[WireGuard]\nPrivateKey=${word}\n`,
    },
  },
  {
    files: {
      '/etc/sysctl.d/a.conf': `kernel.domainname = ${word}\n`,
      '/etc/profile.d/a.sh': `export A=${word}\n`,
    },
  },
]

const ENCODINGS = ['plain', 'percent', 'base64', 'gzip'] as const
export const FORMATS = [
  'butane',
  'ignition',
  'ignition-2',
  'cloud-config',
  'gzip',
  'script',
] as const

export interface Recipe {
  readonly format: (typeof FORMATS)[number]
  /** The position of each piece, and the encoding of its files. */
  readonly pieces: readonly (readonly [number, (typeof ENCODINGS)[number]])[]
  readonly hasDropIn: boolean
}

export const recipes = (format: Recipe['format']): fc.Arbitrary<Recipe> =>
  fc.record({
    format: fc.constant(format),
    pieces: fc.uniqueArray(
      fc.tuple(fc.nat(listPieces('').length - 1), fc.constantFrom(...ENCODINGS)),
      { selector: ([position]) => position, minLength: 6, size: 'max', maxLength: 16 },
    ),
    hasDropIn: fc.boolean(),
  })

const pack = (text: string, encoding: string) =>
  (encoding === 'gzip' ? gzipSync(text) : Buffer.from(text)).toString('base64')

/** Returns text, or gzip data with one character per byte. */
export function writeUserData({ format, pieces, hasDropIn }: Recipe, variant = ''): string {
  const word = MARK + variant
  const all = listPieces(word)
  const chosen = pieces.map(([position, encoding]) => ({ ...all[position], encoding }))
  const join = (key: 'etcd' | 'flags' | 'helper', separator = '\n') =>
    chosen.flatMap((piece) => piece[key] ?? []).join(separator)
  const files = chosen.flatMap(({ files = {}, encoding }) =>
    Object.entries(files).map(([path, text]) => ({ path, text, encoding })),
  )
  const service = (lines: string) => `[Service]\n${lines}\n[Install]\nWantedBy=multi-user.target\n`
  const start = `ExecStart=/usr/bin/etcd --name m1 --data-dir /var/lib/etcd --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://10.0.0.1:2379 ${join('flags', ' ')}`
  const units = [
    {
      name: 'kv.service',
      text: service(`${hasDropIn ? '' : join('etcd')}\n${start}`),
      dropIns: hasDropIn ? [`[Service]\n${join('etcd')}\n`] : [],
    },
    {
      name: 'helper.service',
      text: service(`Type=oneshot\n${join('helper')}\nExecStart=/usr/bin/true`),
      dropIns: [],
    },
  ]
  if (format === 'script')
    return `#!/bin/sh\n${[...files, ...units].map(({ text }) => `cat <<END\n${text}\nEND\n`).join('')}`
  if (format === 'cloud-config' || format === 'gzip') {
    const config = {
      users: [{ name: 'core', passwd: `$6$${word}`, gecos: word }],
      ssh_authorized_keys: [`ssh-rsa ${word} ${word}`],
      write_files: files.map(({ path, text, encoding }) =>
        encoding === 'base64' || encoding === 'gzip'
          ? {
              path,
              encoding: encoding === 'gzip' ? 'gz+b64' : 'b64',
              content: pack(text, encoding),
            }
          : { path, content: text },
      ),
      coreos: {
        locksmith: { etcd_password: word },
        units: units.map(({ name, text, dropIns }) => ({
          name,
          command: 'start',
          content: text,
          drop_ins: dropIns.map((content) => ({ name: '10.conf', content })),
        })),
      },
    }
    const text = `#cloud-config\n# ${word}\n${stringify(config, { lineWidth: 0 })}`
    return format === 'gzip' ? gzipSync(text).toString('latin1') : text
  }
  const isButane = format === 'butane'
  const isOld = format === 'ignition-2'
  const toContents = (text: string, encoding: string) => ({
    ...(encoding === 'plain' && isButane
      ? { inline: text }
      : encoding === 'base64' || encoding === 'gzip'
        ? { source: `data:;base64,${pack(text, encoding)}` }
        : { source: `data:,${encodeURIComponent(text)}` }),
    ...(encoding === 'gzip' && { compression: 'gzip' }),
    verification: { hash: `sha512-${createHash('sha512').update(text).digest('hex')}` },
  })
  const remote = {
    source: `https://me:${word}@files.example/a?X-Amz-Signature=${word}`,
    ...(!isOld && {
      [isButane ? 'http_headers' : 'httpHeaders']: [{ name: 'X-Any', value: word }],
    }),
  }
  const others = [{ source: `data:,${word}` }, { source: `data:,${word}x` }, remote]
  const config = {
    ignition: {
      ...(!isButane && { version: isOld ? '2.3.0' : '3.3.0' }),
      ...(hasDropIn && { config: { [isOld ? 'append' : 'merge']: others } }),
    },
    passwd: {
      users: [
        {
          name: 'core',
          gecos: word,
          [isButane ? 'password_hash' : 'passwordHash']: `$6$${word}`,
          [isButane ? 'ssh_authorized_keys' : 'sshAuthorizedKeys']: [`ssh-rsa ${word} ${word}`],
        },
      ],
    },
    storage: {
      files: [
        ...files.map(({ path, text, encoding }) => ({
          path,
          contents: toContents(text, encoding),
        })),
        {
          path: '/opt/remote',
          contents: remote,
          ...(!isOld && { append: [toContents(word, 'base64')] }),
        },
      ].map((file) => (isOld ? { filesystem: 'root', ...file } : file)),
    },
    systemd: {
      units: units.map(({ name, text, dropIns }) => ({
        name,
        enabled: true,
        contents: text,
        dropins: dropIns.map((contents) => ({ name: '10.conf', contents })),
      })),
    },
  }
  return isButane
    ? `variant: flatcar # ${word}\nversion: 1.0.0\n${stringify(config, { lineWidth: 0, aliasDuplicateObjects: false })}`
    : `${JSON.stringify(config, null, hasDropIn ? 2 : 0)}\n`
}

/** A character that is left out, doubled or replaced, or a line with another indentation. */
export const typingErrors = fc.record({
  position: fc.noBias(fc.nat(2 ** 20)),
  kind: fc.constantFrom('omit', 'omit', 'outdent', 'indent', ...':=" \'{}[],-#|&*!\t\\'),
})

/** Leaves the secrets themselves intact, so that they can be found. */
export function mistype(
  text: string,
  { position, kind }: { position: number; kind: string },
): string {
  const pattern = kind.endsWith('dent') ? /^ +/gm : /[^\w ]|(?<=\S) |^ /gm
  const matches = [...text.matchAll(pattern)]
  const { index = 0, 0: found = '' } = matches[position % matches.length] ?? {}
  const typed =
    { omit: '', outdent: found.slice(1 + (position % found.length)), indent: `${found} ` }[kind] ??
    kind
  return text.slice(0, index) + typed + text.slice(index + found.length)
}

/** Returns the text around each secret in bytes, also inside base64 and gzip. */
export function findSecrets(bytes: string, depth = 0): readonly string[] {
  const found = [...bytes.matchAll(new RegExp(MARK, 'gi'))].map(({ index }) =>
    bytes.slice(Math.max(0, index - 60), index + 20),
  )
  if (depth === 3) return found
  if (bytes.startsWith('\x1f\x8b\x08'))
    return findSecrets(
      gunzipSync(Buffer.from(bytes, 'latin1'), { finishFlush: constants.Z_SYNC_FLUSH }).toString(
        'latin1',
      ),
      depth + 1,
    )
  const blobs = bytes.match(/(?<=base64,|content: |content: \\?"|"trace":")[\w+/]{8,}/g) ?? []
  return [
    ...found,
    ...blobs.flatMap((blob) =>
      findSecrets(Buffer.from(blob, 'base64').toString('latin1'), depth + 1),
    ),
  ]
}
