import { describe, expect, it } from "vitest";
import { BadInput } from "../../../src/experiments/input/bad-input.ts";
import { NO_FILES, withTexts } from "../../../src/kube/read/texts.ts";
import { loadScenario } from "../../../src/scenario/compile/compile.ts";
import { generateScenario } from "../../../src/scenario/init/generate.ts";
import { harmfulSettingsIn } from "../../simplifications/evidence.ts";

const statefulSet = (annotations: string, container: string): string => `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db, annotations: {${annotations}}}
spec:
  replicas: 3
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec: {containers: [{name: db, ${container}}]}
`;

const GALERA = "image: mariadb:11, args: [--wsrep-cluster-address=gcomm://db]";

describe("A scenario with a reduced copy of the manifests", () => {
  it.each([
    ["an argument identifies it", statefulSet("", GALERA), 1],
    [
      "an annotation adjusts what an argument identifies",
      statefulSet("seatrial.dev/application: 'detection: 7s'", GALERA),
      1,
    ],
    [
      "a variable changes the profile that an annotation names",
      statefulSet(
        "seatrial.dev/application: patroni",
        "image: x, env: [{name: C, value: 'synchronous_mode: true'}]",
      ),
      1,
    ],
    [
      "an argument switches failover off",
      statefulSet("", "image: patroni, args: ['pause: true', 'failsafe_mode: true']"),
      1,
    ],
    ["an argument is a risk", statefulSet("", "image: patroni, args: [--fsync=off]"), 2],
    ["an argument sets a timer", statefulSet("", "image: patroni, args: ['ttl: 45']"), 1],
    [
      "a variable rules a profile out",
      statefulSet("", "image: elasticsearch:8, env: [{name: discovery.type, value: single-node}]"),
      0,
    ],
  ])("has the original's application if %s", (_, text, count) => {
    const from = withTexts(NO_FILES, "", [{ path: "-", text }]);
    const options = { warn: () => {}, onSource: () => {} };
    const generated = generateScenario({ paths: ["-"], name: "db", out: "" }, from, options);
    if ("errors" in generated) throw new BadInput(generated.errors);
    const scenario = generated.files[0]?.text ?? "";
    const applications = (scenario: string, manifests = generated.files[1]?.text ?? "") => {
      const files = [
        { path: "scenario.yaml", text: scenario },
        { path: "manifests/rendered.yaml", text: manifests },
      ];
      const { compiled, problems } = loadScenario("scenario.yaml", withTexts(NO_FILES, "", files));
      if (compiled === undefined) return problems.list();
      const { applications: stores = [] } = compiled.model;
      // A rule states the effect of a setting. Only the advice reads its name.
      return [...stores.map(({ noFailoverSetting: _, ...store }) => store), ...harmfulSettingsIn(compiled)];
    };
    const withoutRules = scenario.replace(/^ {4}rules:.*\n(?: {6}.*\n)*/m, "");
    const original = applications(withoutRules, text);
    expect(original).toHaveLength(count);
    expect(applications(scenario)).toEqual(original);
    expect(applications(withoutRules)).not.toEqual(original);
  });
});
