name: etcd scenarios
on:
  pull_request:
permissions:
  contents: read

jobs:
  scenarios:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with: { node-version: 22, cache: npm }
      - run: npm ci
      - id: scenarios
        run: >-
          npx etcdsim run etcd-scenarios --seeds 1..20
          --reporter github --reporter html=out/report.html --reporter json=out/run.json
          --trace out/traces --trace-on failed
      - if: failure()
        uses: actions/upload-artifact@v7
        with: { name: etcd-scenarios, path: out }
