/** A file of a repository that cannot be decoded is refused or read. It is never taken for an empty one. */
import { expect, it } from "vitest";
import { app, chart, opened } from "./in-memory.ts";

const COMMENT = "# K\uFFFDln\n";

it("refuses every manifest with an invalid byte, although a chart lies beside them", async () => {
  const files = {
    ...chart("web"),
    "k8s/cart.yaml": COMMENT + app("cart"),
    "k8s/pay.yaml": `\n${COMMENT}${app("pay")}`,
  };
  await expect(opened(files)).rejects.toThrow(/^k8s\/cart.yaml:1: .*UTF-8.*\nk8s\/pay.yaml:2: .*UTF-8.*$/);
});

it("names the line of an invalid byte in the file of --values", async () => {
  const files = { ...chart("web"), "big.yaml": `replicas: 3\n${COMMENT}` };
  await expect(opened(files, { values: ["big.yaml"] }, ["web"])).rejects.toThrow(/^big.yaml:2:4: .*UTF-8/);
});

it("reads the fields of a Chart.yaml that has a U+FFFD", async () => {
  const files = { ...chart("web"), ...chart("common") };
  const library = `${COMMENT}${files["common/Chart.yaml"]}type: library\n`;
  const { sources } = await opened({ ...files, "common/Chart.yaml": library });
  expect(Object.values(sources).flat()).toEqual(["web"]);
});

it("lists a manifest in UTF-16 without a byte order mark as not checked", async () => {
  const wide = Buffer.from(app("pay"), "utf16le").toString();
  const { reasons } = await opened({ ...chart("web"), "k8s/cart.yaml": app("cart"), "k8s/pay.yaml": wide });
  expect(reasons["k8s/pay.yaml"]).toContain("UTF-8");
});
