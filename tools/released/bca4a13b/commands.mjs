// The contracts of this release. They cover what was new in it; ../README.md describes the format.
const check = (rest) => `check ${rest} --workers 0 --out OUT`;
const ID = "single-replica:deployment/office/notes";
const found = (findings) => findings.find(({ id }) => id === ID);

export const contracts = [
  {
    command: check("stored/weak --format json"),
    exit: 1,
    holds: ({ passed, findings }) =>
      passed === false && found(findings).fails && found(findings).severity === "critical",
  },
  {
    command: check(
      "stored/weak/app.yaml --config stored/configured/seatrial.yaml --no-fixes --fail-on never --strict --details --format sarif",
    ),
    exit: 0,
    // Code hosts match the alerts of two commits by this fingerprint.
    holds: ({ version, runs }) =>
      version === "2.1.0" &&
      runs[0].results.some(
        ({ partialFingerprints, suppressions }) =>
          partialFingerprints["seatrialFinding/v1"] === ID && suppressions.length > 0,
      ),
  },
  {
    // A corrected figure may make the finding worse than the stored one, but never new.
    command: check("stored/weak --no-fixes --baseline stored/baseline.json --json"),
    holds: ({ passed, findings }) =>
      ["known", "worse"].includes(found(findings).baseline.state) &&
      passed === findings.every(({ fails }) => !fails),
  },
  {
    command: check("stored/configured --no-fixes --json"),
    holds: ({ name, findings, accepted }) =>
      name === "office" &&
      !found(findings) &&
      found(accepted).accepted.reason === "The notes are kept in memory.",
  },
  {
    command: check("stored/editable --fix --format markdown"),
    exit: 0,
    holds: (_, read) => /^# One replica[\s\S]*\n {2}replicas: [2-9]\n/.test(read("stored/editable/app.yaml")),
  },
  { command: check("stored/absent --quiet"), exit: 2 },
  {
    command: check("stored/cluster.json --no-fixes --fail-on warning --format junit"),
    exit: 1,
    holds: (text, read) =>
      text.includes("<failure") &&
      text.includes(ID) &&
      ["junit.xml", "summary.md", "findings.sarif"].every((file) => read(`OUT/${file}`)),
  },
  {
    command: "snapshot --context any --kubeconfig any --namespace office --force --out OUT/cluster.json",
    exit: 0,
    holds: (_, read) =>
      JSON.parse(read("OUT/cluster.json")).items.filter(({ kind }) => kind === "Node").length === 3,
  },
  { command: "init stored/cluster.json --strict --workers 0 --out OUT", exit: 0 },
  { command: "schedule --snapshot stored/cluster.json --kubernetes-version 1.36 -o json", exit: 0 },
  {
    command:
      "plan stored/cluster.json --survive anyZone --types m6i.* c6i.xlarge --prices stored/prices.csv --no-simulate --workers 0 --out OUT --json",
    exit: 0,
  },
  {
    command:
      "plan stored/fields/scenario.yaml --survive anyZone --hpa-max --utilisation 80% --no-simulate --workers 0 --out OUT --json",
    exit: 0,
  },
  {
    command: "run stored/fields/scenario.yaml --replications 1 --workers 0 --out OUT --json",
    holds: ({ failed }) => failed.length === 0,
  },
  {
    command:
      "validate scenarios/cascade/scenario.yaml scenarios/gpu-teams/scenario.yaml scenarios/layouts/3-cities.yaml scenarios/etcd-flapping-link/scenario.yaml scenarios/cascade/study.yaml scenarios/postgres-layouts/async-metro.yaml scenarios/postgres-layouts/sync-nearest.yaml stored/configured/seatrial.yaml --json",
    exit: 0,
  },
  { command: "merge stored/shards --out OUT --json" },
  { command: "run stored/study.yaml --resume --workers 0 --out stored/killed --json" },
  { command: "schema Check", exit: 0, holds: ({ properties }) => "accepted" in properties.spec.properties },
  { command: "completion bash", exit: 0 },
  {
    command: "node stored/program.mjs OUT",
    exit: 0,
    holds: ({ passed, rules, sarifVersion, verdicts, validated }) =>
      passed &&
      rules.includes("single-replica") &&
      sarifVersion === "2.1.0" &&
      verdicts.length === 2 &&
      validated === 1,
  },
];

/** Items that a correct result may lack, because they depend on the findings or on the wording. They are not recorded. */
export const optional = new RegExp(
  [
    String.raw`^key \.(?:assumptions|answer|warnings|properties|runs|plan\.oneLess|plan\.now)\.`,
    String.raw`^key \.(?:column|file|line|message|path|severity|value)$`,
    String.raw`^key .*\.(?:alternative|caveats|likelihood|oneLess|worseWithMore|zeroFailureUpper95|p\d+Interval|ci95Low|ci95High|sd)\b`,
  ].join("|"),
);
