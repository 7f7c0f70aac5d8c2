/** A change tells its reviewer what to do besides applying the files, in the order in which it must be done. */
import { afterAll, describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { updateSteps } from "../../src/remedies/fixes/manual-steps.ts";
import { FIXES } from "../../src/remedies/fixes/table.ts";

import { manifestKey } from "../../src/remedies/manifests/edits.ts";
import { Workspace } from "../app/cli/harness.ts";
import { FIX_CASES, type ListedFix } from "./fix-cases.ts";
import { candidatesIn, openedIn } from "./situations.ts";
import { ofKind, scenarioOf } from "./workload-scenarios.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

/** Returns the first alternative that applies. */
async function firstOf(fix: ListedFix, title: string) {
  const { scenario, ...asked } = present(FIX_CASES[fix][title], "the case exists");
  const { candidates, wanted } = await candidatesIn(workspace, scenario, { fix, ...asked });
  return { ...present(candidates[0], "the fix applies"), wanted };
}

const matching = (patterns: readonly RegExp[]) => patterns.map((one) => expect.stringMatching(one));
const NEW_CLASS = /^Before .* delete StorageClass data, .* refuses to update its/;
const MORE_REPLICAS = /^Before .* numberOfReplicas to 2 .* StorageClass data/;
const NOT_WITH_ONE = /^Do not .*pod-deletion-policy .* StorageClass data/;

it.each<[ListedFix, string, RegExp[]]>([
  [
    "claim",
    "an emptyDir",
    [/^Before any other step.* export/, /delete StatefulSet shop\/db/, /^After .* import/],
  ],
  [
    "parallelStart",
    "a StatefulSet",
    [/delete StatefulSet shop\/db with --cascade=orphan.*podManagementPolicy/],
  ],
  ["lateBinding", "Immediate", [NEW_CLASS, /^After .* in the wrong zone/]],
  ["longhornReplicas", "strict-local", [/detach .* best-effort/, MORE_REPLICAS, NEW_CLASS]],
  ["longhornRelease", "one replica", [NOT_WITH_ONE]],
  ["longhornRelease", "the ConfigMap", []],
  ["longhornRelease", "the scenario", [/^Set Longhorn's node-down.* only in the scenario/]],
  ["longhornFailover", "a new Setting", [/ReadWriteMany/]],
  ["failsafe", "Spilo's configuration", [/"patronictl edit-config -s failsafe_mode=true"/]],
  ["failsafe", "Zalando's resource", []],
  [
    "syncReplication",
    "Spilo's configuration",
    [/-s synchronous_mode=true -s synchronous_mode_strict=true -s synchronous_node_count=1"/],
  ],
  ["confirmedWrites", "a Deployment", []],
  [
    "confirmedWrites",
    "an immutable ConfigMap",
    [/delete ConfigMap shop\/producer/, /^After .* restart the pods/],
  ],
  ["confirmedWrites", "Patroni's parameters", [/-s postgresql\.parameters\.synchronous_commit=on"/]],
  [
    "partitions",
    "one replica without racks",
    [/^Before .* 3 replicas to each partition/, /^Do not raise min\.insync/, /reassign .* over the zones/],
  ],
  ["partitions", "a topic of a rule", [/^Set min\.insync\.replicas to 2 for the topic orders of shop\/db/]],
  ["etcdLayout", "a majority in one centre", [/snapshot/, /1 in a, 1 in b and 1 in far/]],
  [
    "entryPlaces",
    "a proxy behind a virtual IP",
    [/entry point proxy on a host in b/, /entry point lb on a host in b/],
  ],
  ["crossZone", "an annotation", []],
  ["apiLoadBalancer", "one address", [/^Provide a load balancer/, /certificate of each/, /every kubeconfig/]],
  ["nodes", "a pool in one zone", [/grow pool web in zone b to 1 node/, /restart the pods/]],
])("%s for %s has its steps", async (fix, title, patterns) => {
  const { candidate } = await firstOf(fix, title);
  const steps = candidate.shown().flatMap(({ manualSteps = [] }) => manualSteps);
  expect(steps).toEqual(matching(patterns));
  if (patterns.length > 0) expect(steps).toMatchSnapshot();
});

it("warns of a volume with one replica although an earlier change has given its class two", async () => {
  const { candidate, wanted } = await firstOf("longhornReplicas", "one replica");
  const { model } = (await candidate.files.compile()).compiled;
  const [release] = FIXES.longhornRelease.alternatives;
  const both = candidate.with({ ...wanted, model, fix: "longhornRelease" }, present(release, "it has one"));
  expect(both?.shown().flatMap(({ manualSteps = [] }) => manualSteps)).toEqual(
    matching([MORE_REPLICAS, NEW_CLASS, NOT_WITH_ONE]),
  );
});

describe("a new pod template", () => {
  const ON_DELETE = { updateStrategy: { type: "OnDelete" } };
  it.each<[string, object, RegExp[]]>([
    ["Deployment", {}, []],
    ["StatefulSet", {}, []],
    ["StatefulSet", ON_DELETE, [/^After .* delete the pods of StatefulSet web/]],
    ["DaemonSet", ON_DELETE, [/^After .* delete the pods of DaemonSet web/]],
    ["ReplicaSet", {}, [/^After .* delete the pods of ReplicaSet web/]],
    ["Job", {}, [/^Before .* delete Job web .* refuses to update its spec\.template/]],
  ])("of a %s with %j needs the steps %s", async (kind, spec, patterns) => {
    const files = await openedIn(workspace, scenarioOf({ objects: [ofKind(kind, { spec })] }));
    const object = manifestKey(kind === "Job" ? "batch" : "apps", kind, "", "web");
    const stepsFor = (...path: string[]) => updateSteps(files, [{ op: "set", object, path, value: 1 }]);
    expect(stepsFor("spec", "template", "spec", "terminationGracePeriodSeconds")).toEqual(matching(patterns));
    expect(stepsFor("spec", kind === "Job" ? "parallelism" : "minReadySeconds")).toEqual([]);
  });
});
