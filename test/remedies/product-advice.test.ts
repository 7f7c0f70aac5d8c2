import { beforeEach, expect, it, vi } from "vitest";
import type { CauseFacts } from "../../src/base/metrics/cause-facts.ts";
import type { Cause } from "../../src/base/metrics/causes.ts";
import { storageCause } from "../../src/base/metrics/storage-faults.ts";
import type { Root } from "../../src/outages/diagnosis/types.ts";
import { ADVICE_BY_PRODUCT } from "../../src/products/lists/advice.ts";
import { adviceFor, needsFor } from "../../src/remedies/list/list.ts";
import type { ProductAdvice } from "../../src/remedies/list/product-advice.ts";

const EXAMPLE: ProductAdvice = {
  roots: {
    lostApiEndpoint: (_, { kind }) =>
      kind === "statefulset" ? { fix: "failsafe", text: "switch on the example's failsafe" } : undefined,
  },
};

beforeEach(() => {
  const replaced = vi.spyOn(ADVICE_BY_PRODUCT, "nginx", "get").mockReturnValue(EXAMPLE);
  return () => replaced.mockRestore();
});

const chain: Root[] = [{ kind: "lostApiEndpoint", node: "master-1" }];

function causeWith(facts: CauseFacts, kind: Cause["kind"] = "noPods"): Cause {
  return { kind, object: "statefulset/shop/db", effect: "direct", detail: "", facts };
}

function advisedFixes(diagnosis: Parameters<typeof needsFor>[0]): string[] {
  return needsFor(diagnosis).flatMap(({ fix, root }) => (root ? fix : []));
}

const cause = causeWith({ products: ["nginx"] });

it("replaces the remedies of a root with those of a product that recognises the diagnosis", () => {
  const diagnosis = { object: "statefulset/shop/db", chain, field: undefined, cause };
  expect(adviceFor(diagnosis)).toBe("switch on the example's failsafe");
  expect(advisedFixes(diagnosis)).toEqual(["failsafe"]);
});

it("keeps the generic remedies if no product recognises the diagnosis", () => {
  const diagnosis = { object: "deployment/shop/web", chain, field: undefined, cause };
  expect(advisedFixes(diagnosis)).toEqual(["apiLoadBalancer"]);
});

it("does not ask a product about the objects of another", () => {
  const diagnosis = { object: "statefulset/shop/db", chain, field: undefined };
  expect(needsFor(diagnosis).map(({ fix }) => fix)).toEqual(["apiLoadBalancer"]);
  expect(advisedFixes({ ...diagnosis, cause: causeWith({ products: ["example"] }) })).toEqual([
    "apiLoadBalancer",
  ]);
});

const TOO_FEW: Root[] = [{ kind: "tooFewMembers", members: 3, quorum: 3 }];

it.each<[string, string, Cause["kind"], CauseFacts, Root[]]>([
  ["longhorn", "numberOfReplicas", "volume", { storeTrait: "singleReplica" }, []],
  ["longhorn", "node-down-pod-deletion-policy", "volume", { storeTrait: "releasableVolume" }, []],
  ["redis", "Sentinel quorum", "noPrimary", { storeTrait: "raisedQuorum" }, TOO_FEW],
  ["minio", "MINIO_STORAGE_CLASS", "noPrimary", { storeTrait: "lowParity" }, TOO_FEW],
  ["kafka", "delivery.timeout.ms", "partitionsUnavailable", { outage: "silentFollower" }, []],
  ["metallb", "select nodes", "entryPoint", { lostAnnouncers: "Pool public" }, []],
  ["kube-vip", "select nodes", "entryPoint", { lostAnnouncers: "Pool public" }, []],
])(
  "gives the advice of %s about %s to no second product with the same facts",
  (product, text, kind, facts, roots) => {
    const adviceOf = (owner: string): string =>
      adviceFor({
        object: "statefulset/shop/db",
        chain: roots,
        field: undefined,
        cause: causeWith({ ...facts, products: [owner] }, kind),
      });
    expect(adviceOf(product)).toContain(text);
    expect(adviceOf("example")).not.toContain(text);
    expect(adviceOf("example")).not.toBe("");
  },
);

it("asks the product of a failed NFS server about it", () => {
  const object = "deployment/shop/web";
  const adviceOf = (product: string): string => {
    const fault = storageCause(object, { of: "storageclass/shared", reason: "serverFailover", product });
    return adviceFor({ object, chain: [], field: undefined, cause: fault });
  };
  expect(adviceOf("longhorn")).toContain("rwx-volume-fast-failover");
  expect(adviceOf("example")).not.toContain("rwx-volume-fast-failover");
});
