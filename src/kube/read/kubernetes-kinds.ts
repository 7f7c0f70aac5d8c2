/**
 * Classifies the kinds that have no reader and belong to no folder of src/products. Any other kind is a gap of which nothing is
 * known. No kind is harmless if a field of it chooses the zones, the nodes or the storage of other pods.
 */

import { listAt, textAt } from "../../base/units/plain-data.ts";
import { listText } from "../../base/words.ts";
import { itemsOf } from "./api-rules/rule.ts";
import type { Field } from "./field.ts";
import type { CustomKinds } from "./products.ts";

/** The kinds by API group, separated by spaces. `*` stands for every kind of the group. */
type KindsByGroup = Readonly<Record<string, string>>;

function rows(kindsByGroup: KindsByGroup, facts: Omit<CustomKinds, "group" | "kinds">): CustomKinds[] {
  return Object.entries(kindsByGroup).map(([group, kinds]) => ({
    group,
    ...(kinds !== "*" && { kinds: kinds.split(" ") }),
    ...facts,
  }));
}

function harmless(reason: string, kindsByGroup: KindsByGroup): CustomKinds[] {
  return rows(kindsByGroup, { harmless: reason });
}

function gap(
  effect: string | NonNullable<CustomKinds["effectOf"]>,
  kindsByGroup: KindsByGroup,
): CustomKinds[] {
  return rows(kindsByGroup, { effectOf: typeof effect === "string" ? () => effect : effect });
}

const NODE_GROUPS =
  "its nodes exist only as far as spec.topology lists them (seatrial init writes them there)";

export const KUBERNETES_KINDS: readonly CustomKinds[] = [
  ...gap(verticalEffect, { "autoscaling.k8s.io": "VerticalPodAutoscaler" }),
  ...gap("its share and capability keep no pod waiting, and reclaim nothing", {
    "scheduling.volcano.sh": "Queue",
  }),
  ...gap(flowControlEffect, { "flowcontrol.apiserver.k8s.io": "FlowSchema PriorityLevelConfiguration" }),
  ...gap(targetTypeEffect, {
    "elbv2.k8s.aws": "IngressClassParams",
    "eks.amazonaws.com": "IngressClassParams",
  }),
  ...gap(eksctlEffect, { "eksctl.io": "ClusterConfig" }),
  ...gap(NODE_GROUPS, { "cluster.x-k8s.io": "MachineDeployment" }),
  ...rows(
    {
      "karpenter.k8s.aws": "EC2NodeClass",
      "karpenter.azure.com": "AKSNodeClass",
      "eks.amazonaws.com": "NodeClass",
    },
    {
      effectOf: () =>
        "new nodes start in every zone that their NodePool allows, whichever subnets it selects",
      needsReference: true,
    },
  ),
  ...rows(
    { "storage.k8s.io": "VolumeAttributesClass" },
    { effectOf: () => "its volumes keep the parameters of their StorageClass", needsReference: true },
  ),
  ...rows({ "velero.io": "*" }, { isAboutBackups: true }),
  ...gap(kyvernoEffect, { "kyverno.io": "ClusterPolicy Policy" }),
  ...gap(gatekeeperEffect, { "constraints.gatekeeper.sh": "*" }),
  ...gap(admissionPolicyEffect, {
    "admissionregistration.k8s.io": "ValidatingAdmissionPolicy ValidatingAdmissionPolicyBinding",
  }),
  // These stand for what a copy lacks. Only the copies of earlier releases have a MissingSource.
  ...gap(copiedGapsEffect, {
    "seatrial.dev": "CopiedGaps",
  }),
  ...gap("it stands for a part of a chart or an overlay that is missing, such as a remote chart or base", {
    "seatrial.dev": "MissingSource",
  }),
  ...gap(
    "it stands for variables or files that this copy lacks, and that change the simulation, so use your own scenario",
    {
      "seatrial.dev": "MissingSettings",
    },
  ),
  ...rows(
    {
      "argoproj.io": "Application ApplicationSet",
      "helm.toolkit.fluxcd.io": "HelmRelease",
      "helm.fluxcd.io": "HelmRelease",
      "kustomize.toolkit.fluxcd.io": "Kustomization",
      "fluxcd.controlplane.io": "ResourceSet FluxInstance",
      "helm.cattle.io": "HelmChart",
      "fleet.cattle.io": "GitRepo Bundle",
      "helm.crossplane.io": "Release",
      "kappctrl.k14s.io": "App",
      "operators.coreos.com": "Subscription ClusterServiceVersion",
      "template.openshift.io": "Template",
    },
    { isSource: true },
  ),
  ...harmless("it only holds settings, which are searched for addresses, zones and the settings of stores", {
    "": "ConfigMap Secret",
  }),
  ...harmless("it only grants or limits permissions", {
    "": "ServiceAccount",
    policy: "PodSecurityPolicy",
    extensions: "PodSecurityPolicy",
    "rbac.authorization.k8s.io": "*",
    "security.openshift.io": "SecurityContextConstraints",
    "argoproj.io": "AppProject",
    "iam.cnrm.cloud.google.com": "*",
    "iam.services.k8s.aws": "*",
    "iam.aws.upbound.io": "*",
    "eks.services.k8s.aws": "PodIdentityAssociation AccessEntry",
    "managedidentity.azure.com": "*",
  }),
  ...harmless("it is a record that controllers derive from other objects", {
    "": "Binding ComponentStatus Endpoints Event",
    apps: "ControllerRevision",
    "autoscaling.k8s.io": "VerticalPodAutoscalerCheckpoint",
    "coordination.k8s.io": "*",
    "discovery.k8s.io": "*",
    "events.k8s.io": "*",
    "metrics.k8s.io": "*",
    "networking.k8s.io": "IPAddress ServiceCIDR",
    "wgpolicyk8s.io": "*",
  }),
  ...harmless("it only defines an API or a template", {
    "": "PodTemplate",
    "apiextensions.k8s.io": "*",
    "apiregistration.k8s.io": "*",
    "kustomize.config.k8s.io": "*",
    "templates.gatekeeper.sh": "*",
    "tekton.dev": "Pipeline Task",
  }),
  ...harmless("it only provides certificates or Secrets, which outlast a failure", {
    "certificates.k8s.io": "*",
    "gateway.networking.k8s.io": "BackendTLSPolicy",
    "cert-manager.io": "*",
    "acme.cert-manager.io": "*",
    "trust.cert-manager.io": "*",
    "external-secrets.io": "*",
    "generators.external-secrets.io": "*",
    "secrets-store.csi.x-k8s.io": "*",
    "bitnami.com": "SealedSecret",
    "networking.gke.io": "ManagedCertificate FrontendConfig",
    "onepassword.com": "OnePasswordItem",
  }),
  ...harmless("it only configures monitoring", {
    "datadoghq.com": "DatadogMonitor DatadogDashboard DatadogSLO DatadogMetric",
    "apiserver.config.k8s.io": "TracingConfiguration",
    "sloth.slok.dev": "*",
    "pyrra.dev": "*",
    "monitoring.googleapis.com": "PodMonitoring ClusterPodMonitoring Rules ClusterRules",
    "grafana.integreatly.org": "GrafanaDashboard GrafanaDatasource GrafanaFolder",
    "operator.victoriametrics.com": "VMServiceScrape VMPodScrape VMNodeScrape VMStaticScrape VMProbe VMRule",
  }),
  ...harmless("the scenario states which copies of the data count", { "snapshot.storage.k8s.io": "*" }),
  ...harmless("the scenario states how the names of its entry points resolve", { "externaldns.k8s.io": "*" }),
  ...harmless("it only fetches sources or reports on them", {
    "source.toolkit.fluxcd.io": "*",
    "source.extensions.fluxcd.io": "*",
    "notification.toolkit.fluxcd.io": "*",
    "image.toolkit.fluxcd.io": "*",
  }),
];

