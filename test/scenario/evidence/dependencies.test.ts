import { describe, expect, it } from "vitest";
import { readManifests } from "../../../src/kube/read/manifests.ts";
import { PodConfiguration } from "../../../src/kube/read/pod-configuration.ts";
import { Problems } from "../../../src/kube/read/problems.ts";
import { generatedDocument } from "../../../src/kube/read/yaml-document.ts";
import { KNOWN_PRODUCTS } from "../../../src/products/known-products.ts";
import { withNamedServices } from "../../../src/scenario/evidence/named-services.ts";
import { evidenceToCopy } from "../../../src/scenario/init/copied-evidence.ts";
import { reducedManifests } from "../../../src/scenario/init/piped.ts";
import { app, company } from "../../outages/company.ts";
import { dependenciesIn } from "../../simplifications/evidence.ts";
import {
  configMap,
  exposed,
  ingress,
  listening,
  object,
  pod,
  sleeps,
  waiting,
  withProxy,
  withSubnets,
  workerOfWeb,
} from "./objects.ts";

const web = (fields = {}) => app("web", 1, { pod: fields });
const addOn = (image: string, env = {}) => app("add-on", 1, { pod: pod(image, env) });
const found = (objects: object[], spec = {}, workload = {}) =>
  dependenciesIn(company(1, objects, spec, workload));
const CLAIM = { storageClassName: "files", accessModes: ["ReadWriteMany"] };
const withClaim = (provisioner: string, parameters = {}) => [
  ...web({ volumes: [{ name: "v", persistentVolumeClaim: { claimName: "v" } }] }),
  object("v1", "PersistentVolumeClaim", "v", {
    spec: { ...CLAIM, resources: { requests: { storage: "1Gi" } } },
  }),
  object("storage.k8s.io/v1", "StorageClass", "files", { provisioner, parameters }),
];
const ADD_ON = { kind: "somePod", workloads: ["deployment/default/add-on"] };

