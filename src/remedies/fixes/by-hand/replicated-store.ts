/**
 * Replicates a database that has one pod. That is work by hand, because more replicas alone would not share the data.
 *
 * The edits describe the result with what the simulator knows already: a StatefulSet of three members, each with a claim of its
 * own, spread over zones, and a rule with the product's usual profile. The pods keep their name, labels and requests, so the
 * same Services, callers and failures apply to them.
 *
 * For example, the Deployment `db` runs the image postgres on one claim. It becomes a StatefulSet with the profile `patroni` and a
 * synchronous standby, and its Service selects the label that Patroni puts on the primary.
 */
import { valueAt } from "../../../base/units/plain-data.ts";
import { nameText } from "../../../base/words.ts";
import { cachesOf } from "../../../cluster/model/data.ts";
import type { Volume } from "../../../kube/api/pods.ts";
import { ASSUMED_PROVISIONER } from "../../../kube/api/provisioners.ts";
import { defaultClassOf } from "../../../kube/api/storage.ts";
import { LABEL_HOSTNAME, LABEL_REGION, LABEL_ZONE } from "../../../kube/api/well-known.ts";
import type { Mapping } from "../../../kube/read/operators/manifest.ts";
import { dataStoreKind, imageName } from "../../../scenario/applications/data-stores.ts";
import type { Edit, WrittenObject } from "../../manifests/edits.ts";
import {
  applicationOf,
  hasClaimTemplate,
  votersOf,
  whyVolumeIsExclusive,
} from "../../manifests/replication.ts";
import { type FixTarget, servicesOf } from "../../manifests/targets.ts";
import { itemsAt, selectorOf, setMembers } from "../../workloads/remedy.ts";
import { withConstraint } from "../../workloads/spread-constraints.ts";
import { type Change, defineFixes, failuresBehind, type Proposal, RANK, type Situation } from "../fix.ts";
import type { ReplicatedForm } from "../product-edits.ts";
import { editsOfProfile, REPLICATED_FORMS } from "../products.ts";
import { takeoversForRestores } from "../runbooks/takeovers.ts";
import { domainCount } from "../spread.ts";
import { ruleOf, storeIn } from "../store.ts";
import { withKind } from "./other-kind.ts";
import { claimOf, dataVolumesIn, newClass, onlyPodOf, POD_PATH, sizeOfVolume } from "./single-pod.ts";

interface MemberClaim {
  readonly name: string;
  readonly storage: string;
  readonly storageClassName: string;
}

const MEMBERS = 3;
/** For a cluster whose manifests show no class that creates volumes. Each volume is in the zone of its member. */
const MEMBER_CLASS = "member-disks";
const NO_PROVISIONER = "kubernetes.io/no-provisioner";

export const FIXES = defineFixes({
  replicatedStore: {
    rank: RANK.setting,
    alternatives: [
      [asReplicatedProduct, takeoversForRestores],
      [withMoreMembers, takeoversForRestores],
    ],
  },
});

function asReplicatedProduct(situation: Situation): ReturnType<Proposal> {
  const { files, model, subject } = situation;
  const { target, source } = onlyPodOf(situation) ?? {};
  const product = target && productOf(target);
  if (target === undefined || source === undefined || product === undefined) return undefined;
  if (applicationOf(target) !== undefined || model.data?.some((item) => item.of === subject && item.source))
    return undefined;
  const kindEdits = withKind(files, source, "StatefulSet");
  if ("obstacle" in kindEdits) return kindEdits;

  const zones = domainCount(situation, LABEL_ZONE);
  const { growsWithStandby } = editsOfProfile(product.profile);
  const rule = {
    of: `statefulset/${target.name}`,
    profile: product.profile,
    ...(growsWithStandby && { replication: { mode: synchronousMode(zones) } }),
    ...(cachesOf(model).includes(subject) && { cache: true }),
  };
  const rules = itemsAt(files.with(kindEdits).field(["applications", "rules"]), []);
  const of = nameText(subject);
  return {
    of,
    summary: `replicate it as ${MEMBERS} ${product.text}`,
    edits: [
      ...kindEdits,
      ...statefulSetEdits(situation, target, source),
      ...(product.primaryLabel === undefined ? [] : primaryServiceEdits(target, product.primaryLabel)),
      ...files.set(["applications"], { rules: [...rules, rule] }),
    ],
    isWorkByHand: true,
    assumes: product.assumes,
    caveats: [`Each member needs a volume of its own. ${product.cost}`],
    manualSteps: [
      `Set up the ${MEMBERS} members beside ${of}, for example with an operator, and spread them over ${zones > 1 ? "zones" : "nodes"}. A managed service with a failover can take their place.`,
      `Stop the writes to ${of}, copy its data, and point its clients to the new members.`,
    ],
  };
}

/**
 * For a pod whose profile is only stated, as in a table of services. Nothing shows that it is set up for others to join it, so
 * the fix `replicas` does not apply.
 */
