name: Seatrial check
description: Finds what would take a Kubernetes Service down, by simulating outages, drains and rollouts.
branding: { icon: activity, color: blue }

inputs:
  paths:
    description: Files, folders or glob patterns with manifests, one on each line.
    default: "."
  fail-on:
    description: The lowest severity that fails the step (critical, warning, info or never).
    default: critical
  base:
    description: >-
      A branch, tag or commit that is checked too. Only findings that are new or worse then fail the step. auto means
      the target of a pull request or merge queue, unless baseline is set. none turns the comparison off.
    default: auto
  baseline:
    description: The findings.json of an earlier check. Only findings that are new or worse then fail the step.
  config:
    description: The settings file. By default, seatrial.yaml in a checked folder or in the workspace.
  out:
    description: The folder for the results.
    default: results/check
  fixes:
    description: Whether to search for fixes.
    default: "true"
  fetch:
    description: Whether to download remote charts and the dependencies of charts.
    default: "false"
  strict:
    description: Whether an object or field that is not simulated is an error.
    default: "false"
  cache:
    description: Whether to keep the results of trials between runs, so that only changed workloads are simulated.
    default: "true"
  summary:
    description: Whether to add the findings to the job summary.
    default: "true"
  upload-sarif:
    description: Whether to upload the findings to code scanning. It needs write permission for security-events, and in a private repository read permission for actions.
    default: "false"
  category:
    description: The category in code scanning. Give each check of a repository its own.
    default: seatrial

outputs:
  exit-code:
    description: 0 if the check passed, 1 if it failed, and 2 or more if it could not run.
    value: ${{ steps.check.outputs.exit-code }}
  json:
    description: The path of findings.json.
    value: ${{ steps.check.outputs.json }}
  sarif:
    description: The path of a SARIF file for code scanning, without the accepted findings.
    value: ${{ steps.check.outputs.sarif }}
  markdown:
    description: The path of the summary.
    value: ${{ steps.check.outputs.markdown }}
  report:
    description: The path of the HTML report.
    value: ${{ steps.check.outputs.report }}

runs:
  using: composite
  steps:
    # A bash step would see another form of the PATH on Windows.
    - name: Remember the job's PATH
      id: job-path
      uses: actions/github-script@v9
      with:
        script: core.setOutput("value", process.env.PATH)

    - name: Install Node.js
      uses: actions/setup-node@v7
      with:
        node-version: "26"
        package-manager-cache: false

    # The package is not on the npm registry, so it is built from the action's own checkout, once per job.
    - name: Build Seatrial
      shell: bash
      run: |
        cd "$GITHUB_ACTION_PATH"
        [ -f dist/cli/main.js ] || npm ci --include=dev --ignore-scripts=false --no-audit --no-fund

    # The key is a prefix of the saved ones, so the newest of those is restored.
    - name: Restore the results of earlier trials
      if: ${{ inputs.cache == 'true' }}
      continue-on-error: true
      uses: actions/cache/restore@v6
      with:
        path: ${{ runner.temp }}/seatrial-cache
        key: seatrial-${{ runner.os }}-${{ github.job }}-${{ strategy.job-index }}-
        restore-keys: seatrial-${{ runner.os }}-${{ github.job }}-${{ strategy.job-index }}-

    - name: Check the manifests
      id: check
      shell: bash
      env:
        SEATRIAL_CACHE_DIR: ${{ runner.temp }}/seatrial-cache
        SEATRIAL_INPUT_PATHS: ${{ inputs.paths }}
        SEATRIAL_INPUT_FAIL_ON: ${{ inputs.fail-on }}
        SEATRIAL_INPUT_BASE: ${{ inputs.base }}
        SEATRIAL_INPUT_BASELINE: ${{ inputs.baseline }}
        SEATRIAL_INPUT_CONFIG: ${{ inputs.config }}
        SEATRIAL_INPUT_OUT: ${{ inputs.out }}
        SEATRIAL_INPUT_FIXES: ${{ inputs.fixes }}
        SEATRIAL_INPUT_FETCH: ${{ inputs.fetch }}
        SEATRIAL_INPUT_STRICT: ${{ inputs.strict }}
        SEATRIAL_INPUT_CACHE: ${{ inputs.cache }}
        SEATRIAL_INPUT_SUMMARY: ${{ inputs.summary }}
        SEATRIAL_INPUT_UPLOAD_SARIF: ${{ inputs.upload-sarif }}
      run: |
        node "$GITHUB_ACTION_PATH/tools/action/main.mjs"

    # setup-node has put its folder first, also for the job's later steps. A step can only prepend to the PATH.
    - name: Give the job its own Node.js back
      if: ${{ always() }}
      shell: bash
      env:
        JOB_PATH: ${{ steps.job-path.outputs.value }}
      run: |
        printf '%s\n' "$JOB_PATH" >> "$GITHUB_PATH"

    # actions/cache itself saves nothing after a failed check. A saved cache is immutable, so each needs a new key.
    - name: Save the results of the trials
      if: ${{ !cancelled() && steps.check.outputs.cache-id != '' }}
      continue-on-error: true
      uses: actions/cache/save@v6
      with:
        path: ${{ runner.temp }}/seatrial-cache
        key: seatrial-${{ runner.os }}-${{ github.job }}-${{ strategy.job-index }}-${{ steps.check.outputs.cache-id }}

    - name: Upload the findings to code scanning
      if: ${{ !cancelled() && inputs.upload-sarif == 'true' && steps.check.outputs.sarif != '' }}
      uses: github/codeql-action/upload-sarif@v4
      with:
        sarif_file: ${{ steps.check.outputs.sarif }}
        category: ${{ inputs.category }}
