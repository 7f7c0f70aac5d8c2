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
      - uses: actions/checkout@v7
        with:
          # The contracts of the releases read their commits.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: "26"
      # With micromamba on the PATH, the script installs etcd, Kubernetes, Helm, kustomize and actionlint.
      - uses: mamba-org/setup-micromamba@v3
      - run: .ci/run
      - name: Keep the times of the steps and test files
        if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: ci-times
          path: results/ci
