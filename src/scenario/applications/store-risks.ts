/** Collects the settings of all stores that are not simulated, although they can change a result. */

import { ROLES } from "../../cluster/applications/rules/model.ts";
import type { SingleStore } from "../../cluster/model/data.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { PodConfiguration } from "../../kube/read/pod-configuration.ts";
import type { Topology } from "../../topology/topology.ts";
import { durationUs } from "../scalars.ts";
import type { ApplicationSettings } from "../schema/applications.ts";
import { type FoundApplication, settingsOf } from "./detect.ts";
import { cephRisks } from "./settings/ceph.ts";
import { loses, type SettingDoubt } from "./settings/row.ts";
import { risksOfInstance, risksOfVolumes } from "./settings/table.ts";
import { workloadsOf } from "./workloads.ts";

export function storeRisks(
  {
    objects,
    configuration,
  }: { readonly objects: readonly KubernetesObject[]; readonly configuration: PodConfiguration },
  applications: readonly FoundApplication[],
  singleStores: readonly SingleStore[],
  topology: Topology,
): Pick<Model, "storeRisks"> {
  const ruled = new Set(
    applications.flatMap(({ members }) => members.map(({ workload }) => workload.subject)),
  );
  const risks = [
    ...applications.flatMap((application) => {
      const of = application.members.find(({ role }) => ROLES[role].canLead)?.workload.subject ?? "";
      const { settings, risks } = settingsOf(application);
      const ofVolumes = risksOfVolumes(application.members, settings, application.profile?.name);
      return [...risks, ...ofVolumes, ...cutOffLeader(settings)]
        .filter(({ setting }) => !settings.corrected?.includes(setting))
        .map((risk) => ({ of, ...risk }));
    }),
    ...workloadsOf(objects, configuration)
      .filter(({ subject }) => !ruled.has(subject))
      .flatMap((workload) => {
        const of = workload.subject;
        const needsData = singleStores.some((one) => one.of === of && one.reportsData && !one.isCache);
        const ofVolumes = needsData ? risksOfVolumes([{ workload, role: "member" }], {}) : [];
        return [...risksOfInstance(workload), ...ofVolumes].map((risk) => ({ of, ...risk }));
      }),
    ...cephRisks(objects, configuration, topology),
  ];
  return risks.length === 0 ? {} : { storeRisks: risks };
}

/** `unreplicatedWrites` is what a leader loses when it fails. One that is cut off goes on acknowledging such writes. */
function cutOffLeader({
  serves,
  replication,
  unreplicatedWrites = "0s",
}: ApplicationSettings): SettingDoubt[] {
  const { mode = "async", lag } = replication ?? {};
  if (durationUs(unreplicatedWrites) === 0 || (serves === "primary" && mode === "async")) return [];
  const effect = "a leader that is cut off acknowledges more of them";
  const worse = { replication: { mode: "async", ...(lag && { lag }) } } as const;
  return [{ ...loses("unreplicated writes", effect, "partition"), ...(serves === "primary" && { worse }) }];
}
