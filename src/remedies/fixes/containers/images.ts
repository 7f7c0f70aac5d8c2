/** Changes to how nodes get their images. They are made in the registry, on the nodes or in the releases, so no patch has them. */
import { countText, listText, nameText } from "../../../base/words.ts";
import { isLatest, pullsAlways } from "../../../kube/api/containers.ts";
import { defineFixes, eachOf, type Proposal, RANK, type Situation } from "../fix.ts";
import { sparedCentres } from "../store.ts";
import { ofManifests, ofWorkload, pullIfNotPresent } from "../workloads.ts";

const PARALLEL_PULLS = [3, 10] as const;

/** It has a digest, or a tag with all three numbers of a version. A shorter one, such as `1.27`, usually moves. */
const VERSIONED_IMAGE = /@|:v?\d+\.\d+\.\d+[^/]*$/;

export const FIXES = defineFixes({
  /** How much the pulls gain depends on `kubelet.pullsAtFullSpeed`, which is a fact about the nodes, and stays as it is. */
  parallelPulls: { rank: RANK.setting, alternatives: eachOf(...PARALLEL_PULLS.map(parallelPulls)) },
  registryMirror: { rank: RANK.setting, alternatives: [[registryMirror]] },
  prePull: { rank: RANK.costly, alternatives: [[prePull]] },
  pullPolicy: { rank: RANK.setting, alternatives: [...ofManifests([pullIfNotPresent]), [pinnedImages]] },
});

/**
 * Only people know which release `latest` stands for. The edits describe a pinned image by its pull policy. Another image that is
 * always pulled must be pinned too, because a tag such as `main` moves as well.
 */
function pinnedImages(situation: Situation): ReturnType<Proposal> {
  const { initContainers = [], containers = [] } =
    situation.files.manifests().target(situation.subject)?.workload.template.spec ?? {};
  const pulling = [...initContainers, ...containers].filter(pullsAlways);
  const hasLatest = pulling.some(({ image }) => isLatest(image));
  const change = hasLatest ? ofWorkload(pullIfNotPresent)(situation) : undefined;
  if (change === undefined || "obstacle" in change) return undefined;
  const moving = pulling.filter(({ image }) => !VERSIONED_IMAGE.test(image));
  const names = listText(moving.map(({ name }) => name));
  return {
    of: nameText(situation.subject),
    summary: `pin the image of ${names} to a version or a digest`,
    edits: change.edits,
    isWorkByHand: true,
    assumes: "each node that has the image gets that version",
    caveats: ["Each release must then change the manifest."],
    // The API server sets the default only when the object is created.
    manualSteps: [
      `Pin the image of ${names}, and set imagePullPolicy: IfNotPresent in every container of ${nameText(situation.subject)}. A running workload keeps Always when its tag changes.`,
    ],
  };
}

/** The mirror goes to a centre with nodes that the failure spares, and to another site if there is one. */
function registryMirror(situation: Situation): ReturnType<Proposal> {
  const { files, model } = situation;
  const { centres, nodes } = model.topology;
  const stated = [files.field(["kubelet", "registry"]) ?? []].flat();
  const sites = centres.filter(({ name }) => stated.includes(name)).map(({ site }) => site);
  const candidates = sparedCentres(situation).filter(
    ({ id, name }) => !stated.includes(name) && nodes.some(({ centre }) => centre === id),
  );
  const mirror = candidates.find(({ site }) => !sites.includes(site)) ?? candidates[0];
  // A further mirror needs a run that shows the need for it.
  if (mirror === undefined || stated.length !== model.kubelet.imagePulls?.registries.length) return undefined;
  return {
    of: "the registry",
    summary: `a mirror in ${mirror.name}`,
    edits: files.set(["kubelet"], { registry: [...stated, mirror.name] }),
    isWorkByHand: true,
    assumes: "the mirror has every image, and nodes fall back to it at once",
    caveats: ["The price leaves out the mirror. It must not need the cluster in order to start."],
  };
}

function prePull({ files, model }: Situation): ReturnType<Proposal> {
  return model.kubelet.imagePulls === undefined
    ? undefined
    : {
        of: "the nodes",
        summary: "pull every image in advance",
        edits: files.set(["kubelet"], { prePulledImages: true }),
        isWorkByHand: true,
        assumes: "a DaemonSet keeps the images of each release on every node",
        caveats: ["The images need disk space on every node, and a new node must still pull them."],
      };
}

function parallelPulls(count: number): Proposal {
  return ({ files, model }) => {
    const { imagePulls } = model.kubelet;
    const stated = Number(files.field(["kubelet", "maxParallelImagePulls"]) ?? 1);
    if (imagePulls === undefined || Math.max(imagePulls.parallelPullsMax, stated) >= count) return undefined;
    return {
      of: "the kubelets",
      summary: `serializeImagePulls: false, maxParallelImagePulls: ${count}`,
      topic: "maxParallelImagePulls",
      edits: files.set(["kubelet"], { serializeImagePulls: false, maxParallelImagePulls: count }),
      isWorkByHand: true,
      assumes: `a node's bandwidth carries ${countText(imagePulls.pullsAtFullSpeed, "pull")} at full speed (pullsAtFullSpeed)`,
      caveats: ["Simultaneous pulls load the node's network and disk, and the registry."],
    };
  };
}