describe("the dependencies that manifests show", () => {
  it.each<[string, (host: string) => object[]]>([
    [
      "kubeadm",
      (host) => [
        ...web(),
        configMap("kubeadm-config", { ClusterConfiguration: `controlPlaneEndpoint: "${host}:6443"` }),
      ],
    ],
    [
      "kube-proxy",
      (host) => [...web(), configMap("kube-proxy", { "kubeconfig.conf": `  server: https://${host}:6443` })],
    ],
    ["CoreDNS", (host) => [...web(), configMap("coredns", { Corefile: `. {\n forward . ${host}\n}` })]],
    [
      "Cilium",
      (host) => [
        ...web(),
        ...app("cni", 1, { kind: "DaemonSet", pod: pod("cilium", { KUBERNETES_SERVICE_HOST: host }) }),
      ],
    ],
    ["an image", (host) => web(pod(`${host}:5000/web`))],
    [
      "a DNS target with the newer prefix",
      (host) => exposed(web(), { "external-dns.kubernetes.io/target": host }),
    ],
    ["a DNS target", (host) => exposed(web(), { "external-dns.alpha.kubernetes.io/target": host })],
    ["an NFS volume", (server) => web({ volumes: [{ name: "v", nfs: { server, path: "/" } }] })],
    ["an NFS class", (server) => withClaim("nfs.csi.k8s.io", { server })],
    [
      "a PersistentVolume",
      (server) => [
        ...withClaim("none"),
        object("v1", "PersistentVolume", "v", {
          spec: { ...CLAIM, capacity: { storage: "1Gi" }, nfs: { server, path: "/" } },
        }),
      ],
    ],
    [
      "an NFS provisioner",
      (host) => [
        ...withClaim("nfs"),
        ...addOn("nfs-subdir-external-provisioner", { PROVISIONER_NAME: "nfs", NFS_SERVER: host }),
      ],
    ],
  ])("include the node that %s names, but no other host", (_, objects) => {
    expect(found(objects("b-w-0.example"))).toMatchObject([{ needs: { kind: "node", name: "b-w-0" } }]);
    expect(found(objects("vip.example"))).toEqual([]);
  });

  it.each<[string, string, (value: string) => object[]]>([
    [
      "a registry",
      "hub.example",
      (host) => [...web(pod("hub.example/web")), ...addOn("registry"), ingress(host, "add-on")],
    ],
    [
      "an ingress controller that no Service selects",
      "traefik:3",
      (image) => [...web(), ...addOn(image).slice(0, 1), ingress("shop.example", "web")],
    ],
    ["a CSI controller", "ebs.csi.aws.com", (driver) => [...withClaim(driver), ...addOn("csi-attacher")]],
    [
      "Vault",
      "vault",
      (provider) => [
        ...web({
          volumes: [
            {
              name: "v",
              csi: { driver: "secrets-store.csi.k8s.io", volumeAttributes: { secretProviderClass: "s" } },
            },
          ],
        }),
        ...addOn("hashicorp/vault:1"),
        object("secrets-store.csi.x-k8s.io/v1", "SecretProviderClass", "s", { spec: { provider } }),
      ],
    ],
  ])("include %s only if a workload uses it", (_, value, objects) => {
    expect(found(objects(value))).toMatchObject([{ needs: ADD_ON, users: ["deployment/default/web"] }]);
    expect(found(objects("other"))).toEqual([]);
  });

  it.each([
    ["True", undefined, 1],
    ["1", "T", 1],
    ["t", "1", 1],
    ["False", undefined, 0],
    ["true", "0", 0],
    ["true", "F", 0],
  ])("read Vault's agent-inject=%s and agent-pre-populate=%s as Go does", (inject, populate, count) => {
    const labels = { app: "web" };
    const annotations = {
      "vault.hashicorp.com/agent-inject": inject,
      "vault.hashicorp.com/agent-pre-populate": populate,
    };
    const template = { metadata: { labels, annotations }, spec: pod("web") };
    const workload = object("apps/v1", "Deployment", "web", {
      spec: { selector: { matchLabels: labels }, template },
    });
    expect(found([workload, ...addOn("hashicorp/vault:1")])).toHaveLength(count);
  });

  it("include the AWS Load Balancer Controller if the targets are pods", () => {
    const objects = [...exposed(web(), {}), ...addOn("aws-load-balancer-controller").slice(0, 1)];
    const to = (targets: string) =>
      found(objects, {
        network: { entryPoints: [{ name: "lb", kind: "cloudLoadBalancer", provider: "aws", targets }] },
      });
    expect(to("pods")).toMatchObject([{ needs: ADD_ON, isForStart: true }]);
    expect(to("nodes")).toEqual([]);
  });

  it.each([
    ["", true],
    ["resolver kube-dns;", false],
  ])("include the addresses that nginx keeps with %j: %s", (line, isKept) => {
    const objects = [
      ...web({ ...pod("nginx"), volumes: [{ name: "c", configMap: { name: "c" } }] }),
      configMap("c", { "nginx.conf": `${line} proxy_pass http://api;` }),
      ...app("api", 1, { service: { clusterIP: "None" } }),
    ];
    const calls = [{ from: "deployment/default/web", to: "default/api" }];
    expect(found(objects, {}, { calls }).some(({ name }) => name === "cachedAddress")).toBe(isKept);
  });

  it("include the zone of a load balancer's only subnet", () => {
    expect(found(withSubnets(web(), "one"))).toMatchObject([{ name: "singleZone" }]);
    expect(found(withSubnets(web(), "one, two"))).toEqual([]);
  });

  it("include the first zone if private nodes share a NAT gateway", () => {
    const pay = object("v1", "Service", "pay", {
      spec: { type: "ExternalName", externalName: "pay.example" },
    });
    const behind = (privateNetworking: boolean, gateway?: string) => {
      const fields = {
        availabilityZones: ["b", "a"],
        nodeGroups: [{ privateNetworking }],
        vpc: { nat: { gateway } },
      };
      const config = object("eksctl.io/v1alpha5", "ClusterConfig", "prod", fields);
      return found(
        [...web(), pay, config],
        {},
        { calls: [{ from: "deployment/default/web", to: "default/pay" }] },
      );
    };
    expect(behind(true)).toMatchObject([
      { needs: { centre: 1 }, users: ["deployment/default/web"] },
      { isForStart: true },
    ]);
    expect(behind(true, "HighlyAvailable")).toEqual([]);
    expect(behind(false, "Single")).toEqual([]);
  });
});

