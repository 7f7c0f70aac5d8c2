/** Fixes that change one setting of a workload or of its Service. */
import { parseSubject } from "../../../base/metrics/subject.ts";
import { valueAt } from "../../../base/units/plain-data.ts";
import { nameText } from "../../../base/words.ts";
import { TAINT_UNREACHABLE } from "../../../kube/api/well-known.ts";
import { manifestKey } from "../../manifests/edits.ts";
import { holdsData } from "../../manifests/replication.ts";
import { questionFor } from "../../safety.ts";
import { ifChanged, itemsAt, type Remedy, selectorOf, setMembers } from "../../workloads/remedy.ts";
import { defineFixes, eachOf, type Proposal, RANK, type Situation } from "../fix.ts";
import { OWN_MANIFESTS, ofWorkload } from "../workloads.ts";

/** The labels with which the StatefulSet controller tells its pods apart. */
const POD_LABELS = ["statefulset.kubernetes.io/pod-name", "apps.kubernetes.io/pod-index"];

function forbidOverlap({ files, subject }: Situation): ReturnType<Proposal> {
  if (!files.canEditManifests) return OWN_MANIFESTS;
  const { namespace = "", name } = parseSubject(subject);
  const source = files.manifests().written.get(manifestKey("batch", "CronJob", namespace, name));
  return (
    source && {
      of: nameText(subject),
      summary: "concurrencyPolicy: Forbid",
      edits: setMembers(source, ["spec"], { concurrencyPolicy: "Forbid" }),
      caveats: ["A Job is then skipped or delayed while the previous one runs."],
      questions: [{ text: `May ${nameText(subject)} skip a Job?` }],
    }
  );
}

const DAEMONS_WITHOUT_SURGE = eachOf(
  ofWorkload(({ source, workload, name }) => {
    if (source === undefined || workload.kind !== "DaemonSet") return undefined;
    return ifChanged({
      summary: "maxSurge: 0, maxUnavailable: 1",
      edits: setMembers(source, ["spec", "updateStrategy", "rollingUpdate"], {
        maxSurge: 0,
        maxUnavailable: 1,
      }),
      caveat: "Each node is then without its pod during a rollout.",
      question: { text: `May a node be without its pod of ${name} while that is replaced?` },
    });
  }),
);

const ROLLING_UPDATE = eachOf(
  ofWorkload(({ source, name }) => {
    if (source === undefined || valueAt(source.manifest, ["spec", "updateStrategy", "type"]) !== "OnDelete")
      return undefined;
    return {
      summary: "updateStrategy OnDelete -> RollingUpdate",
      edits: setMembers(source, ["spec", "updateStrategy"], { type: "RollingUpdate" }),
      caveat: "Each change of the template then replaces the pods.",
      question: questionFor(
        `May Kubernetes choose when to replace the pods of ${name}?`,
        "Its OnDelete leaves that to you.",
        true,
      ),
    };
  }),
);

export const FIXES = defineFixes({
  longerTolerations: {
    rank: RANK.setting,
    alternatives: eachOf(...[900, 3600].map((seconds) => ofWorkload(tolerating(seconds)))),
  },
  forbidOverlap: { rank: RANK.setting, alternatives: [[forbidOverlap]] },
  daemonsWithoutSurge: { rank: RANK.setting, alternatives: DAEMONS_WITHOUT_SURGE },
  rollingUpdate: { rank: RANK.setting, alternatives: ROLLING_UPDATE },
  selectAllPods: { rank: RANK.setting, alternatives: [[selectAllPods]] },
});

function selectAllPods({ files, root, subject }: Situation): ReturnType<Proposal> {
  if (root?.kind !== "onePodService") return undefined;
  if (!files.canEditManifests) return OWN_MANIFESTS;
  const { namespace = "", name } = parseSubject(root.service);
  const source = files.manifests().written.get(manifestKey("", "Service", namespace, name));
  const target = files.manifests().target(subject);
  if (source === undefined || target === undefined) return undefined;
  const written = Object.entries(valueAt(source.manifest, ["spec", "selector"]) ?? {});
  const kept = written.filter(([key]) => !POD_LABELS.includes(key));
  if (kept.length === written.length) return undefined;
  const selector = { ...Object(selectorOf(target).matchLabels), ...Object.fromEntries(kept) };
  return {
    of: `Service ${nameText(root.service)}`,
    summary: `select every pod of ${target.name}`,
    edits: setMembers(source, ["spec"], { selector }),
    caveats: ["Its clients then reach any of these pods."],
    questions: [
      {
        text: `Can every pod of ${target.name} answer the requests to ${nameText(root.service)}?`,
        objection: holdsData(target)
          ? "They hold data, and perhaps only one of them accepts writes."
          : undefined,
      },
    ],
  };
}

function tolerating(seconds: number): Remedy {
  return ({ source, paths, workload }) => {
    const current = workload.template.spec.tolerations.find(({ key }) => key === TAINT_UNREACHABLE);
    if (source === undefined || paths.pod === undefined) return undefined;
    if (current !== undefined && (current.tolerationSeconds ?? seconds) >= seconds) return undefined;
    const others = itemsAt(source.manifest, [...paths.pod, "tolerations"]).filter(
      ({ key }) => key !== TAINT_UNREACHABLE,
    );
    const longer = {
      key: TAINT_UNREACHABLE,
      operator: "Exists",
      effect: "NoExecute",
      tolerationSeconds: seconds,
    };
    return {
      summary: `tolerationSeconds ${seconds} for an unreachable node`,
      topic: "tolerations",
      edits: setMembers(source, paths.pod, { tolerations: [...others, longer] }),
      caveat: "The pods of a node that is really lost are then replaced that much later.",
      question: undefined,
    };
  };
}
