/** Checks the tables in which the products say how a fix writes a setting. A misspelt key would silently disable a fix. */
import { expect, it } from "vitest";
import { operatorId } from "../../src/kube/read/operators/operator.ts";
import { KNOWN_PRODUCTS } from "../../src/products/known-products.ts";
import { EDITS_BY_PRODUCT } from "../../src/products/lists/edits.ts";
import { editsOf, REPLICATED_FORMS } from "../../src/remedies/fixes/products.ts";
import type { Store } from "../../src/remedies/fixes/store.ts";
import {
  productOfBuiltInProfile,
  productOfProfile,
} from "../../src/scenario/applications/product-of-profile.ts";
import { BUILT_IN_PROFILES } from "../../src/scenario/applications/registry.ts";

const PRODUCTS = Object.values(EDITS_BY_PRODUCT);

it("edits are filed under profiles and resources that exist", () => {
  const profiles = [
    ...PRODUCTS.flatMap((product) => Object.keys(product.profiles ?? {})),
    ...REPLICATED_FORMS.map(({ profile }) => profile),
  ];
  const resources = PRODUCTS.flatMap((product) => Object.keys(product.resources ?? {}));
  expect(BUILT_IN_PROFILES.map(({ name }) => name)).toEqual(expect.arrayContaining(profiles));
  expect(KNOWN_PRODUCTS.operators.map(operatorId)).toEqual(expect.arrayContaining(resources));
});

it.each(["profiles", "resources", "otherStores"] as const)(
  "no two products have the same key in %s",
  (table) => {
    const keys = PRODUCTS.flatMap((product) => Object.keys(product[table] ?? {}));
    expect(keys).toEqual([...new Set(keys)]);
  },
);

it("no two replicated forms have the same precedence", () => {
  expect(new Set(REPLICATED_FORMS.map(({ precedence }) => precedence)).size).toBe(REPLICATED_FORMS.length);
});

it("each setting is taken from the resource, or else from the profile, or else from the edits for other stores", () => {
  const { resources, profiles, otherStores } = EDITS_BY_PRODUCT.patroni;
  const store = {
    application: { profile: "patroni", product: "patroni" },
    targets: [{ source: { key: "postgresql.acid.zalan.do/shop/db" } }],
  } as unknown as Store;
  expect(editsOf(store)).toMatchObject({
    quorumCommit: resources?.["postgresql.acid.zalan.do"]?.quorumCommit,
    acknowledgement: profiles?.patroni?.acknowledgement,
    failsafe: otherStores?.failsafe,
  });
});

function storeWith(profile: string | undefined, product = productOfBuiltInProfile(profile)): Store {
  return { application: { profile, product }, targets: [] } as unknown as Store;
}

it("the edits for other stores are offered only to products that exist", () => {
  const products = BUILT_IN_PROFILES.map(({ name }) => productOfBuiltInProfile(name));
  expect(products).toEqual(
    expect.arrayContaining(PRODUCTS.flatMap(({ otherProducts = [] }) => otherProducts)),
  );
});

it.each([undefined, "inhouse", "listed-members", "repmgr"])(
  "a store with the profile %s gets the edits for other stores",
  (profile) => {
    expect(editsOf(storeWith(profile))).toMatchObject({
      ...EDITS_BY_PRODUCT.patroni.otherStores,
      ...EDITS_BY_PRODUCT.postgresql.otherStores,
    });
  },
);

it("a new product inherits no edits", () => {
  expect(editsOf(storeWith("example-cluster", "example"))).toEqual({});
});

it("a user's profile belongs to the product with whose name it begins", () => {
  const profiles = ["kafka-inhouse", "redis7", "our-kafka", "ingesters"];
  expect(profiles.map((profile) => productOfProfile(profile))).toEqual(["kafka", "redis", undefined, "loki"]);
});

it.each([
  ["kafka", "acks"],
  ["kafka-zookeeper", "acks"],
  ["kafka-inhouse", "acks"],
  ["mongodb", "w"],
  ["mongodb-inhouse", "synchronous_commit"],
])("the clients of a store with the profile %s are corrected with %s", (profile, setting) => {
  expect(editsOf(storeWith(profile)).acknowledgement?.setting).toBe(setting);
});