function eksctlEffect(config: Field): string | undefined {
  const keys = ["nodeGroups", "managedNodeGroups", "fargateProfiles", "autoModeConfig", "karpenter"];
  return keys.some((key) => config.at(key).present) ? NODE_GROUPS : undefined;
}

function verticalEffect(autoscaler: Field): string | undefined {
  const mode = String(autoscaler.in("spec", "updatePolicy", "updateMode").value);
  // YAML 1.1 reads an unquoted Off as false.
  if (mode === "Off" || mode === "false") return undefined;
  return `requests keep the values in the manifests${mode === "Initial" ? "" : ", and its updater evicts no pods"}`;
}

/** The API server puts this annotation on the objects of its own default configuration. */
function flowControlEffect(object: Field): string | undefined {
  const isBuiltIn =
    object.in("metadata", "annotations", "apf.kubernetes.io/autoupdate-spec").value === "true";
  return isBuiltIn ? undefined : "the API servers neither queue nor reject requests under load";
}

function targetTypeEffect(parameters: Field): string | undefined {
  if (parameters.in("spec", "subnets").present)
    return "its load balancers reach every zone, whichever subnets it selects";
  if (!parameters.in("spec", "targetType").present) return undefined;
  return "its targetType applies only where a TargetGroupBinding or an annotation repeats it";
}

/** The compiler of scenarios reads this kind itself (scenario/inventory/copied-gaps.ts). Any other reader only names its gaps. */
function copiedGapsEffect({ value }: Field): string | undefined {
  const names = listAt(value, "gaps")
    .filter((entry) => textAt(entry, "standing") === "")
    .map((entry) => [textAt(entry, "key"), textAt(entry, "subject")].filter(Boolean).join(" of "));
  return names.length === 0 ? undefined : `the results do not account for ${listText(names)}`;
}

const ADMITS_ALL = "every pod is admitted as it is written";

/** No controller writes the objects of these API groups when it replaces a pod. */
const SETUP_GROUP = /^(?:apiextensions|apiregistration|admissionregistration|rbac\.authorization)\.k8s\.io$/;

function admissionPolicyEffect({ value }: Field): string | undefined {
  const groups = ["matchConstraints", "matchResources"]
    .flatMap((key) => listAt(value, "spec", key, "resourceRules"))
    .flatMap((rule) => listAt(rule, "apiGroups"));
  const isAboutSetup = groups.length > 0 && groups.every((group) => SETUP_GROUP.test(String(group)));
  return isAboutSetup ? undefined : ADMITS_ALL;
}

/** https://kyverno.io/docs/policy-types/cluster-policy/validate/: the default action only reports. */
function kyvernoEffect(policy: Field): string | undefined {
  const spec = policy.at("spec");
  const rules = itemsOf(spec.at("rules"));
  const onlyReports = (rule: Field): boolean => {
    const action = rule.in("validate", "failureAction").value ?? spec.at("validationFailureAction").value;
    return rule.at("validate").present && /^audit$/i.test(String(action ?? "Audit"));
  };
  const hasOverrides = /Overrides/.test(JSON.stringify(spec.value ?? {}));
  return rules.length > 0 && rules.every(onlyReports) && !hasOverrides ? undefined : ADMITS_ALL;
}

/** https://open-policy-agent.github.io/gatekeeper/website/docs/violations */
function gatekeeperEffect(constraint: Field): string | undefined {
  return /^(?:dryrun|warn)$/.test(String(constraint.in("spec", "enforcementAction").value))
    ? undefined
    : ADMITS_ALL;
}
