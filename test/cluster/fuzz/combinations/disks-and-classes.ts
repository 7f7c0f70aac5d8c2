/** The features for zonal disks and disks that span zones, for other schedulers and for target groups. */
import type { Draft } from "./draft.ts";

export const DISKS_AND_CLASSES = {
  replicatedDisk: {
    chance: 0.15,
    apply(d: Draft): void {
      const storageClass = {
        provisioner: "pd.csi.storage.gke.io",
        volumeBindingMode: d.pick(["WaitForFirstConsumer", "Immediate"]),
        parameters: d.pick([{ skuName: "Premium_ZRS" }, { "replication-type": "regional-pd" }, {}]),
      };
      d.addObject(
        "storage.k8s.io/v1",
        "StorageClass",
        { name: "replicated", namespace: undefined },
        storageClass,
      );
      const claim = {
        storageClassName: "replicated",
        accessModes: ["ReadWriteOnce"],
        resources: { requests: { storage: "1Gi" } },
      };
      const { spec } = d.addWorkload("StatefulSet", "wiki", d.integer(1, 2));
      Object.assign(spec, {
        serviceName: "wiki",
        volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claim }],
      });
    },
  },
  otherScheduler: {
    chance: 0.1,
    apply(d: Draft): void {
      d.pick(d.workloads).pod.schedulerName = d.pick(["volcano", "gke.io/optimize-utilization-scheduler"]);
    },
  },
  targetGroupBinding: {
    chance: 0.1,
    apply(d: Draft): void {
      const spec = { serviceRef: { name: "web", port: 80 }, targetType: d.pick(["ip", "instance"]) };
      d.addObject("elbv2.k8s.aws/v1beta1", "TargetGroupBinding", { name: "web" }, { spec });
    },
  },
};
