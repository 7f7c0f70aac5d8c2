/** Which warnings become evidence of a simplification, and about what. Nothing is simulated. */

import { describe, expect, it } from "vitest";
import { podSpecOf } from "../../src/kube/rules/workload-kinds.ts";
import { app, company } from "../outages/company.ts";
import { warnedIn } from "../simplifications/evidence.ts";
import { CLUSTERS, type Setup, specOf, WEB, web } from "../simplifications/simplification-cases.ts";
import { configMap, object } from "./evidence/objects.ts";

const doubtsOf = (setup: Setup) => warnedIn(company(1, [], specOf(setup)));
const container = (fields: object) => ({ containers: [{ name: "main", image: "web", ...fields }] });
const volume = (source: object) => ({ volumes: [{ name: "v", ...source }] });
const secret = (fields: object = {}) => object("v1", "Secret", "s", fields);
const IMPORTS_SECRET = container({ envFrom: [{ secretRef: { name: "s" } }] });
const READS_KEY = container({
  env: [{ name: "A", valueFrom: { configMapKeyRef: { name: "c", key: "a" } } }],
});
const account = (fields: object = {}) => object("v1", "ServiceAccount", "sa", fields);
const external = (name: string, spec: object) =>
  object("external-secrets.io/v1", "ExternalSecret", name, { spec });
const certificate = object("cert-manager.io/v1", "Certificate", "tls", { spec: { secretName: "s" } });

const vault = object("external-secrets.io/v1", "ClusterSecretStore", "vault", {});
const fromVault = external("s", { secretStoreRef: { kind: "ClusterSecretStore", name: "vault" } });
const sealed = (key: string) =>
  object("bitnami.com/v1alpha1", "SealedSecret", "s", { spec: { encryptedData: { [key]: "x" } } });
const listing = (secretKey: string) => external("s", { data: [{ secretKey }] });
const READS_SECRET_KEY = container({
  env: [{ name: "A", valueFrom: { secretKeyRef: { name: "s", key: "a" } } }],
});
const UNQUOTED = object("v1", "ConfigMap", "c", { data: { a: 1 } });

/** Both clusters run web with this pod, and each has further objects of its own. */
function twoClusters(pod: object, inMain: object[], inStandby: object[], isStandbyFirst = false): Setup {
  return withObjects([...web(2, 0.1, pod), ...inMain], [...web(2, 0.1, pod), ...inStandby], isStandbyFirst);
}

function withObjects(inMain: object[], inStandby: object[], isStandbyFirst = false): Setup {
  const [main, standby] = CLUSTERS.clusters;
  const clusters = [
    { ...main, workload: { objects: inMain } },
    { ...standby, replicas: 0, workload: { objects: inStandby } },
  ];
  return { clusters: isStandbyFirst ? clusters.reverse() : clusters, workload: { calls: [] } };
}

