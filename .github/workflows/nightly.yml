# actionlint accepts this workflow, but it has not run on GitHub yet.
name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  nightly:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: "24"
      - run: npm ci
      - run: npm run nightly
      - name: Keep the inputs that failed
        if: ${{ failure() }}
        uses: actions/upload-artifact@v4
        with:
          name: nightly-results
          path: results
