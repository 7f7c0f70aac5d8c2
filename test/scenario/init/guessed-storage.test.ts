/** Tests where the pods of a claim can run if its StorageClass is not in the input. */
import { describe, expect, it } from "vitest";
import { BadInput } from "../../../src/experiments/input/bad-input.ts";
import { NO_FILES, withTexts } from "../../../src/kube/read/texts.ts";
import { storageAssumptions } from "../../../src/kube/rules/storage-assumptions.ts";
import { generateScenario } from "../../../src/scenario/init/generate.ts";
import { storageClass } from "../../app/experiments/kubectl-output.ts";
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
    deciding: starter.assumptions.flatMap(({ text, decidesResult }) => (decidesResult ? text : [])),
    gaps: compiled.inventory?.entries.flatMap(({ standing, subject }) =>
      standing === "deciding" ? subject : [],
    ),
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

function mounting(name: string, claimName: string, kind = "Deployment"): Plain {
  return workload(kind, name, 1, { volumes: [{ name: "data", persistentVolumeClaim: { claimName } }] });
}

function accessModesIn({ objects }: ReturnType<typeof generated>): Plain {
  const claims = objects.filter((object) => object.kind === "PersistentVolumeClaim");
  return Object.fromEntries(claims.map(({ metadata, spec }) => [metadata.name, spec.accessModes.join()]));
}

const GP3 = storageClass("gp3", "ebs.csi.aws.com", true);

describe("a missing claim", () => {
  it.each([[[]], [[GP3]]])(
    "is a share only if several pods mount it, and init says which it is: case %#",
    (classes) => {
      const result = generated([
        ...classes,
        spread("media"),
        spread("ledger", 1),
        mounting("reader", "static"),
        mounting("writer", "static"),
      ]);
      expect(accessModesIn(result)).toEqual({
        media: "ReadWriteMany",
        ledger: "ReadWriteOnce",
        static: "ReadWriteMany",
      });
      expect(result).toMatchObject({ pending: "", gaps: [] });
      expect(result.deciding.filter((text) => /claims/.test(text))).toEqual([
        expect.stringMatching(/\(media and static\) are file shares/),
        expect.stringMatching(/\(ledger\) are disks/),
      ]);
    },
  );

  it("is a disk if its second pod must run on the node of the first", () => {
    const term = { labelSelector: { matchLabels: { app: "writer" } }, topologyKey: "kubernetes.io/hostname" };
    const reader = workload("Deployment", "reader", 1, {
      affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } },
      volumes: [{ name: "data", persistentVolumeClaim: { claimName: "spool" } }],
    });
    expect(accessModesIn(generated([mounting("writer", "spool"), reader]))).toEqual({
      spool: "ReadWriteOnce",
    });
  });

  it("is a share if an autoscaler can add a second pod", () => {
    const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "web" };
    const autoscaler = {
      apiVersion: "autoscaling/v2",
      kind: "HorizontalPodAutoscaler",
      metadata: { name: "web" },
      spec: { scaleTargetRef, maxReplicas: 4 },
    };
    expect(accessModesIn(generated([mounting("web", "media"), autoscaler]))).toEqual({
      media: "ReadWriteMany",
    });
  });

  it("stays a disk if a Job mounts it too", () => {
    const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "ledger" } }];
    const template = {
      spec: { restartPolicy: "Never", containers: [{ name: "main", image: "backup:1" }], volumes },
    };
    const backup = { apiVersion: "batch/v1", kind: "Job", metadata: { name: "backup" }, spec: { template } };
    const result = generated([mounting("db", "ledger"), backup]);
    expect([accessModesIn(result), result.pending]).toEqual([{ ledger: "ReadWriteOnce" }, ""]);
  });
});

describe("with the classes of the cluster", () => {
  const resultWith = (classes: readonly Plain[], storageClassName?: string) =>
    generated([...classes, claim("media", "ReadWriteMany", { storageClassName }), spread("media")]);

  it.each(["efs-sc", "gp2", "local-path"])("the class %s is a gap if it is not among them", (name) => {
    expect(resultWith([GP3], name).gaps).toEqual([`storageclass//${name}`]);
    expect(resultWith([], name).gaps).toEqual([]);
  });

  it("a guessed default class is a gap", () => {
    expect(resultWith([storageClass("gp2", "ebs.csi.aws.com")]).gaps).toEqual(["storageclass//standard"]);
  });

  it.each([
    ["cluster.local/nfs-subdir-external-provisioner", "files", true],
    ["cluster.local/nfs-subdir-external-provisioner", "gp3", false],
    ["efs.csi.aws.com", "files", false],
  ])("the survival of %s decides for a claim of the class %s: %s", (provisioner, name, decides) => {
    const { deciding } = resultWith([GP3, storageClass("files", provisioner)], name);
    expect(deciding.some((text) => /NFS/.test(text))).toBe(decides);
  });
});

it("puts a volume of the class local-path on one node", () => {
  const { objects } = generated([
    claim("media", "ReadWriteOnce", { storageClassName: "local-path" }),
    spread("media", 1),
  ]);
  expect(objects).toContainEqual(expect.objectContaining({ provisioner: "rancher.io/local-path" }));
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
