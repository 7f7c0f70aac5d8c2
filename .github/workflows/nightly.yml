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
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: "26"
      - uses: mamba-org/setup-micromamba@v3
      - name: Install kube-scheduler, Helm and kustomize
        run: |
          micromamba create --quiet --yes --prefix "$RUNNER_TEMP/kubernetes" --override-channels --channel conda-forge \
            "kubernetes-server=1.34" kubernetes-helm kustomize
          echo "$RUNNER_TEMP/kubernetes/bin" >> "$GITHUB_PATH"
      - name: Install Slurm
        run: |
          sudo apt-get update
          sudo apt-get install --yes --no-install-recommends slurmctld slurmd slurm-client munge
          # Slurm listens on the address of the host name, which must be on loopback.
          sudo hostname localhost
      - run: npm ci
      - run: npm run nightly
      - name: Keep the inputs that failed
        if: ${{ failure() }}
        uses: actions/upload-artifact@v7
        with:
          name: nightly-results
          path: results
