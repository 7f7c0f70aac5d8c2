import { expect, it } from "vitest";
import { generatedDocument } from "../../../src/kube/read/yaml-document.ts";
import { editsForCopies, weakestCopies } from "../../../src/remedies/manifests/cluster-copies.ts";
import { type Edit, manifestKey } from "../../../src/remedies/manifests/edits.ts";

const web = (spec: object) =>
  generatedDocument("web.yaml", {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "web" },
    spec,
  });
const object = manifestKey("apps", "Deployment", "", "web");
const replicas: Edit = { op: "set", object, path: ["spec", "replicas"], value: 3 };
const strategy: Edit = { op: "set", object, path: ["spec", "strategy"], value: { type: "RollingUpdate" } };

it("proposes fixes for the copy with the fewest replicas that run", () => {
  const copies = [4, 0, 2, 3].map((count) => web({ replicas: count }));
  expect(weakestCopies(copies)).toEqual([copies[2]]);
});

it.each([
  ["fewer replicas than the fix", { replicas: 2 }, [replicas, strategy]],
  ["more replicas", { replicas: 4 }, [strategy]],
  ["no replicas", { replicas: 0 }, [strategy]],
  ["its own value of the field", { replicas: 1, strategy: { type: "Recreate" } }, [replicas]],
  ["another selector", { replicas: 1, selector: { matchLabels: { cluster: "east" } } }, [replicas]],
])("gives a copy with %s only the edits that fit it", (_, spec, expected) => {
  expect(editsForCopies([replicas, strategy], [web({ replicas: 1 })], [web(spec)])).toEqual(expected);
});