function withMoreMembers(situation: Situation): Change | undefined {
  const { files, model, subject } = situation;
  const { target, source } = onlyPodOf(situation) ?? {};
  const application = model.applications?.find(({ name }) => name === subject);
  if (target === undefined || source === undefined || application?.members.length !== 1) return undefined;
  const profile = applicationOf(target)?.profile;
  // A database without a profile is simulated with a stand-in, which the files do not show.
  if (profile?.title === undefined || profile.name !== application.profile) return undefined;
  const { title } = profile;
  if (votersOf(target) !== undefined || !hasClaimTemplate(target) || whyVolumeIsExclusive(target))
    return undefined;

  const zones = domainCount(situation, LABEL_ZONE);
  const hasStandby =
    editsOfProfile(application.profile).growsWithStandby === true &&
    storeIn(files, application).stated.replication?.mode === undefined;
  const rule = ruleOf(files, application);
  const of = nameText(subject);
  return {
    of,
    summary: `run ${MEMBERS} members of ${title}${hasStandby ? " with a synchronous standby" : ""}`,
    edits: [
      ...setMembers(source, ["spec"], { replicas: MEMBERS }),
      ...setMembers(source, POD_PATH, { topologySpreadConstraints: constraintsFor(situation, target) }),
      ...(hasStandby && files.field(rule) === undefined ? files.set(rule, { of: subject }) : []),
      ...(hasStandby ? files.set([...rule, "replication"], { mode: synchronousMode(zones) }) : []),
    ],
    isWorkByHand: true,
    assumes: "its clients follow a failover",
    caveats: [`Each member needs a volume of its own.${hasStandby ? " Writes wait for a standby." : ""}`],
    manualSteps: [
      `Take a backup of ${of}, add the members with the procedure of ${title}, and spread them over ${zones > 1 ? "zones" : "nodes"}. More replicas alone may not share the data.`,
    ],
  };
}

/** With two zones, the loss of one can take both standbys, and writes must then go on without them. */
function synchronousMode(zones: number): "sync" | "semiSync" {
  return zones === 2 ? "semiSync" : "sync";
}

/** A database in a sidecar cannot be replicated with its pod. */
function productOf({ workload }: FixTarget): ReplicatedForm | undefined {
  const containers = workload.template.spec.containers.slice(0, 1);
  if (dataStoreKind({ containers }) === undefined) return undefined;
  const words = containers.flatMap(({ image }) => imageName(image).split(/[-_]/));
  const ports = containers.flatMap((container) => container.ports.map(({ containerPort }) => containerPort));
  return (
    REPLICATED_FORMS.find(({ image }) => words.some((word) => image.test(word))) ??
    REPLICATED_FORMS.find(({ port }) => ports.includes(port))
  );
}

function statefulSetEdits(situation: Situation, target: FixTarget, source: WrittenObject): Edit[] {
  const { name } = target.workload.metadata;
  const data = dataVolumesIn(target);
  const volumes = itemsAt(source.manifest, [...POD_PATH, "volumes"]).filter((written) =>
    data.every((volume) => volume.name !== written.name),
  );
  const others = itemsAt(source.manifest, ["spec", "volumeClaimTemplates"]).filter((template) =>
    data.every((volume) => volume.name !== valueAt(template, ["metadata", "name"])),
  );
  const claims = (data.length > 0 ? data : [{ name: "member-data" }]).map((volume) => ({
    name: volume.name,
    storage: sizeOfVolume(volume, target),
    storageClassName: dynamicClassOf(volume, target, situation) ?? MEMBER_CLASS,
  }));
  const needsClass = claims.some(({ storageClassName }) => storageClassName === MEMBER_CLASS);
  return [
    ...(needsClass ? newClass(target, MEMBER_CLASS, ASSUMED_PROVISIONER, source) : []),
    ...setMembers(source, ["spec"], {
      replicas: MEMBERS,
      serviceName: valueAt(source.manifest, ["spec", "serviceName"]) ?? `${name}-members`,
      podManagementPolicy: "Parallel",
      strategy: undefined,
      progressDeadlineSeconds: undefined,
      volumeClaimTemplates: [...others, ...claims.map(claimTemplate)],
    }),
    ...setMembers(source, POD_PATH, {
      volumes: volumes.length > 0 ? volumes : undefined,
      topologySpreadConstraints: constraintsFor(situation, target),
    }),
  ];
}

function claimTemplate({ name, storage, storageClassName }: MemberClaim): Mapping {
  return {
    metadata: { name },
    spec: { storageClassName, accessModes: ["ReadWriteOnce"], resources: { requests: { storage } } },
  };
}

/** Returns the class of the old claim or else the default one, if it can create volumes. */
function dynamicClassOf(volume: Volume, target: FixTarget, { model }: Situation): string | undefined {
  const name = (claimOf(volume, target) ?? volume.volumeClaimTemplate)?.spec.storageClassName;
  const classes = model.objects
    .filter((object) => object.kind === "StorageClass")
    .filter(({ provisioner }) => provisioner !== NO_PROVISIONER);
  return (classes.find(({ metadata }) => metadata.name === name) ?? defaultClassOf(classes))?.metadata.name;
}

/** No two members share a node, and each zone gets one before any gets two. Tainted nodes do not count. */
function constraintsFor(situation: Situation, target: FixTarget): Mapping[] {
  const losesSite = failuresBehind(situation).some(({ targets }) =>
    targets.some(({ kind }) => kind === "site"),
  );
  return [...(losesSite ? [LABEL_REGION] : []), LABEL_ZONE, LABEL_HOSTNAME]
    .filter((key) => domainCount(situation, key) > 1)
    .reduce<Mapping[]>((all, key) => withConstraint(target, all, key, "Honor", selectorOf(target)), []);
}

/** For clients that do not look for the primary, each Service selects its label. */
function primaryServiceEdits({ workload, neighbours, manifests }: FixTarget, primaryLabel: string): Edit[] {
  const [key, value] = primaryLabel.split("=");
  return servicesOf(workload, neighbours).flatMap((service) => {
    const source = manifests.editable("", service);
    return source ? setMembers(source, ["spec", "selector"], { [String(key)]: value }) : [];
  });
}
