/** Generates small companies whose survival of a centre's loss can depend on the placement. */

import { present } from "../../../src/base/assert.ts";
import { RandomStreams, shuffled } from "../../../src/engine/random.ts";
import { withVolumes } from "../../cluster/applications/harness.ts";
import { app } from "../../outages/company.ts";
import { HOST, resultOf, rto, specOf, spread, ZONE } from "./support.ts";

const PROFILES = ["zookeeper", "mongodb", "rabbitmq", "patroni"];

/** A `disguise` changes the names, the order of the manifests and the scenario's seed. */
export function companyOf(seed: number, disguise = 0) {
  const random = new RandomStreams(`company/${seed}`).stream("choices");
  const pick = <Item>(items: readonly Item[]): Item =>
    present(items[random.below(items.length)], "there is a choice");
  const other = new RandomStreams(`disguise/${seed}/${disguise}`).stream("choices");
  const [db = "", ...names] = shuffled(["amber", "birch", "cedar", "dune", "elm"], other);
  const isGuaranteed = seed % 5 === 0;
  const rules = (name: string, kind: string): object => {
    const strict = spread(
      name,
      ZONE,
      "DoNotSchedule",
      kind === "Deployment" ? { matchLabelKeys: ["pod-template-hash"] } : {},
    );
    const soft = spread(name, ZONE, "ScheduleAnyway");
    return isGuaranteed
      ? strict
      : pick([
          {},
          {},
          soft,
          soft,
          strict,
          spread(name, HOST, "ScheduleAnyway"),
          spread(name, ZONE, "DoNotSchedule", { nodeTaintsPolicy: "Honor" }),
        ]);
  };
  const services = names.slice(0, pick([1, 2, 3]));
  const [set, service] = app(db, 3, {
    kind: "StatefulSet",
    cpu: pick([0.5, 1, 2]),
    pod: rules(db, "StatefulSet"),
  });
  const manifests = [
    [...(pick([false, false, true]) ? withVolumes(set as { spec: object }) : [set]), service] as object[],
    ...services.map((name) =>
      app(name, pick([2, 2, 3, 4]), { cpu: pick([0.25, 1, 2]), pod: rules(name, "Deployment") }),
    ),
  ];
  const centres = shuffled(["a", "b", "c"], other);
  const nodes = pick([
    [2, 2, 2],
    [3, 3, 1],
    [3, 2, 2],
    [2, 2, 1],
  ]);
  const spec = specOf(
    shuffled(manifests, other).flat(),
    {
      seed: `${disguise}`,
      applications: { rules: [{ of: `statefulset/default/${db}`, profile: pick(PROFILES) }] },
      objectives: services.map((name) => rto(`deployment/default/${name}`)),
    },
    {
      defaultTraffic: undefined,
      traffic: services.map((name) => ({
        service: `default/${name}`,
        from: { city: "10/s" },
        inCluster: true,
      })),
      calls: [{ from: `deployment/default/${services[0]}`, to: `default/${db}` }],
    },
    Object.fromEntries(centres.map((name, index) => [name, nodes[index] ?? 0])),
  );
  return { spec, isGuaranteed };
}

export function centreLosses(at: string) {
  return ["a", "b", "c"].map((centre) => ({
    name: centre,
    kind: "power",
    scope: { centre },
    at,
    separateRuns: true,
  }));
}

/** Counts the seeds on which runs without the challenge miss an objective, by `FAILURE SUBJECT`. */
export async function plainMisses(
  spec: object,
  seeds: number,
  isUpgraded: boolean,
): Promise<Map<string, number>> {
  const upgrade = {
    name: "upgrade",
    at: "3m",
    do: [{ upgrade: { nodes: { site: "city" }, duration: "30s" } }],
  };
  const { report } = await resultOf(
    {
      ...spec,
      seed: "plain",
      replications: 3 * seeds,
      ...(isUpgraded
        ? { actors: [upgrade], kubelet: { boot: "30s" }, warmUp: "29m", horizon: "35m" }
        : { horizon: "8m" }),
      failures: centreLosses(isUpgraded ? "30m" : "3m"),
    },
    { challenge: false },
  );
  return new Map(
    report.objectives.flatMap(({ failure, of, missedRuns }) =>
      missedRuns > 0 ? [[`centre ${failure} lost ${of}`, missedRuns]] : [],
    ),
  );
}
