# actionlint accepts this workflow, but it has not run on GitHub yet.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  all-checks:
    # The image has Google Chrome, which the browser tests use.
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          # The contracts of the releases read their commits.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: "26"
      # With micromamba on the PATH, the script installs etcd, Kubernetes, Helm, kustomize and actionlint.
      - uses: mamba-org/setup-micromamba@v2
      - run: .ci/run
      - name: Keep the times of the steps and test files
        if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v4
        with:
          name: ci-times
          path: results/ci

  quick-tests:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        # The tests include digests, so this also checks that every version gives the same results.
        node: ["20.19", "24", "26"]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: ${{ matrix.node }}
      - run: npm ci
      - run: npm test
