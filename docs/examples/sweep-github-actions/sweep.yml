name: etcdsim sweep
on:
  workflow_dispatch:
  schedule:
    - cron: "17 2 * * *"
permissions:
  contents: read

jobs:
  shard:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    env:
      # Runs are deterministic, so each night needs new seeds. Each scenario runs with all 1,000, on each version that it lists.
      SEEDS: ${{ github.run_number }}000..${{ github.run_number }}999
      SHARD: ${{ matrix.shard }}
      SHARDS: ${{ strategy.job-total }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with: { node-version: 22, cache: npm }
      - run: npm ci
      # After "Re-run all jobs", a shard continues from the results of its last attempt.
      - uses: actions/cache/restore@v5
        with:
          path: out
          key: sweep-${{ github.run_id }}-${{ matrix.shard }}-${{ github.run_attempt }}
          restore-keys: sweep-${{ github.run_id }}-${{ matrix.shard }}-
      - id: fuzz
        run: >-
          npx etcdsim fuzz etcd-scenarios --seeds "$SEEDS" --shard "$SHARD/$SHARDS" --max-time 110m
          --resume "out/$SHARD.ndjson" --output out/shrunk
      - if: always()
        uses: actions/cache/save@v5
        with:
          path: out
          key: sweep-${{ github.run_id }}-${{ matrix.shard }}-${{ github.run_attempt }}
      - if: always()
        uses: actions/upload-artifact@v7
        with: { name: "shard-${{ matrix.shard }}", path: out, overwrite: true }

  merge:
    needs: shard
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with: { node-version: 22, cache: npm }
      - run: npm ci
      - uses: actions/download-artifact@v8
        with: { pattern: "shard-*", path: out, merge-multiple: true }
      - id: merge
        run: npx etcdsim merge-reports out