describe("an object that pods need", () => {
  const owned = {
    ...secret(),
    metadata: {
      name: "s",
      ownerReferences: [{ apiVersion: "v1", kind: "ServiceAccount", name: "sa", uid: "1" }],
    },
  };
  const pulling = account({ imagePullSecrets: [{ name: "s" }] });
  it.each<[string, object, object[], object[], string | undefined]>([
    ["envFrom", IMPORTS_SECRET, [secret()], [], "Secret default/s"],
    [
      "a projected volume",
      volume({ projected: { sources: [{ configMap: { name: "c" } }] } }),
      [configMap("c", {})],
      [],
      "ConfigMap default/c",
    ],
    [
      "one key",
      READS_KEY,
      [configMap("c", { a: "1" })],
      [configMap("c", { b: "1" })],
      "the key a of ConfigMap default/c",
    ],
    ["an account", { serviceAccountName: "sa" }, [account()], [], "ServiceAccount default/sa"],
    [
      "an account's pull secret",
      { serviceAccountName: "sa" },
      [pulling, secret()],
      [pulling],
      "Secret default/s",
    ],
    [
      "a runtime",
      { runtimeClassName: "r" },
      [object("node.k8s.io/v1", "RuntimeClass", "r", { handler: "r" })],
      [],
      "RuntimeClass r",
    ],
    ["a certificate in main", volume({ secret: { secretName: "s" } }), [certificate], [], "Secret default/s"],
    [
      "a target of another name",
      IMPORTS_SECRET,
      [secret()],
      [external("s", { target: { name: "t" } })],
      "Secret default/s",
    ],
    [
      "a target of that name",
      IMPORTS_SECRET,
      [secret()],
      [external("e", { target: { name: "s" } })],
      undefined,
    ],
    ["a store", IMPORTS_SECRET, [fromVault, vault], [fromVault], "ClusterSecretStore vault"],
    ["a store in both", IMPORTS_SECRET, [fromVault, vault], [fromVault, vault], undefined],
    ["a sealed key", READS_SECRET_KEY, [sealed("a")], [sealed("b")], "the key a of Secret default/s"],
    ["an external key", READS_SECRET_KEY, [sealed("a")], [listing("b")], "the key a of Secret default/s"],
    ["a key in both", READS_SECRET_KEY, [sealed("a")], [listing("a")], undefined],
    [
      "an unquoted number",
      READS_KEY,
      [configMap("c", { a: "1" })],
      [UNQUOTED],
      "a valid ConfigMap default/c",
    ],
    ["an unquoted number in both", READS_KEY, [UNQUOTED], [UNQUOTED], undefined],
    ["its owner in both", IMPORTS_SECRET, [owned], [account()], undefined],
    ["optional", volume({ secret: { secretName: "s", optional: true } }), [secret()], [], undefined],
    ["in neither cluster", IMPORTS_SECRET, [], [], undefined],
    ["only in the standby", IMPORTS_SECRET, [], [secret()], undefined],
    ["the default account", {}, [object("v1", "ServiceAccount", "default", {})], [], undefined],
  ])("%s", (_, pod, inMain, inStandby, expected) => {
    const doubts = doubtsOf(twoClusters(pod, inMain, inStandby));
    expect(doubts.map(({ lacks }) => lacks)).toEqual(expected === undefined ? [] : [expected]);
  });

  it("is missed in a standby that is listed first", () => {
    expect(doubtsOf(twoClusters(IMPORTS_SECRET, [secret()], [], true))).toMatchObject([
      { warning: "missingObject", subjects: [WEB], cluster: { name: "dr" } },
    ]);
  });
});

describe("a standby's own pod template", () => {
  const lacksOf = (inMain: object, inStandby: object, objects: object[] = []) =>
    doubtsOf(withObjects([...web(2, 0.1, inMain), ...objects], web(2, 0.1, inStandby))).map(
      ({ lacks }) => lacks,
    );
  const port = (value: unknown) => container({ env: [{ name: "PORT", value }] });

  it("is doubted for an invalid value, unless the main one has it too", () => {
    expect(lacksOf(port("80"), port(80))).toEqual(["a valid Deployment default/web"]);
    expect(lacksOf(port(80), port(80))).toEqual([]);
  });

  it("needs the counterpart of the main one's Secret", () => {
    const renamed = container({ envFrom: [{ secretRef: { name: "s-dr" } }] });
    expect(lacksOf(IMPORTS_SECRET, renamed, [secret()])).toEqual(["Secret default/s-dr"]);
    expect(lacksOf(IMPORTS_SECRET, renamed)).toEqual([]);
  });

  it.each([
    ["v1.33", false],
    ["v1.34", true],
    ["latest", true],
  ])("with a probe of another host under enforce-version %s: rejected is %s", (version, isRejected) => {
    const labels = {
      "pod-security.kubernetes.io/enforce": "baseline",
      "pod-security.kubernetes.io/enforce-version": version,
    };
    const namespace = { apiVersion: "v1", kind: "Namespace", metadata: { name: "default", labels } };
    const pod = container({ livenessProbe: { httpGet: { host: "127.0.0.1", port: 80 } } });
    const { clusters } = company(1, [], specOf(twoClusters(pod, [], [namespace]))).model;
    expect(clusters?.[1]?.model.objects.some((read) => podSpecOf(read)?.rejection)).toBe(isRejected);
  });
});

