/**
 * Laws 12 and 18 for what users call. `web` needs one callee, whose address the manifests show or hide in one of the usual
 * ways. The same system is run again with the call in `workload.calls`. What then fails must have been in doubt, and what then
 * passes must have passed. An internal Service with a single pod never takes the headline from `web`.
 */

import { present } from "../../src/base/assert.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import { limitSamples } from "../assessment/challenge/few-samples.ts";
import { resultOf, specOf, spread, ZONE } from "../assessment/challenge/support.ts";
import { app } from "../outages/company.ts";
import { object } from "../scenario/evidence/objects.ts";
import { STARTS_IN_A } from "../simplifications/simplification-cases.ts";
import { type Finding, testLaw } from "./law.ts";

const WEB = "deployment/default/web";
const EXPOSURES = ["Ingress", "Route", "LoadBalancer"] as const;
const CALLEES = ["singleBackEnd", "database", "operatorDatabase", "replicatedBackEnd"] as const;
const ADDRESSES = ["variable", "sealedVariable", "sealedImport", "sealedFile"] as const;

interface System {
  readonly exposure: (typeof EXPOSURES)[number];
  readonly callee: (typeof CALLEES)[number];
  readonly address: (typeof ADDRESSES)[number];
  readonly hasBystander: boolean;
}

// Every single pod starts in the centre that is lost, so no other placement is needed.
limitSamples(1);

testLaw("a call that the manifests hide neither hides a miss nor prevents a PASS", {
  seeds: [1, 2, 3, 4, 5, 6, 7, 8],
  decidedFractionMin: 0.5,
  check,
});

async function check(seed: number): Promise<Finding> {
  const random = new RandomStreams(`${seed}`).stream("system");
  const pick = <Item>(items: readonly Item[]): Item =>
    present(items[random.below(items.length)], "the index is in the list");
  const callee = present(CALLEES[seed % CALLEES.length], "every seed has a callee");
  const system: System = {
    exposure: pick(EXPOSURES),
    callee,
    address: pick(ADDRESSES),
    hasBystander: pick([true, false, false]),
  };
  const { service } = calleeOf(system);
  const { verdict: unstated, judgement } = (await resultOf(scenarioOf(system, undefined))).answer;
  const calls = [{ from: WEB, to: `default/${service}` }];
  const { verdict: stated } = (await resultOf(scenarioOf(system, calls))).answer;
  // The outage of a Service with unknown users gives a WARN anyway, so the label alone would prove little.
  const hidesMiss = stated.status === "fail" && judgement.reasons[0]?.kind !== "doubt";
  const preventsPass = stated.status === "pass" && unstated.status !== "pass";
  const isAboutOther = [unstated, stated].some(({ headline }) => !headline.includes("web"));
  return {
    isDecided: stated.status !== "warn",
    violations: hidesMiss || preventsPass || isAboutOther ? [{ system, unstated, stated }] : [],
  };
}

function scenarioOf(system: System, calls: readonly object[] | undefined) {
  const callee = calleeOf(system);
  const objects = [
    ...app("web", 3, {
      pod: { ...spreadOverZones("web"), ...settingsOf(system, callee) },
      service: system.exposure === "LoadBalancer" ? { type: "LoadBalancer" } : {},
    }),
    ...routesOf(system),
    ...callee.objects,
    ...(system.hasBystander ? app("copier", 1, { pod: STARTS_IN_A }) : []),
  ];
  return specOf(
    objects,
    {
      replications: 1,
      applications: { detect: true },
      failures: [{ kind: "power", scope: { centre: "a" }, at: "3m" }],
      objectives: [{ metric: "rto", of: "service/default/web", atMost: "3m", over: "worst" }],
    },
    { calls },
  );
}

interface Callee {
  readonly objects: readonly object[];
  readonly service: string;
  readonly variable: string;
  /** The Secret from which a client takes the address. */
  readonly secret: string;
}

function calleeOf({ callee }: System): Callee {
  const backEnd = { service: "api", variable: "API_URL", secret: "settings" };
  switch (callee) {
    case "singleBackEnd":
      return { ...backEnd, objects: app("api", 1, { pod: STARTS_IN_A }) };
    case "replicatedBackEnd":
      return { ...backEnd, objects: app("api", 3, { pod: spreadOverZones("api") }) };
    case "database": {
      const pod = { ...STARTS_IN_A, containers: [{ name: "main", image: "postgres:18" }] };
      const objects = app("db", 1, { kind: "StatefulSet", pod });
      return { objects, service: "db", variable: "DATABASE_URL", secret: "settings" };
    }
    case "operatorDatabase": {
      const spec = { instances: 1, affinity: { nodeAffinity: STARTS_IN_A.affinity.nodeAffinity } };
      const objects = [
        object("postgresql.cnpg.io/v1", "Cluster", "db", { spec: { ...spec, storage: { size: "1Gi" } } }),
        object("storage.k8s.io/v1", "StorageClass", "disk", {
          metadata: { name: "disk", annotations: { "storageclass.kubernetes.io/is-default-class": "true" } },
          provisioner: "ebs.csi.aws.com",
          volumeBindingMode: "WaitForFirstConsumer",
        }),
      ];
      return { objects, service: "db-rw", variable: "DATABASE_URL", secret: "db-app" };
    }
  }
}

function settingsOf({ address }: System, { service, variable, secret }: Callee): object {
  const containersWith = (fields: object) => [{ name: "main", image: "web:1", ...fields }];
  switch (address) {
    case "variable":
      return { containers: containersWith({ env: [{ name: variable, value: `tcp://${service}` }] }) };
    case "sealedVariable": {
      const valueFrom = { secretKeyRef: { name: secret, key: "uri" } };
      return { containers: containersWith({ env: [{ name: variable, valueFrom }] }) };
    }
    case "sealedImport":
      return { containers: containersWith({ envFrom: [{ secretRef: { name: secret } }] }) };
    case "sealedFile":
      return {
        containers: containersWith({ volumeMounts: [{ name: "config", mountPath: "/etc/web" }] }),
        volumes: [{ name: "config", secret: { secretName: secret } }],
      };
  }
}

function routesOf({ exposure }: System): object[] {
  const host = "shop.example";
  if (exposure === "Route")
    return [
      object("route.openshift.io/v1", "Route", "web", {
        spec: { host, to: { kind: "Service", name: "web" } },
      }),
    ];
  const paths = [
    { path: "/", pathType: "Prefix", backend: { service: { name: "web", port: { number: 80 } } } },
  ];
  const spec = { rules: [{ host, http: { paths } }] };
  return exposure === "Ingress" ? [object("networking.k8s.io/v1", "Ingress", "web", { spec })] : [];
}

function spreadOverZones(name: string): object {
  return spread(name, ZONE, "DoNotSchedule", {
    nodeTaintsPolicy: "Honor",
    matchLabelKeys: ["pod-template-hash"],
  });
}
