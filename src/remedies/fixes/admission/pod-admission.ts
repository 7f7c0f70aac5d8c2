/** Fixes for pods that the API server rejects because of their own fields. */
import { parseSubject } from "../../../base/metrics/subject.ts";
import { valueAt, withValue } from "../../../base/units/plain-data.ts";
import { nameText } from "../../../base/words.ts";
import { podSecurityOf } from "../../../kube/read/kinds/pod-security.ts";
import { TEMPLATE } from "../../../kube/read/operators/field-paths.ts";
import type { Mapping } from "../../../kube/read/operators/manifest.ts";
import type { YamlPath } from "../../../kube/read/yaml-document.ts";
import { questionFor } from "../../safety.ts";
import { itemsAt } from "../../workloads/remedy.ts";
import { defineFixes, eachOf, type Proposal, RANK, type Situation } from "../fix.ts";
import { updateSteps } from "../manual-steps.ts";
import { editableObject } from "./cluster-objects.ts";

const ENFORCE = "pod-security.kubernetes.io/enforce";

export const FIXES = defineFixes({
  podSecurity: { rank: RANK.setting, alternatives: eachOf(restrictedContext, lowerLevel) },
  noBarePriority: { rank: RANK.setting, alternatives: [[noBarePriority]] },
});

function noBarePriority(situation: Situation): ReturnType<Proposal> {
  const { files, subject } = situation;
  const workload = editableObject(situation, subject);
  if (workload === undefined || "obstacle" in workload) return workload;
  const edits = workload.set(TEMPLATE, { priority: undefined });
  return {
    of: nameText(subject) + workload.inCluster,
    summary: "remove priority",
    edits,
    caveats: ["The pods then have the priority of their PriorityClass, or else the default one."],
    manualSteps: updateSteps(files, edits),
  };
}

/** It applies only if the pods need nothing else that the level forbids, such as a hostPath. */
function restrictedContext(situation: Situation): ReturnType<Proposal> {
  const { files, subject } = situation;
  const workload = editableObject(situation, subject);
  if (workload === undefined || "obstacle" in workload) return workload;
  const pod = valueAt(workload.manifest, TEMPLATE);
  const hasProfile = valueAt(pod, ["securityContext", "seccompProfile"]) !== undefined;
  const settings: [YamlPath, Mapping][] = [
    [
      ["securityContext"],
      { runAsNonRoot: true, ...(!hasProfile && { seccompProfile: { type: "RuntimeDefault" } }) },
    ],
    ...["initContainers", "containers"].flatMap((list) =>
      itemsAt(pod, [list]).flatMap((_, index): [YamlPath, Mapping][] => [
        [[list, index, "securityContext"], { allowPrivilegeEscalation: false }],
        [[list, index, "securityContext", "capabilities"], { drop: ["ALL"] }],
      ]),
    ),
  ];
  let edited = pod;
  for (const [path, members] of settings)
    for (const [key, value] of Object.entries(members)) edited = withValue(edited, [...path, key], value);
  if (pod === undefined || podSecurityOf(edited)?.level !== "restricted") return undefined;
  const edits = settings.flatMap(([path, members]) => workload.set([...TEMPLATE, ...path], members));
  return {
    of: nameText(subject) + workload.inCluster,
    summary: "a securityContext for the level restricted",
    edits,
    caveats: ["The containers then run without root and without capabilities."],
    questions: [
      {
        text: `Do the images of ${nameText(subject)} run without root and without capabilities?`,
        detail:
          "The kubelet starts an image under runAsNonRoot only if it or runAsUser names a numeric user other than 0.",
      },
    ],
    manualSteps: updateSteps(files, edits),
  };
}

function lowerLevel(situation: Situation): ReturnType<Proposal> {
  const { namespace: name = "default" } = parseSubject(situation.subject);
  const workload = editableObject(situation, situation.subject);
  const namespace = editableObject(situation, `namespace/${name}`);
  if (workload === undefined || "obstacle" in workload) return workload;
  if (namespace === undefined || "obstacle" in namespace) return namespace;
  const { level = "baseline" } = podSecurityOf(valueAt(workload.manifest, TEMPLATE)) ?? {};
  const enforced = valueAt(namespace.manifest, ["metadata", "labels", ENFORCE]);
  if (enforced === undefined || enforced === "privileged" || level === "restricted") return undefined;
  return {
    of: `namespace ${name}${namespace.inCluster}`,
    summary: `Pod Security level ${enforced} -> ${level}`,
    edits: namespace.set(["metadata", "labels"], { [ENFORCE]: level }),
    caveats: ["Every pod of the namespace may then use what that level allows."],
    questions: [
      questionFor(`May namespace ${name} admit ${level} pods?`, `It enforces the level ${enforced}.`, true),
    ],
  };
}
