/** Builds the manifests of workloads on Longhorn, and of its settings. */

export const longhornClass = (parameters: object = {}, more: object = {}) => ({
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name: "longhorn" },
  provisioner: "driver.longhorn.io",
  parameters,
  ...more,
});

export const claim = (accessMode: string, more: object = {}) => ({
  apiVersion: "v1",
  kind: "PersistentVolumeClaim",
  metadata: { name: "data" },
  spec: {
    storageClassName: "longhorn",
    accessModes: [accessMode],
    resources: { requests: { storage: "1Gi" } },
    ...more,
  },
});

export const MOUNT = { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] };

export const setting = (name: string, value: string) => ({
  apiVersion: "longhorn.io/v1beta2",
  kind: "Setting",
  metadata: { name, namespace: "longhorn-system" },
  value,
});

export const defaultSetting = (name: string, value: string) => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name: "longhorn-default-setting", namespace: "longhorn-system" },
  data: { "default-setting.yaml": `#${name}: commented\npriority-class: high\n${name}: ${value}\n` },
});

export const helmChart = (spec: object, kind = "HelmChart") => ({
  apiVersion: kind === "HelmRelease" ? "helm.toolkit.fluxcd.io/v2" : "helm.cattle.io/v1",
  kind,
  metadata: { name: "longhorn" },
  spec,
});
