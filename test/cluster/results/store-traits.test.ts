import { expect, it } from "vitest";
import type { Model } from "../../../src/cluster/model/model.ts";
import { productsBySubject, storeTraits } from "../../../src/cluster/results/store-traits.ts";

const DB = "statefulset/shop/db";

/** The workload has one volume of each class, and each class belongs to the product of its name. */
function modelWith(classes: Readonly<Record<string, object>>): Model {
  const volumes = Object.keys(classes).map((storageClassName) => ({
    volumeClaimTemplate: { spec: { storageClassName } },
  }));
  const objects = [
    { kind: "StatefulSet", metadata: { namespace: "shop", name: "db" }, template: { spec: { volumes } } },
    ...Object.entries(classes).map(([name, traits]) => ({
      kind: "StorageClass",
      metadata: { name },
      replicas: { product: name },
      ...traits,
    })),
  ];
  return { objects, network: {} } as unknown as Model;
}

it("a volume has a single replica even if its storage system deletes no pods", () => {
  expect(storeTraits(modelWith({ example: { isOnNodeOfPod: true } })).get(DB)).toBe("singleReplica");
});

it("a workload with several volumes gets the product of the volume that gives it its trait", () => {
  const releasable = { podDeletion: { ownerKinds: [] } };
  const traitAndProducts = (model: Model) => [storeTraits(model).get(DB), productsBySubject(model).get(DB)];
  expect(traitAndProducts(modelWith({ first: { isOnNodeOfPod: true }, second: releasable }))).toEqual([
    "singleReplica",
    ["first"],
  ]);
  expect(traitAndProducts(modelWith({ first: releasable, second: {} }))).toEqual([
    "releasableVolume",
    ["first"],
  ]);
  expect(traitAndProducts(modelWith({ first: {} }))).toEqual([undefined, ["first"]]);
});
