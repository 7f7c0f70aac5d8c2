/** Tests where the pods of a claim can run if its StorageClass is not in the input. */
import { expect, it } from "vitest";
import { BadInput } from "../../../src/experiments/input/bad-input.ts";
import { NO_FILES, withTexts } from "../../../src/kube/read/texts.ts";
import { storageAssumptions } from "../../../src/kube/rules/storage-assumptions.ts";
import { generateScenario } from "../../../src/scenario/init/generate.ts";
import { workload } from "./fixtures.ts";

type Plain = Record<string, unknown>;

function claim(name: string, mode: string, spec: Plain = {}): Plain {
  return {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name },
    spec: { accessModes: [mode], resources: { requests: { storage: "1Gi" } }, ...spec },
  };
}

/** Each pod needs a zone of its own, and mounts the claim that has the name of the Deployment. */
function spread(name: string, replicas = 3): Plain {
  const term = { labelSelector: { matchLabels: { app: name } }, topologyKey: "topology.kubernetes.io/zone" };
  return workload("Deployment", name, replicas, {
    affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } },
    volumes: [{ name: "data", persistentVolumeClaim: { claimName: name } }],
  });
}

function generated(items: readonly Plain[]) {
  const input = { path: "input.json", text: JSON.stringify({ apiVersion: "v1", kind: "List", items }) };
  const request = { paths: [input.path], name: "test", out: "" };
  const result = generateScenario(request, withTexts(NO_FILES, "", [input]), { warn() {}, onSource() {} });
  if ("errors" in result) throw new BadInput(result.errors);
  const { starter, compiled } = result;
  return {
    pending: starter.warnings.join("\n"),
    assumesShare: starter.assumptions.some(
      ({ text, decidesResult }) => decidesResult && /file share/.test(text),
    ),
    objects: compiled.model.objects,
  };
}

it.each([{}, { storageClassName: "netapp" }])(
  "shares only the ReadWriteMany claim of the class %j",
  (spec) => {
    const claims = [claim("media", "ReadWriteMany", spec), claim("ledger", "ReadWriteOnce", spec)];
    const { pending, assumesShare } = generated([...claims, spread("media"), spread("ledger")]);
    expect(assumesShare).toBe(true);
    expect(pending).toContain("ledger");
    expect(pending).not.toContain("media");
  },
);

it("takes a ReadWriteMany block device for a disk", () => {
  const result = generated([claim("media", "ReadWriteMany", { volumeMode: "Block" }), spread("media")]);
  expect(result).toMatchObject({ assumesShare: false, pending: expect.stringContaining("media") });
});

it.each(["gp3", "do-block-storage", "standard-rwo"])(
  "takes the class %s for a disk, whatever a claim asks for",
  (storageClassName) => {
    const result = generated([claim("media", "ReadWriteMany", { storageClassName }), spread("media")]);
    expect(result).toMatchObject({ assumesShare: false, pending: expect.stringContaining("media") });
  },
);

it("lets a class of the input decide", () => {
  const disks = {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name: "gp3", annotations: { "storageclass.kubernetes.io/is-default-class": "true" } },
    provisioner: "ebs.csi.aws.com",
  };
  const result = generated([disks, claim("media", "ReadWriteMany"), spread("media")]);
  expect(result).toMatchObject({ assumesShare: false, pending: expect.stringContaining("media") });
});

it("shares the ReadWriteMany claim of a class whose driver is unknown, and says so", () => {
  const trident = {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name: "netapp" },
    provisioner: "csi.trident.netapp.io",
    volumeBindingMode: "WaitForFirstConsumer",
  };
  const spec = { storageClassName: "netapp" };
  const claims = [claim("media", "ReadWriteMany", spec), claim("ledger", "ReadWriteOnce", spec)];
  const { pending, objects } = generated([trident, ...claims, spread("media"), spread("ledger")]);
  expect(pending).toContain("ledger");
  expect(pending).not.toContain("media");
  expect(storageAssumptions(objects)).toEqual([expect.stringMatching(/^ReadWriteMany volumes of .* netapp/)]);
});

it("takes a missing claim for a share only if several pods mount it", () => {
  const { pending, objects } = generated([spread("media"), spread("ledger", 1)]);
  expect(pending).toBe("");
  expect(objects).toMatchObject(
    expect.arrayContaining([
      expect.objectContaining({ provisioner: "example.com/disk", isDefault: false }),
      expect.objectContaining({ spec: expect.objectContaining({ storageClassName: "placeholder-disk" }) }),
    ]),
  );
});

it.each([
  ["azurefile-csi", "file.csi.azure.com"],
  ["standard-rwx", "filestore.csi.storage.gke.io"],
])("does not assume that the built-in class %s survives a zone", (storageClassName, provisioner) => {
  const { assumesShare, objects } = generated([
    claim("media", "ReadWriteMany", { storageClassName }),
    spread("media"),
  ]);
  expect(assumesShare).toBe(false);
  expect(objects).toContainEqual(expect.objectContaining({ provisioner }));
});

it("takes a class for zone-redundant if its name says so", () => {
  const pendingWith = (storageClassName: string): string =>
    generated([claim("media", "ReadWriteOnce", { storageClassName }), spread("media")]).pending;
  expect(pendingWith("premium-lrs")).toContain("media");
  expect(pendingWith("premium-zrs")).not.toContain("media");
});
