/** Checks that what we know about an outside product is in its folder, and that other code only asks for it. */
import { parseSync, Visitor } from "rolldown/utils";
import { describe, expect, it } from "vitest";
import { PRODUCTS } from "../../tools/docs/products.ts";
import { localImports, parse, SOURCES, type SourceFile } from "./sources.ts";

/** The files outside src/products that name a product, with the products' folders and the reason. */
const EXCEPTIONS: readonly { paths: string[]; products: string[]; reason: string }[] = [
  {
    reason: "`kind: nginx` and `spec.longhorn` are released fields.",
    paths: [
      "scenario/schema/entry-points.ts",
      "scenario/compile/entry-points.ts",
      "scenario/schema/storage.ts",
    ],
    products: ["nginx", "longhorn"],
  },
  {
    reason: "Help and examples name common products, and load no list of them.",
    paths: ["app/cli/commands/init.ts", "app/web/page/examples.ts", "app/web/page/services-row.tsx"],
    products: [
      "cloudnativepg",
      "elasticsearch",
      "galera",
      "kafka",
      "mongodb",
      "mysql",
      "patroni",
      "postgresql",
      "rabbitmq",
      "redis",
    ],
  },
  {
    reason: "The texts of these rules give examples. Their detection reads traits.",
    paths: [
      "check/rules/no-failover.ts",
      "check/rules/partitions-unavailable.ts",
      "check/rules/shard-lost.ts",
    ],
    products: ["kafka", "patroni", "redis"],
  },
  {
    reason:
      "The clouds' managed databases have their engine in their names, and the generic restore cites its manual.",
    paths: [
      "scenario/external/presets.ts",
      "scenario/external/procedures.ts",
      "scenario/init/dependencies/external.ts",
      "scenario/applications/single-stores.ts",
    ],
    products: ["mysql", "postgresql"],
  },
  {
    reason: "The container networks and Kueue are simulated components, with their own tables.",
    paths: [
      "cluster/container-network/rules/cni/cilium.ts",
      "cluster/container-network/rules/cni/registry.ts",
      "policies/kueue/jobs.ts",
    ],
    products: ["cilium", "jobset"],
  },
  {
    reason: "Any field can report a problem with its topic, also where no products are passed to a reader.",
    paths: ["kube/read/omissions.ts"],
    products: ["keda"],
  },
];

/** The simulator gets traits as data, and the reader of manifests gets the products as an option. */
const WITHOUT_PRODUCTS = /^(?:base|engine|raft|topology|kube|policies|etcd|cluster)\//;

const ANY_PRODUCT = new RegExp(PRODUCTS.map(({ names }) => names.source).join("|"), "i");
/** The description of a field may say which products it is for. */
const SENTENCE = /\w+ \w+ \w+/;
const GENERIC = SOURCES.filter(({ path }) => !path.startsWith("products/"));

describe("the code outside src/products", () => {
  const found = GENERIC.flatMap((file) => productsIn(file).map((product) => ({ path: file.path, product })));

  it("names a product only in comments, in the manual text of a field or a simplification, and in the listed files", () => {
    const unlisted = found.filter(
      ({ path, product }) =>
        !EXCEPTIONS.some(({ paths, products }) => paths.includes(path) && products.includes(product)),
    );
    expect(unlisted.map(({ path, product }) => `${path} names ${product}`)).toEqual([]);
  });

  it("needs every listed exception", () => {
    const needless = EXCEPTIONS.flatMap(({ paths, products }) => [
      ...paths.filter((path) => !found.some((use) => use.path === path && products.includes(use.product))),
      ...products.filter(
        (product) => !found.some((use) => use.product === product && paths.includes(use.path)),
      ),
    ]);
    expect(needless).toEqual([]);
  });

  it("imports only the lists of products, and the simulator not even those", () => {
    expect(GENERIC.flatMap(forbiddenImports)).toEqual([]);
  });
});

describe("each folder of src/products", () => {
  it("has a description, whose names match the folder's", () => {
    const folders = SOURCES.flatMap(({ path }) => /^products\/([^/]+)\//.exec(path)?.[1] ?? []);
    const described = PRODUCTS.filter(({ name, names }) => names.test(name)).map(({ name }) => name);
    expect([...new Set(folders)].filter((folder) => folder !== "lists").sort()).toEqual(described.sort());
  });
});

describe("the checks themselves", () => {
  it.each([
    ['if (profile === "patroni") act();', ["patroni"]],
    ["const isCloudNativePg = true;", ["cloudnativepg"]],
    ['const keys = ["seatrial.dev/*", /cnpg/]; /* The end. */', ["cloudnativepg"]],
    ["// Patroni is an example.\nconst rediscoveryUs = 0;", []],
  ])("find the products in `%s`", (text, products) => {
    expect(productsIn(parse("scenario/x.ts", text))).toEqual(products);
  });

  it("ignore only the sentences of a schema", () => {
    const text = 'optional(z.enum(["patroni"]), "For Kafka: the label of a rack.");';
    expect(productsIn(parse("scenario/schema/x.ts", text))).toEqual(["patroni"]);
  });

  it("ignore only the manual text of a simplification", () => {
    const text =
      'const x = { help: { description: "Kafka" }, reliedOn: (profile) => profile === "patroni" };';
    expect(productsIn(parse("simplifications/x.ts", text))).toEqual(["patroni"]);
    expect(productsIn(parse("scenario/x.ts", text))).toEqual(["kafka", "patroni"]);
  });

  it.each([
    ["scenario/x.ts", "../products/lists/profiles.ts", 0],
    ["scenario/x.ts", "../products/patroni/profiles.ts", 1],
    ["kube/x.ts", "../products/known-products.ts", 1],
  ])("count the forbidden imports if %s imports %s", (path, target, count) => {
    expect(forbiddenImports(parse(path, `import "${target}";`))).toHaveLength(count);
  });
});

function productsIn({ path, text }: SourceFile): string[] {
  if (!ANY_PRODUCT.test(text)) return [];
  const { program, comments } = parseSync(path, text);
  const prose: { start: number; end: number }[] = [...comments];
  if (path.startsWith("scenario/schema/"))
    new Visitor({
      Literal(literal) {
        if (SENTENCE.test(String(literal.value))) prose.push(literal);
      },
      TemplateElement(text) {
        if (SENTENCE.test(text.value.raw)) prose.push(text);
      },
    }).visit(program);
  if (path.startsWith("simplifications/"))
    new Visitor({
      Property(property) {
        if (property.key.type === "Identifier" && property.key.name === "help") prose.push(property);
      },
    }).visit(program);
  const code = prose.reduce(
    (rest, { start, end }) => rest.slice(0, start) + " ".repeat(end - start) + rest.slice(end),
    text,
  );
  return PRODUCTS.filter(({ names }) => names.test(code)).map(({ name }) => name);
}

function forbiddenImports(file: SourceFile): string[] {
  const allowed = WITHOUT_PRODUCTS.test(file.path) ? undefined : /^products\/(?:lists\/)?[^/]+$/;
  return localImports(file)
    .filter((target) => target.startsWith("products/") && !allowed?.test(target))
    .map((target) => `${file.path} imports ${target}`);
}
