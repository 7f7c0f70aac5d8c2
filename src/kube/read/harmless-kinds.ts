/**
 * The kinds that cannot change where pods run or whether requests succeed in a simulation: permissions,
 * configuration, certificates, monitoring rules and records that controllers derive from other objects.
 * A product lists its own in src/products. Nothing is known about any other kind, so it gets a warning.
 */

/** The kinds by API group. `*` stands for every kind of the group. */
const HARMLESS: Readonly<Record<string, string>> = {
  "": "Binding ComponentStatus ConfigMap Endpoints Event PodTemplate Secret ServiceAccount",
  apps: "ControllerRevision",
  policy: "PodSecurityPolicy",
  extensions: "PodSecurityPolicy",
  "apiextensions.k8s.io": "*",
  "apiregistration.k8s.io": "*",
  "autoscaling.k8s.io": "VerticalPodAutoscalerCheckpoint",
  "certificates.k8s.io": "*",
  "coordination.k8s.io": "*",
  "discovery.k8s.io": "*",
  "events.k8s.io": "*",
  "flowcontrol.apiserver.k8s.io": "*",
  "metrics.k8s.io": "*",
  "rbac.authorization.k8s.io": "*",
  "networking.k8s.io": "IPAddress ServiceCIDR",
  "gateway.networking.k8s.io": "BackendTLSPolicy",
  "storage.k8s.io": "VolumeAttributesClass",
  "snapshot.storage.k8s.io": "*",
  "kustomize.config.k8s.io": "*",
  "cert-manager.io": "*",
  "acme.cert-manager.io": "*",
  "trust.cert-manager.io": "*",
  "external-secrets.io": "*",
  "secrets-store.csi.x-k8s.io": "*",
  "bitnami.com": "SealedSecret",
  "monitoring.googleapis.com": "PodMonitoring ClusterPodMonitoring Rules ClusterRules",
  "grafana.integreatly.org": "GrafanaDashboard GrafanaDatasource GrafanaFolder",
  "networking.gke.io": "ManagedCertificate",
  "karpenter.k8s.aws": "EC2NodeClass",
  "karpenter.azure.com": "AKSNodeClass",
  "eks.amazonaws.com": "NodeClass",
  "security.openshift.io": "SecurityContextConstraints",
  "argoproj.io": "AppProject",
  "source.toolkit.fluxcd.io": "*",
  "source.extensions.fluxcd.io": "*",
  "notification.toolkit.fluxcd.io": "*",
  "image.toolkit.fluxcd.io": "*",
  "externaldns.k8s.io": "*",
  "onepassword.com": "OnePasswordItem",
};

export function isHarmless(group: string, kind: string): boolean {
  const kinds = Object.hasOwn(HARMLESS, group) ? HARMLESS[group] : undefined;
  return kinds === "*" || kinds?.split(" ").includes(kind) === true;
}