describe("a call that leaves the cluster", () => {
  const WEB = "deployment/default/web";
  const calling = (objects: object[], externalName = "pay.example", fields = {}) =>
    found(
      [...objects, object("v1", "Service", "pay", { spec: { type: "ExternalName", externalName } })],
      { external: [{ name: "pay", centres: ["a", "b"], failover: "30s", ...fields }] },
      { calls: [{ from: WEB, to: "default/pay" }] },
    ).flatMap(({ users, needs }) => (users.includes(WEB) ? needs : []));

  it("needs the NAT gateway, unless its callee is in the VPC", () => {
    const objects = [
      ...web(),
      object("eksctl.io/v1alpha5", "ClusterConfig", "prod", { vpc: { nat: { gateway: "Single" } } }),
    ];
    expect(calling(objects)).toMatchObject([{ kind: "centre" }]);
    expect(calling(objects, "db.rds.amazonaws.com")).toEqual([]);
    expect(calling(objects, "db.example", { preset: "rds-multi-az" })).toEqual([]);
  });

  it("needs the first node of a Cilium gateway that selects its pods", () => {
    const nodeSelector = {
      matchExpressions: [{ key: "kubernetes.io/hostname", operator: "NotIn", values: ["a-w-0"] }],
    };
    const policy = (namespace: string) =>
      object("cilium.io/v2", "CiliumEgressGatewayPolicy", "out", {
        spec: {
          selectors: [{ podSelector: { matchLabels: { "io.kubernetes.pod.namespace": namespace } } }],
          egressGateway: { nodeSelector },
        },
      });
    expect(calling([...web(), policy("default")])).toEqual([{ kind: "node", name: "b-w-0" }]);
    expect(calling([...web(), policy("other")])).toEqual([]);
  });

  it.each([
    [1, 1],
    [2, 0],
  ])("needs a node if an EgressIP has only one: %i", (count, length) => {
    const nodePools = [
      {
        name: "w",
        count,
        allocatable: { cpu: "8", memory: "8Gi" },
        labels: { "k8s.ovn.org/egress-assignable": "" },
      },
    ];
    const topology = { sites: [{ name: "city", centres: [{ name: "a", nodePools }] }] };
    expect(
      found([...web(), object("k8s.ovn.org/v1", "EgressIP", "out", { spec: {} })], { topology }),
    ).toHaveLength(length);
  });

  it("needs an HTTP proxy in the cluster", () => {
    const through = (host: string) =>
      calling([...web(pod("web", { HTTPS_PROXY: `http://${host}:80` })), ...addOn("squid")]);
    expect(through("add-on")).toEqual([ADD_ON]);
    expect(through("proxy.example")).toEqual([]);
  });

  it.each([
    [["mesh", "out"], [ADD_ON]],
    [undefined, [ADD_ON]],
    [["out"], []],
  ])(
    "needs Istio's egress gateway for its host only if the gateways %j cover the mesh",
    (gateways, needs) => {
      const http = [{ route: [{ destination: { host: "add-on.default.svc.cluster.local" } }] }];
      const spec = { hosts: ["pay.example"], gateways, http };
      const objects = [
        ...web(),
        ...addOn("gateway"),
        object("networking.istio.io/v1", "VirtualService", "out", { spec }),
      ];
      expect(calling(objects)).toEqual(needs);
      expect(calling(objects, "other.example")).toEqual([]);
    },
  );
});

it.each([
  [{ image: "bitnami/pgbouncer" }, true],
  [{ image: "pgbouncer-exporter" }, false],
  [sleeps(5), true],
  [{ image: "gce-proxy:1.33", args: ["-term_timeout=30s"] }, true],
  [{ args: ["--max-sigterm-delay=30s"] }, true],
  [{ args: ["--min-sigterm-delay", "30s"] }, false],
])("a proxy with %j stops before its application: %s", (fields, isEarly) => {
  expect(found(web(withProxy(fields))).some(({ name }) => name === "earlyProxy")).toBe(isEarly);
});

describe("a gateway that calls back", () => {
  const gateway = app("pay-gateway", 1, {
    pod: pod("pay", { BANK_URL: "http://bank", WEB_URL: "http://web" }),
  });
  const objects = [...gateway, ...web(pod("web", { PAY_URL: "http://pay-gateway" })), ...app("bank", 1)];
  const callToBank = (entry: string) => {
    const traffic = [{ service: `default/${entry}`, from: { city: "10/s" } }];
    const dependencies = found(objects, {}, { defaultTraffic: undefined, traffic });
    return dependencies.find(({ reading }) => reading?.call.to === "default/bank")?.reading?.call;
  };

  it("passes every request on, unless its callback leads to a second upstream", () => {
    expect(callToBank("web")).toEqual({ to: "default/bank" });
    expect(callToBank("pay-gateway")).toEqual({ to: "default/bank", fraction: 0.5 });
  });
});

