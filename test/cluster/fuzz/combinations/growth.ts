/** The features for memory that leaks and for disks that fill up. */
import type { Draft } from "./draft.ts";

export const GROWTH = {
  memoryGrowth: {
    chance: 0.15,
    apply(d: Draft): void {
      const { subject, container } = d.pick(d.workloads);
      const hasLimit = d.chance(0.5);
      if (hasLimit) container.resources = { limits: { memory: "2Gi" }, ...(container.resources as object) };
      d.add("workload.load", {
        of: subject,
        memory: "200Mi",
        memoryGrowth: d.pick(["10Mi/h", "6Mi/s", "40Mi/s"]),
      });
    },
  },
  diskGrowth: {
    chance: 0.15,
    apply(d: Draft): void {
      const { subject, pod } = d.pick(d.workloads);
      const to = d.pick(["writableLayer", "logs", "emptyDir", "hostPath"]);
      const source =
        to === "hostPath"
          ? { hostPath: { path: "/data" } }
          : { emptyDir: d.sometimes({ sizeLimit: "15Gi" }) };
      pod.volumes = [...((pod.volumes as unknown[] | undefined) ?? []), { name: "growing", ...source }];
      const volume = to === "emptyDir" ? { volume: "growing" } : {};
      d.add("workload.diskWrites", { of: subject, rate: d.pick(["1Gi/h", "3Gi/min"]), to, ...volume });
      d.add("topology.disks", { size: "100Gi", used: d.pick(["20%", "65%"]) });
      if (d.chance(0.3)) d.add("topology.disks", { nodes: d.pick(d.nodes), growth: "8Gi/min" });
    },
  },
};