describe("the Ingresses of two clusters", () => {
  const ingress = (hosts: string[], { service = "web", annotations = {}, tls = [] as object[] } = {}) => {
    const backend = { service: { name: service, port: { number: 80 } } };
    const rules = hosts.map((host) => ({
      host,
      http: { paths: [{ path: "/", pathType: "Prefix", backend }] },
    }));
    return {
      apiVersion: "networking.k8s.io/v1",
      kind: "Ingress",
      metadata: { name: service, annotations },
      spec: { rules, tls },
    };
  };
  const annotated = (key: string, value: string) =>
    ingress(["shop"], { annotations: { [`alb.ingress.kubernetes.io/${key}`]: value } });
  const tls = [{ secretName: "s" }];
  const issued = ingress(["shop"], { tls, annotations: { "cert-manager.io/cluster-issuer": "acme" } });
  const ROUTING = ["differentRouting service/default/web"];
  it.each<[string, object[], object[], string[]]>([
    ["other hosts", [ingress(["shop"])], [ingress(["dr"])], ROUTING],
    ["one host less", [ingress(["shop", "www"])], [ingress(["shop"])], ROUTING],
    ["an alias each", [ingress(["shop", "eu"])], [ingress(["shop", "us"])], []],
    ["none in the standby", [ingress(["shop"])], [], ROUTING],
    [
      "another Service's",
      [ingress(["admin"], { service: "admin" })],
      [],
      ["differentRouting service/default/admin"],
    ],
    ["regional certificates", [annotated("certificate-arn", "eu")], [annotated("certificate-arn", "us")], []],
    ["other targets", [annotated("target-type", "ip")], [annotated("target-type", "instance")], ROUTING],
    ["a TLS Secret", [issued], [ingress(["shop"], { tls })], ["missingCertificate service/default/web"]],
    ["an issued certificate", [ingress(["shop"], { tls }), secret()], [issued], []],
  ])("%s", (_, inMain, inStandby, expected) => {
    const doubts = doubtsOf(twoClusters({}, inMain, inStandby));
    expect(doubts.map(({ warning, subjects }) => `${warning} ${subjects}`)).toEqual(expected);
  });
});

describe("a NetworkPolicy that allows one of two ports", () => {
  it.each([
    [80, []],
    [81, ["blockedPort"]],
  ])("is a doubt unless that is the first: %d", (port, warnings) => {
    const ports = [
      { name: "http", port: 80 },
      { name: "admin", port: 81 },
    ];
    const policy = object("networking.k8s.io/v1", "NetworkPolicy", "db", {
      spec: { podSelector: { matchLabels: { app: "db" } }, ingress: [{ ports: [{ port }] }] },
    });
    const db = [...app("db", 1, { cpu: 0.1, service: { ports } }), policy];
    const doubts = doubtsOf({ db, network: { container: { plugin: "calico" } } });
    expect(doubts.map(({ warning }) => warning)).toEqual(warnings);
  });
});

it("leaves no doubt about a target port that the scenario accepts", () => {
  const objects = app("web", 1, { cpu: 0.1, service: { ports: [{ port: 80, targetPort: "injected" }] } });
  const assumptions = [{ accepts: "wrongPort", text: "a webhook adds it" }];
  expect(doubtsOf({ web: objects, assumptions })).toEqual([]);
});

describe("NetworkPolicies without a named plugin", () => {
  const policy = (app: string, ingress: object[]) =>
    object("networking.k8s.io/v1", "NetworkPolicy", app, {
      spec: { podSelector: { matchLabels: { app } }, ingress },
    });
  const from = (app: string) => [{ from: [{ podSelector: { matchLabels: { app } } }] }];
  it.each([
    ["allow the call", policy("db", from("web")), []],
    ["deny the call", policy("db", from("other")), [WEB]],
    ["admit an ingress controller", policy("web", from("ingress")), []],
    ["admit nothing", policy("web", []), [WEB]],
  ])("that %s", (_, written, subjects) => {
    expect(doubtsOf({ web: [...web(2, 0.1), written] }).flatMap((doubt) => doubt.subjects)).toEqual(subjects);
  });

  it("are a doubt only about the cluster that has them", () => {
    const doubts = doubtsOf(twoClusters({}, [], [policy("web", [])]));
    expect(doubts.map(({ warning, cluster }) => [warning, cluster?.name])).toEqual([
      ["blockingPolicy", "dr"],
    ]);
  });
});
