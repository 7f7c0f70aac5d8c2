/** The features for an etcd database that fills up, and for its maintenance. */
import type { Draft } from "./draft.ts";

export const ETCD_SIZE = {
  etcdFillsUp: {
    chance: 0.08,
    excludes: ["managedControlPlane"],
    apply(d: Draft): void {
      const size = d.pick([
        { liveData: "1800Mi", growth: `${d.integer(30, 90)}Mi/m` },
        { liveData: "500Mi", rewrites: `${d.integer(150, 500)}Mi/m` },
        { fileSize: "1900Mi", rewrites: "400Mi/m", compactionInterval: "0s" },
      ]);
      d.set("controlPlane.etcd", { ...size, ...d.sometimes({ autoCompactionRetention: "4m" }) });
    },
  },
  etcdVersion: {
    chance: 0.15,
    excludes: ["managedControlPlane"],
    apply(d: Draft): void {
      d.set("controlPlane.etcd", {
        version: d.pick([3.6, "3.6.11", "3.5.16"]),
        ...d.sometimes({ snapshotCount: 150 }),
      });
    },
  },
  etcdSpaceRunbook: {
    chance: 0.7,
    needs: ["etcdFillsUp"],
    apply(d: Draft): void {
      const steps = [{ deleteKeys: "80%" }, { compact: true }, { defragment: d.sometimes({ for: "15s" }) }];
      const when = { etcdNoSpaceFor: d.pick(["10s", "90s"]) };
      d.add("actors", {
        name: "make-space",
        when,
        do: [...steps.filter(() => d.chance(0.85)), { disarm: true }],
      });
    },
  },
  etcdDefragmentation: {
    chance: 0.05,
    excludes: ["managedControlPlane"],
    apply(d: Draft): void {
      const defragment = {
        for: d.pick(["3s", "17s", "80s"]),
        ...d.sometimes({ member: d.pick(d.etcdMembers) }),
      };
      d.add("actors", { name: "defragment", at: d.time(), do: [{ defragment }] });
    },
  },
};