describe("a Service that selects a second workload", () => {
  const HTTP = { name: "http", containerPort: 8080 };
  const METRICS = { name: "metrics", containerPort: 9090 };

  it.each<[string | number, object, object[]]>([
    [8080, METRICS, [{ kind: "absent" }]],
    ["http", METRICS, [{ kind: "somePod", workloads: ["deployment/default/web"] }]],
    [8080, HTTP, []],
    [8081, METRICS, []],
  ])("with targetPort %s and its port %j needs %j", (targetPort, port, needs) => {
    const front = app("web", 1, { pod: listening(HTTP), service: { ports: [{ port: 80, targetPort }] } });
    expect(found([...front, workerOfWeb(port)]).map((one) => one.needs)).toEqual(needs);
  });

  it("is no doubt if no pod declares a port, or if the second workload is probed on it", () => {
    const service = { ports: [{ port: 8080 }] };
    expect(found([...app("web", 1, { service }), workerOfWeb()])).toEqual([]);
    const containers = [{ name: "main", image: "web:2", readinessProbe: { tcpSocket: { port: 8080 } } }];
    const canary = object("apps/v1", "Deployment", "canary", {
      spec: {
        selector: { matchLabels: { track: "canary" } },
        template: { metadata: { labels: { app: "web", track: "canary" } }, spec: { containers } },
      },
    });
    expect(found([...app("web", 1, { pod: listening(HTTP), service }), canary])).toEqual([]);
  });
});

describe("an init container", () => {
  it.each<[string, boolean]>([
    ["until nc -z -w 2 add-on 80; do sleep 2; done", true],
    ["while ! curl -f --connect-timeout 2 $URL; do sleep 1; done; echo up", true],
    ["until echo > /dev/tcp/add-on/80; do sleep 1; done", true],
    ["wait-for-it add-on:80", true],
    ["until pg_isready -h add-on -p 80 -U app; do sleep 2; done", true],
    ["until mysqladmin ping \\\n  --host=add-on --silent; do sleep 2; done", true],
    ['up() { postgresql_remote_execute "add-on" "80" "app"; }; retry_while up || exit 1', true],
    ["until nslookup add-on.default.svc; do echo waiting for mysql; sleep 2; done", false],
    ["echo jdbc:mysql://add-on:80/app > /config/url", false],
    ["for i in 1 2; do nc -z add-on 80 && exit 0; sleep 1; done; exit 1", true],
    ["timeout 20 sh -c 'until nc -z add-on 80; do sleep 1; done'", true],
    ["timeout 20 sh -c 'until nc -z add-on 80; do sleep 1; done' || true", false],
    ["for i in 1 2; do nc -z add-on 80 && break; sleep 2; done", false],
    ["until nc -z add-on 80 || [ $i -ge 9 ]; do i=$((i+1)); done", false],
    ["wget http://add-on/hints || true", false],
    ["until nslookup add-on.default.svc; do sleep 1; done", false],
    ["echo url=$URL > /config/app", false],
    ["until nc -z web 80; do sleep 1; done", false],
  ])("with %s waits for a Service: %s", (script, waits) => {
    const objects = [...web(waiting(script, { URL: "http://add-on" })), ...addOn("hints")];
    expect(found(objects, {}, { calls: [] }).map(({ needs }) => needs)).toEqual(waits ? [ADD_ON] : []);
  });

  it("still waits in a reduced copy, which lacks its command", () => {
    const objects = [...web(waiting("until nc -z add-on 80; do sleep 1; done")), ...addOn("hints")];
    const documents = objects.map((data) => generatedDocument("app.yaml", data));
    const configuration = new PodConfiguration(KNOWN_PRODUCTS);
    const read = readManifests(documents, new Problems(), { products: KNOWN_PRODUCTS, configuration });
    const waits = evidenceToCopy({ objects: read, configuration });
    const copy = withNamedServices(reducedManifests(documents), waits);
    expect(found(copy, {}, { calls: [] })).toHaveLength(1);
    expect(found(copy, {}, { calls: [] })).toEqual(found(objects, {}, { calls: [] }));
  });
});
