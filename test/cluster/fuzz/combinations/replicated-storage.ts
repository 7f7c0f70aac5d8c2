/** The feature for a StorageClass whose replicas have places. */
import { DELETION_POLICIES } from "../../../../src/products/longhorn/settings.ts";
import type { Draft } from "./draft.ts";

export const REPLICATED_STORAGE = {
  replicatedStorage: {
    chance: 0.15,
    apply(d: Draft): void {
      const product = d.pick([
        { provisioner: "csi.array.example.com" },
        { provisioner: "rook-ceph.rbd.csi.ceph.com" },
        {
          provisioner: "pxd.portworx.com",
          parameters: { repl: d.pick(["2", "3"]), zones: d.centres.join() },
        },
        {
          provisioner: "driver.longhorn.io",
          parameters: { numberOfReplicas: "2", replicaZoneSoftAntiAffinity: "disabled" },
        },
      ]);
      const volumeBindingMode = d.pick(["WaitForFirstConsumer", "Immediate"]);
      d.addObject(
        "storage.k8s.io/v1",
        "StorageClass",
        { name: "mirror", namespace: undefined },
        { ...product, volumeBindingMode },
      );
      if (!("parameters" in product))
        d.add("storage", {
          class: "mirror",
          centres: d.centres.slice(0, 2),
          replication: { mode: d.pick(["sync", "semiSync", "async"]) },
          ...d.sometimes({ witness: d.pick(d.centres) }),
          ...d.sometimes({ standby: { centres: d.centres.slice(-1), lag: "10s" } }),
          ...d.sometimes({ access: "local" }),
        });
      d.addWorkload("StatefulSet", "archive", d.integer(1, 2)).spec.serviceName = "archive";
      const claim = {
        storageClassName: "mirror",
        accessModes: ["ReadWriteOnce"],
        resources: { requests: { storage: "1Gi" } },
      };
      for (const { kind, spec } of d.workloads)
        if (kind === "StatefulSet")
          spec.volumeClaimTemplates ??= [{ metadata: { name: "data" }, spec: claim }];
      if (d.chance(0.5)) d.addFailure({ kind: "crash", scope: { storageClass: "mirror" } });
      if (product.provisioner !== "driver.longhorn.io") return;
      claim.accessModes = [d.pick(["ReadWriteOnce", "ReadWriteMany"])];
      const settings = {
        "node-down-pod-deletion-policy": d.pick(DELETION_POLICIES),
        "rwx-volume-fast-failover": d.pick(["true", "false"]),
      };
      for (const [name, value] of Object.entries(settings))
        d.addObject("longhorn.io/v1beta2", "Setting", { name }, { value });
    },
  },
};
